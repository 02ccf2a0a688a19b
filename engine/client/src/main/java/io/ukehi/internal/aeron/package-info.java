/** How nodes and clients use Aeron: the media driver, its sleep and sockets, and the start of each message. */
package io.ukehi.internal.aeron;
