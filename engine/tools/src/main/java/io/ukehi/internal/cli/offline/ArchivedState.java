package io.ukehi.internal.cli.offline;

import io.ukehi.internal.archive.Entries;
import io.ukehi.internal.archive.Lookahead;
import io.ukehi.internal.archive.Recording;
import io.ukehi.internal.archive.Timeline;
import io.ukehi.internal.assertion.Invariant;
import io.ukehi.internal.log.LogCursor;
import io.ukehi.internal.log.SegmentedLog;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.EntryCursor;
import io.ukehi.internal.raft.EntryType;
import io.ukehi.internal.raft.Failure;
import io.ukehi.internal.raft.Findings;
import io.ukehi.internal.raft.Refusal;
import io.ukehi.internal.segment.LogTail;
import io.ukehi.internal.snapshot.SnapshotManifest;
import io.ukehi.internal.statemachine.CommandLayout;
import io.ukehi.log.StorageException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The state of one group at a moment of an archive: a snapshot, and the entries from there to the moment.
 *
 * @param snapshot     null if the entries begin with the first.
 * @param lastCommand  describes the last command; null if none is known.
 * @param failures     of these entries, which the log has recorded only after the moment.
 * @param newestTerm   of any cluster that the archive knows for this group.
 * @param longestEntry bytes of the longest payload.
 */
record ArchivedState(
    Timeline.Range range,
    Recording.Start start,
    SnapshotManifest snapshot,
    LogTail last,
    String lastCommand,
    List<Failure> failures,
    long newestTerm,
    int longestEntry)
{
    /** Reads all files that the state needs, and so verifies them. */
    static ArchivedState verify(final Timeline.Range range, final long newestTerm)
    {
        final Recording.Start start = range.recording().startFor(range.toIndex());
        final SnapshotManifest snapshot = null == start.backup() ? null : start.verify();
        final LogTail last = new LogTail();
        if (null != snapshot)
        {
            last.set(snapshot.index(), snapshot.term(), snapshot.token(), start.timeNs(), snapshot.frameCrc());
        }

        final int[] longest = {0};
        forEach(start, range.toIndex(), entry ->
        {
            last.set(entry.index(), entry.term(), entry.token(), entry.clusterTimeNs(), entry.frameCrc());
            longest[0] = Math.max(longest[0], entry.payloadLength());
        });

        return new ArchivedState(range, start, snapshot, last, lastCommand(range, start),
            lateFailures(start, last.index()),
            Math.max(last.term(), newestTerm), longest[0]);
    }

    private static String lastCommand(final Timeline.Range range, final Recording.Start start)
    {
        final String found = lastCommand(start, range.toIndex());
        try
        {
            return null != found ? found : lastCommand(range.recording().startFor(start.index() - 1), start.index());
        }
        catch (final StorageException ignore)
        {
            // The restore needs no file before its snapshot.
            return null;
        }
    }

    private static String lastCommand(final Recording.Start start, final long toIndex)
    {
        final long[] indexAndTime = new long[2];
        final byte[][] command = {null};
        forEach(start, toIndex, entry ->
        {
            if (CommandLayout.commandOf(entry) instanceof final byte[] bytes)
            {
                command[0] = bytes;
                indexAndTime[0] = entry.index();
                indexAndTime[1] = entry.clusterTimeNs();
            }
        });

        return null == command[0] ? null : "entry " + indexAndTime[0] + " of " +
            Instant.EPOCH.plusNanos(indexAndTime[1]) + ", " + WalDumpCommand.preview(new UnsafeBuffer(command[0])) +
            "\n  \"ukehi replay\" decodes it, with --from " + indexAndTime[0] + " --to " + indexAndTime[0];
    }

    private static void forEach(final Recording.Start start, final long toIndex, final Consumer<EntryCursor> visitor)
    {
        final Entries entries = start.entries().get();
        final LogCursor run = new LogCursor();
        for (long index = start.index(); index < toIndex; index++)
        {
            Invariant.check(run.next() || entries.next(run) && run.next(), "a recording has its entries", index);
            visitor.accept(run);
        }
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

    /**
     * Appends the entries to a log that ends with the snapshot, as committed ones. Each configuration gets the new
     * members and the new identity. Otherwise a member that joins later would take the old identity from them.
     */
    void appendTo(final SegmentedLog log, final Configuration members)
    {
        forEach(start, last.index(), entry ->
        {
            final DirectBuffer payload = EntryType.CONFIGURATION != entry.type() ?
                new UnsafeBuffer(entry.buffer(), entry.payloadOffset(), entry.payloadLength()) :
                new UnsafeBuffer(members.succeeding(
                    Configuration.decode(entry.buffer(), entry.payloadOffset(), entry.payloadLength())).toBytes());
            append(log, entry.type(), entry.term(), entry.token(), entry.clusterTimeNs(), payload);
        });
        for (final Failure failure : failures)
        {
            final UnsafeBuffer payload = new UnsafeBuffer(new byte[Failure.MAX_LENGTH]);
            append(log, EntryType.FAILURE, last.term(), last.token(), last.clusterTimeNs(),
                new UnsafeBuffer(payload, 0, failure.encode(payload, 0)));
        }
        log.onCommit(log.lastIndex());
    }

    private static void append(
        final SegmentedLog log,
        final int type,
        final long term,
        final long token,
        final long clusterTimeNs,
        final DirectBuffer payload)
    {
        for (long index; (index = log.append(type, term, token, clusterTimeNs, payload, 0, payload.capacity())) < 0;)
        {
            if (Refusal.STORAGE_FULL.is(index))
            {
                throw new StorageException("the disk is full: make room, empty the directory, and repeat this");
            }
            log.flush();
            log.flusher().doWork();
        }
    }

    /** For the operator. */
    String describe()
    {
        return "the state after entry " + last.index() + " of " + Instant.EPOCH.plusNanos(last.clusterTimeNs()) +
            ", from " + range.timeline().name() + "\n  " + (null != lastCommand ? "the last command is " + lastCommand :
            null == snapshot ? "it has no command yet" : "its last command is in the snapshot at " + snapshot.index());
    }
}
