/** Serves clients from a replica: passes their requests in, and the replies and streams out. */
package io.ukehi.internal.service;
