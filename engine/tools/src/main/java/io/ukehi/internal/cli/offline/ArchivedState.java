package io.ukehi.internal.cli.offline;

import io.ukehi.internal.archive.Lookahead;
import io.ukehi.internal.archive.Range;
import io.ukehi.internal.archive.Recording;
import io.ukehi.internal.protocol.EntryType;
import io.ukehi.internal.raft.ClockRecord;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.Failure;
import io.ukehi.internal.raft.Findings;
import io.ukehi.internal.segment.LogTail;
import io.ukehi.internal.snapshot.BackupReader;
import io.ukehi.internal.snapshot.SnapshotManifest;
import java.util.ArrayList;
import java.util.List;

/**
 * The state of one group at a moment of an archive: a snapshot, and the entries from there to the moment.
 *
 * @param snapshot     null if the entries begin with the first.
 * @param identity     in the newest configuration; 0 if there is none.
 * @param failures     of these entries, which the log has recorded only after the moment.
 * @param damage       describes the nearer snapshots that cannot be used.
 * @param newestTerm   of any cluster that the archive knows for this group.
 * @param longestEntry bytes of the longest payload that an entry has, or would have alone.
 */
record ArchivedState(
    Range range,
    Recording.Start start,
    SnapshotManifest snapshot,
    LogTail last,
    long identity,
    List<Failure> failures,
    List<String> damage,
    long newestTerm,
    int longestEntry)
{
    /** Reads all files that the state needs, and so verifies them. */
    static ArchivedState verify(final Range range, final long newestTerm)
    {
        final List<String> damage = new ArrayList<>();
        final Recording.Start start = range.recording().intactStartFor(range.toIndex(), damage::add);
        final SnapshotManifest snapshot = null == start.backup() ? null :
            start == range.recording().starts().getFirst() ? start.verify() : start.read(BackupReader::manifest);
        final LogTail last = new LogTail();
        if (null != snapshot)
        {
            last.set(snapshot.index(), snapshot.term(), snapshot.token(), start.timeNs(), snapshot.frameCrc());
        }
        final int[] longest = {0};
        final long[] identity = {null == snapshot ? 0 : Configuration.decode(snapshot.members()).identity()};
        start.forEach(range.toIndex(), entry ->
        {
            last.set(entry.index(), entry.term(), entry.token(), entry.clusterTimeNs(), entry.frameCrc());
            if (0 != range.toTimeNs() && range.timeline().times().isContradictedBy(ClockRecord.of(entry)))
            {
                throw new IllegalStateException("the archive lacks its note of the clocks at entry " + entry.index() +
                    ", so it cannot find a time. \"ukehi archive\" names the file. Create it, or give an index");
            }
            if (EntryType.CONFIGURATION == entry.type())
            {
                identity[0] =
                    Configuration.decode(entry.buffer(), entry.bodyOffset(), entry.bodyLength()).identity();
            }
            longest[0] = Math.max(longest[0], EntryType.headLength(entry.type()) + entry.bodyLength());
            return true;
        });
        return new ArchivedState(range, start, snapshot, last, identity[0], lateFailures(start, last.index()), damage,
            Math.max(last.term(), newestTerm), longest[0]);
    }

    /** A command that has failed must stay failed, also with a corrected build. */
    private static List<Failure> lateFailures(final Recording.Start start, final long toIndex)
    {
        final Lookahead ahead = new Lookahead(start);
        ahead.cover(start.index() == toIndex ? 0 : toIndex);
        final List<Failure> failures = new ArrayList<>();
        for (Findings.Recorded next = ahead.findings.nextFailure(); null != next; next = ahead.findings.nextFailure())
        {
            if (next.failure().index() <= toIndex && next.position() > toIndex)
            {
                failures.add(next.failure());
            }
            ahead.findings.onFailureFollowed();
        }

        return failures;
    }
}
