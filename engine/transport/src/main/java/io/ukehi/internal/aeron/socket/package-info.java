/**
 * Replaces a media driver's sockets with ones that let it sleep, make no garbage, and recover lost datagrams quickly.
 */
package io.ukehi.internal.aeron.socket;
