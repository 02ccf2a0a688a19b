/**
 * What the consensus algorithm and a node exchange: messages, the members, and the ports to the log, term and vote,
 * peers and snapshots.
 */
package io.ukehi.internal.raft;
