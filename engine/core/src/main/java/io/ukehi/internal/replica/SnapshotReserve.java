package io.ukehi.internal.replica;

import io.ukehi.internal.raft.RaftLog;
import io.ukehi.internal.snapshot.SnapshotManifest;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Keeps the log from taking the room of the next snapshot. Only a snapshot frees log, so a disk without room for one
 * would stay full for good. The log therefore counts as full where it would leave less than the <b>reserve</b>: that
 * snapshot, an eighth more, its note, and three segments. That also makes the snapshot due. The rule also holds
 * if another program has filled the disk, so the snapshot fits again when that program frees its space.
 * <p>
 * Until a snapshot begins, log that only others need counts as free, because {@link Retention} can give it up.
 * Otherwise a leader that still sends its previous snapshot would refuse commands as soon as the new one is durable.
 * Duty-cycle thread; allocates nothing.
 */
final class SnapshotReserve
{
    /** The present segment, the next one and the entries in flight may all grow the state before the log is full. */
    private static final int GROWTH_SEGMENTS = 3;

    /** The sum of {@link #share} over the groups on this disk, each of which leaves that much free. */
    AtomicLong ofAllGroups = new AtomicLong();
    long noteLength;
    /** The bytes that should be free once the dispensable log is gone; 0 if nothing is reserved. */
    long wantedLength;
    /** Whether a snapshot from the leader needs the room of the log's spare files. */
    boolean isTransferShort;

    private final RaftLog log;
    private final SnapshotLength length;
    private final Retention retention;
    private final long segmentLength;
    /** For the manifest, and the rest of the last chunk. */
    private final long overhead;
    private long frozenLength;
    /** By how much the estimate was too low at least, when the last attempt found the disk full. */
    private long error;
    private long share;

    SnapshotReserve(
        final RaftLog log, final SnapshotLength length, final Retention retention, final long segmentLength,
        final int chunkLength)
    {
        this.log = log;
        this.length = length;
        this.retention = retention;
        this.segmentLength = segmentLength;
        overhead = 2L * SnapshotManifest.FILE_LENGTH + chunkLength;
    }

    void onBegun()
    {
        frozenLength = length.expected();
    }

    /** @param writtenLength of a snapshot that has found the disk full; negative for any other end. */
    void onEnded(final long writtenLength)
    {
        error = writtenLength >= 0 ? Math.max(0, writtenLength + segmentLength - frozenLength) : 0;
    }

    /** No snapshot would follow, or it would free no log. The other groups may have its room and its spare files. */
    void release()
    {
        wantedLength = 0;
        log.reserve(0, true, retention.freeLength < share(0) || isTransferShort);
    }

    void stop()
    {
        share(0);
    }

    /** The state is not known yet, but it has hardly grown by more than the log's length. */
    void duringReplay(final long lastLength)
    {
        log.reserve(lastLength + log.diskLength(), false, false);
    }

    /** @param needsEntries whether the snapshot cannot begin without further entries, which then get the margin. */
    void beforeSnapshot(final boolean needsEntries)
    {
        final long expected = length.expected() + error;
        final long margin = needsEntries ? 0 : expected / 8 + GROWTH_SEGMENTS * segmentLength;
        reserve(expected + margin, retention.dispensableLength());
    }

    /** @param logLength between the last snapshot and this one. */
    void whileWriting(final long writtenLength, final long logLength)
    {
        // The snapshot may be longer than expected, and the log must not win the race for the last bytes.
        final long left =
            Math.max(0, frozenLength + error - writtenLength) + Math.max(frozenLength, writtenLength) / 8;
        // This snapshot frees only that log and the one before. The next one must fit too.
        final long freed = Math.max(0, logLength - segmentLength);
        reserve(left + Math.max(0, length.growth() + GROWTH_SEGMENTS * segmentLength - freed), 0);
    }

    /** The free bytes that a snapshot of this length needs. */
    long roomFor(final long snapshotLength)
    {
        return snapshotLength + noteLength + overhead;
    }

    private void reserve(final long expected, final long dispensable)
    {
        final long covered = Math.min(expected, dispensable);
        final long all = share(roomFor(expected - covered));
        wantedLength = all + covered;
        log.reserve(all, true, retention.freeLength < all || isTransferShort);
    }

    /** Returns the sum for all groups. */
    private long share(final long bytes)
    {
        final long all = bytes == share ? ofAllGroups.get() : ofAllGroups.addAndGet(bytes - share);
        share = bytes;
        return all;
    }
}
