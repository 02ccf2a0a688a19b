/** The types that nodes, state machines and clients share: roles, the consistency of reads, and outcomes. */
package io.ukehi.raft;
