package io.ukehi.internal.archive;

import io.ukehi.fencing.FencingToken;
import io.ukehi.internal.protocol.EntryType;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.Terms;
import io.ukehi.internal.snapshot.BackupReader;
import io.ukehi.internal.snapshot.SnapshotManifest;
import io.ukehi.log.StorageException;

/**
 * The last entry of a state, as far as it matters for the time until the next entry.
 *
 * @param timeNs       its cluster time.
 * @param isBeforeLoss whether a restore or a recovery of the quorum follows it. The cluster may then have committed
 *                     further entries, which are on another line or were never archived.
 */
record LastEntry(long term, long timeNs, boolean isBeforeLoss)
{
    static LastEntry of(final Recording recording, final long index)
    {
        final Recording.Start start = recording.startFor(index);
        final Search search = new Search(index);
        if (start.index() == index && null != start.backup())
        {
            try
            {
                search.onSnapshot(start.read(BackupReader::manifest));
            }
            catch (final StorageException ex)
            {
                if (start == recording.starts().getFirst())
                {
                    throw ex;
                }
                return search.from(recording.startFor(index - 1), recording);
            }
        }
        return search.from(start, recording);
    }

    private static final class Search
    {
        private final long index;
        private long term;
        private long timeNs;
        private boolean isBeforeLoss;

        Search(final long index)
        {
            this.index = index;
        }

        void onSnapshot(final SnapshotManifest snapshot)
        {
            onLast(snapshot.token(), snapshot.term(), snapshot.clusterTimeNs(),
                0 == Configuration.decode(snapshot.members()).identity());
        }

        /** The entry of a recovery begins a term, but has the time of the entry before the loss. */
        private void onLast(final long token, final long lastTerm, final long lastNs, final boolean mayBeOfRecovery)
        {
            term = lastTerm;
            timeNs = lastNs;
            isBeforeLoss = mayBeOfRecovery && term >= Terms.SKIPPED && 1 == FencingToken.sequence(token);
        }

        LastEntry from(final Recording.Start start, final Recording recording)
        {
            start.forEach(Math.min(index + 1, recording.lastIndex()), entry ->
            {
                if (entry.index() == index)
                {
                    onLast(entry.token(), entry.term(), entry.clusterTimeNs(), EntryType.CONFIGURATION == entry.type());
                }
                isBeforeLoss |= entry.index() > index && Terms.isSkip(term, entry.term());
                return true;
            });
            return new LastEntry(term, timeNs, isBeforeLoss);
        }
    }
}
