/**
 * Tables: ordered off-heap maps that hold the state of a state machine, so that it needs no code for snapshots, its
 * digest or its limit. Begin with {@link io.ukehi.table.TableMachine}.
 */
package io.ukehi.table;
