/** Replaces a media driver's sockets with ones that let it sleep, and that recover lost datagrams quickly. */
package io.ukehi.internal.aeron.socket;
