package io.ukehi.internal.replica;

import io.ukehi.internal.raft.RaftLog;
import io.ukehi.internal.snapshot.SnapshotManifest;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Keeps the log from taking the room of the next snapshot. Only a snapshot frees log, so a disk without room for one
 * would stay full for good. The log therefore counts as full a little earlier, which also makes the snapshot due.
 * <p>
 * Until a snapshot begins, log that only others need counts as free, because {@link Retention} can give it up.
 * Otherwise a leader that still sends its previous snapshot would refuse commands as soon as the new one is durable.
 * <p>
 * If another program has taken that room, the log may still grow to a quarter of the snapshot's length. The limits
 * leave that much to spare, so the snapshot fits again when the program gives the room back. Duty-cycle thread;
 * allocates nothing.
 */
final class SnapshotReserve
{
    /** The present segment, the next one and the entries in flight may all grow the state before the log is full. */
    private static final int GROWTH_SEGMENTS = 3;

    /** The sum of {@link #share} over the groups on this disk, each of which leaves that much free. */
    AtomicLong ofAllGroups = new AtomicLong();
    /** As {@link Retention#regainableLength()}. */
    long regainableLength;
    /** As {@link Retention#unsharedLength()}. */
    long unsharedLength;
    /** As {@link Retention#dispensableLength()}. */
    long dispensableLength;
    /** The bytes that should be free once the dispensable log is gone; 0 if nothing is reserved. */
    long wantedLength;
    /** Whether a snapshot from the leader needs the room of the log's spare files. */
    boolean isTransferShort;

    private final RaftLog log;
    private final SnapshotLength length;
    private final long segmentLength;
    /** For the manifest, the note, and the rest of the last chunk. */
    private final long overhead;
    private long frozenLength;
    private long frozenKeysLength;
    /** By how much the estimate was too low at least, when the last attempt found the disk full. */
    private long error;
    private boolean wasFull;
    private long share;

    SnapshotReserve(final RaftLog log, final SnapshotLength length, final long segmentLength, final int chunkLength)
    {
        this.log = log;
        this.length = length;
        this.segmentLength = segmentLength;
        overhead = 2L * SnapshotManifest.FILE_LENGTH + chunkLength;
    }

    void onBegun()
    {
        frozenLength = length.expected();
        frozenKeysLength = length.keysLength;
    }

    /** @param writtenLength of a snapshot that has found the disk full; negative for any other end. */
    void onEnded(final long writtenLength)
    {
        wasFull = writtenLength >= 0;
        error = wasFull ? Math.max(0, writtenLength + segmentLength - frozenLength) : 0;
    }

    /** No snapshot would follow, or it would free no log. */
    void release()
    {
        share(0);
        wantedLength = 0;
        log.reserve(0, 0, isTransferShort);
    }

    /** The other groups may go on without this one. */
    void stop()
    {
        share(0);
    }

    /** The state is not known yet, but it has hardly grown by more than the log's length. */
    void duringReplay(final long lastLength)
    {
        log.reserve(0, lastLength + log.diskLength(), false);
    }

    /** @param haveKeysExpired whether entries would now remove keys, so that the log may have their room. */
    void beforeSnapshot(final long freeLength, final boolean haveKeysExpired)
    {
        final long expected = length.expected() + error;
        final long least = expected - length.keysLength;
        // A state of unknown size may have grown.
        final long growth = GROWTH_SEGMENTS * segmentLength + (length.stateSize < 0 ? least / 4 : 0);
        final long ample = expected + expected / 8 + growth;
        final boolean mayTakeRoomOfKeys = wasFull && haveKeysExpired &&
            !isJustEnough(regainableLength, ample) && !isJustEnough(unsharedLength, ample);
        reserve(wasFull ? least : least / 2, mayTakeRoomOfKeys ? least : ample, freeLength, dispensableLength);
    }

    /**
     * Whether the whole snapshot would fit into the room that may come back, but no further log beside it. With less
     * room, only entries that remove keys can help. With more, these entries do no harm.
     */
    private boolean isJustEnough(final long room, final long ample)
    {
        return room >= length.expected() + overhead && room - segmentLength < ample + overhead;
    }

    /**
     * The longest snapshot of the leader that would help a member with a full log; 0 if its own snapshot would do. It
     * must be clearly shorter than that one, because under a quota the free length says too much.
     *
     * @param canTakeOwn false if its own snapshot waits for a further entry. Then any snapshot that fits helps.
     */
    long roomForLeaders(final long freeLength, final boolean canTakeOwn)
    {
        final long expected = length.expected();
        final long room = Math.max(0, freeLength - overhead);
        if (!canTakeOwn)
        {
            return room;
        }

        return wasFull || room < expected ? Math.min(room, expected / 5 * 4) : 0;
    }

    /** @param logLength between the last snapshot and this one. */
    void whileWriting(final long freeLength, final long writtenLength, final long logLength)
    {
        // The snapshot may be longer than expected, and the log must not win the race for the last bytes.
        final long left =
            Math.max(0, frozenLength + error - writtenLength) + Math.max(frozenLength, writtenLength) / 8;
        // This snapshot frees only that log and the one before. The next one must fit too.
        final long freed = Math.max(0, logLength - segmentLength);
        final long forNext = Math.max(0, length.growth() + GROWTH_SEGMENTS * segmentLength - freed);
        reserve(Math.max(0, frozenLength - frozenKeysLength - writtenLength) / 2, left + forNext, freeLength, 0);
    }

    private void reserve(final long least, final long expected, final long freeLength, final long dispensable)
    {
        final long covered = Math.min(expected, dispensable);
        final long own = expected - covered + overhead;
        final long most = own + share(freeLength < least ? 0 : own);
        wantedLength = most + covered;
        final boolean isLogShort = log.diskLength() < length.expected() / 4;
        log.reserve(isLogShort ? Math.max(1, least) : 1, most, freeLength < most || isTransferShort);
    }

    /** Returns the shares of the other groups. */
    private long share(final long bytes)
    {
        final long all = bytes == share ? ofAllGroups.get() : ofAllGroups.addAndGet(bytes - share);
        share = bytes;
        return all - bytes;
    }
}
