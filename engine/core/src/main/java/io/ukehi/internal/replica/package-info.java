/**
 * A node without threads and network: {@link Replica} connects the consensus algorithm, the data directory, the state
 * machine, snapshots, and the sessions and queries of clients. The simulator runs it as it is.
 */
package io.ukehi.internal.replica;
