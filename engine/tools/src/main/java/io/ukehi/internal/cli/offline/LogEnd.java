package io.ukehi.internal.cli.offline;

import io.ukehi.internal.inspect.WalReader;
import io.ukehi.internal.log.IdentityFile;
import io.ukehi.internal.protocol.EntryType;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.Terms;
import io.ukehi.internal.segment.WalEntry;
import io.ukehi.internal.snapshot.SnapshotManifest;
import io.ukehi.internal.storage.FileStorage;
import java.nio.file.Path;

/**
 * The last entry that a stopped member will have after its next start, in its log or in a snapshot.
 *
 * @param members        in force at that entry; null if neither log nor snapshot names them.
 * @param committed      the last entry that is known to be committed. A later one may be that of a deposed leader.
 * @param beforeRecovery the end without the last entry, if {@link QuorumRecovery} has written that and no leader has
 *                       gone on from it here; otherwise null.
 */
record LogEnd(Configuration members, long index, long term, Point committed, LogEnd beforeRecovery)
{
    /** @param timeNs cluster time of the entry, in nanoseconds since the epoch; 0 if it has none. */
    record Point(long index, long timeNs)
    {
    }

    /**
     * Changes nothing in the directory, which {@code storage} has opened.
     *
     * @param commitIndex as the log has recorded it.
     */
    static LogEnd read(
        final Path directory, final FileStorage storage, final IdentityFile.Identity owner, final long commitIndex)
    {
        final SnapshotManifest snapshot = StartRehearsal.snapshotOf(directory, owner);
        final LogEnd ofSnapshot = null == snapshot ? new LogEnd(null, 0, 0, new Point(0, 0), null) : new LogEnd(
            Configuration.decode(snapshot.members()), snapshot.index(), snapshot.term(),
            new Point(snapshot.index(), snapshot.clusterTimeNs()), null);
        LogEnd end = ofSnapshot;
        boolean isLogKept = null == snapshot;
        try (WalReader reader = WalReader.open(storage))
        {
            while (reader.next())
            {
                final WalEntry entry = reader.entry();
                isLogKept = isLogKept || end == ofSnapshot && entry.index() > snapshot.index() ||
                    entry.index() == snapshot.index() && entry.term() == snapshot.term();
                final Configuration members = EntryType.CONFIGURATION == entry.type() ?
                    Configuration.decode(entry.payload(), 0, entry.payload().capacity()) : end.members;
                final Point committed = entry.index() <= commitIndex && entry.index() > end.committed.index ?
                    new Point(entry.index(), entry.clusterTimeNs()) : end.committed;
                final boolean isRecovery = entry.index() > committed.index &&
                    Terms.isOfRecovery(end.term, entry.term(), EntryType.CONFIGURATION == entry.type());
                end = new LogEnd(members, entry.index(), entry.term(), committed, isRecovery ? end : null);
            }
        }
        // Otherwise the next start replaces the log by the snapshot.
        return isLogKept ? end : ofSnapshot;
    }
}
