/**
 * Relays between a program's Aeron IPC streams and a cluster. All rules of repetitions, reads and subscriptions stay in
 * the client, where the simulator checks them.
 */
package io.ukehi.internal.relay;
