package io.ukehi.internal.checks;

import io.ukehi.internal.raft.Digests;
import io.ukehi.internal.raft.Failure;

/** The last thing that a member has said about its state. */
final class Report
{
    /** The member's term. A leader of this term or a later one has all entries that the member has applied. */
    long term;
    /** Of the last check that the member has applied. */
    final Digests digests = new Digests();
    /** The calls that have failed in the entry at which the member waits; null if it does not wait. */
    Failure failure;
    /** The member has followed each failure that the log records up to this index, as far as it has applied. */
    long commitIndex;
    /** The member waits for the result of a check at this index or a later one; 0 if it does not. */
    long wantedIndex;
}
