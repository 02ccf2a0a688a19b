package io.ukehi.statemachine;

/** Receives the digests of a state machine's tables: see {@link StateMachine#tableDigests}. */
@FunctionalInterface
public interface TableDigests
{
    /**
     * Takes the digest of one table.
     *
     * @param table  the number of the table, 0 to 1,000.
     * @param digest a hash of its rows; 0 if it is empty.
     */
    void add(int table, long digest);
}
