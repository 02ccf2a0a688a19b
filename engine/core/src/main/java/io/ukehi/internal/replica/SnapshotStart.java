package io.ukehi.internal.replica;

import io.ukehi.internal.raft.RaftLog;
import io.ukehi.internal.raft.Terms;
import io.ukehi.internal.snapshot.SnapshotManifest;
import io.ukehi.internal.snapshot.SnapshotStore;

/** Checks at a start that the log continues the newest snapshot. */
public final class SnapshotStart
{
    private SnapshotStart()
    {
    }

    /**
     * Makes the log continue the newest snapshot, before a replica starts. If the log ends before the snapshot, or has
     * another entry at its index, the snapshot replaces it (Raft section 7).
     *
     * @return index of the newest snapshot, 0 if there is none.
     * @throws MissingEntriesException if entries are missing between the two.
     */
    public static long reconcile(final SnapshotStore store, final RaftLog log)
    {
        final SnapshotManifest newest = store.newest();
        final long index = null == newest ? 0 : newest.index();
        if (hasGap(store, log))
        {
            throw new MissingEntriesException(gapOf(store, log));
        }
        if (index > 0 && !isIn(newest, log))
        {
            resetTo(newest, log);
        }
        return index;
    }

    /** Whether a log has a snapshot's last entry. Index and term prove that, but not for the entry of a recovery. */
    static boolean isIn(final SnapshotManifest snapshot, final RaftLog log)
    {
        final long index = snapshot.index();
        final boolean mayBeOfRecovery = index == log.lastIndex() && index >= log.firstIndex() &&
            Terms.isSkip(log.termAt(index - 1), log.lastTerm());
        return log.termAt(index) == snapshot.term() &&
            (!mayBeOfRecovery || log.frameCrcAt(index) == snapshot.frameCrc());
    }

    /** Replaces the whole log by a snapshot. */
    static void resetTo(final SnapshotManifest snapshot, final RaftLog log)
    {
        log.resetTo(snapshot.index(), snapshot.term(), snapshot.token(), snapshot.clusterTimeNs(), snapshot.frameCrc());
    }

    /** Whether entries are missing between the newest snapshot and the log. */
    static boolean hasGap(final SnapshotStore store, final RaftLog log)
    {
        return log.firstIndex() > (null == store.newest() ? 0 : store.newest().index()) + 1;
    }

    /** A description of the missing entries. */
    static String gapOf(final SnapshotStore store, final RaftLog log)
    {
        return "the log begins with entry " + log.firstIndex() + ", but " +
            (null == store.newest() ? "there is no snapshot" :
                "the newest intact snapshot ends with " + store.newest().index()) +
            (store.damaged().isEmpty() ? "" : " (damaged and set aside: " + store.damaged() + ")") +
            ": the entries between them are missing";
    }
}
