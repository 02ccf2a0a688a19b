/** Finds the leader of the client's own cluster, and watches it. */
package io.ukehi.internal.client.leader;
