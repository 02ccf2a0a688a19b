/** A client's side of the network: the media driver, the connections to members, and the messages. */
package io.ukehi.internal.client;
