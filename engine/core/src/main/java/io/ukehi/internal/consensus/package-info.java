/**
 * The consensus algorithm (Raft sections 5 and 8). It is deterministic: it has no I/O, clock, thread or randomness of
 * its own. Time is an argument, randomness a seeded source, and everything it does goes out through the ports of
 * {@link io.ukehi.internal.raft}. The same classes run in production and in the simulator. One thread, the node's duty
 * cycle, owns all of it.
 */
package io.ukehi.internal.consensus;
