/** Reaches the members, through a port that Aeron or the simulator implements, and encodes the messages. */
package io.ukehi.internal.client.link;
