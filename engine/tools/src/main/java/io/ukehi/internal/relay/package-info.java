/**
 * Relays between a program's Aeron IPC streams and a cluster. It uses only the API, so that all rules of sessions and
 * repetitions stay in the client, where the simulator checks them.
 */
package io.ukehi.internal.relay;
