package io.ukehi.internal.replica;

import io.ukehi.internal.consensus.Raft;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.RaftLog;
import io.ukehi.internal.raft.SnapshotSink;
import io.ukehi.internal.raft.SnapshotSource;
import io.ukehi.internal.snapshot.SnapshotChunk;
import io.ukehi.internal.snapshot.SnapshotInput;
import io.ukehi.internal.snapshot.SnapshotManifest;
import io.ukehi.internal.snapshot.SnapshotOutput;
import io.ukehi.internal.snapshot.SnapshotStore;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Connects the snapshot store to the consensus algorithm: sends chunks as they are stored, and stores received ones.
 * Duty-cycle thread.
 */
final class SnapshotExchange implements SnapshotSource, SnapshotSink
{
    /** Election timeouts within which the next leader continues a transfer, if it ever does. */
    private static final int STALL_TIMEOUTS = 20;
    /** Under a quota a snapshot may fill the disk although it seems to fit, and each transfer burdens the leader. */
    private static final long ROOM_PAUSE_NS = 60_000_000_000L;

    private final SnapshotStore store;
    private final RaftLog log;
    private final ReplicaSnapshots snapshots;
    private final Retention retention;
    private final SnapshotLength nextLength;
    private ManifestOffer current;
    private SnapshotOutput output;
    private boolean isFinishing;
    private boolean isDurable;
    private boolean wasFull;
    private boolean isShorterWanted;
    private boolean isFittingWanted;
    /** The end of the log when the transfer began. */
    private long begunIndex;
    private int seenChunk = -1;
    private long progressNs;
    /** As {@link SnapshotReserve#roomForLeaders}, before the snapshot that is being written began to take that room. */
    private long room;
    /** Whether and when a received snapshot has last found the disk full. */
    private boolean hasFilledDisk;
    private long filledNs;

    SnapshotExchange(
        final SnapshotStore store,
        final RaftLog log,
        final ReplicaSnapshots snapshots,
        final Retention retention,
        final SnapshotLength nextLength)
    {
        this.store = store;
        this.log = log;
        this.snapshots = snapshots;
        this.retention = retention;
        this.nextLength = nextLength;
    }

    /** A manifest as an offer. */
    private record ManifestOffer(SnapshotManifest manifest, Configuration configuration) implements Offer
    {
        @Override
        public long index()
        {
            return manifest.index();
        }

        @Override
        public long term()
        {
            return manifest.term();
        }

        @Override
        public boolean isSame(final Offer other)
        {
            return manifest.isSame(((ManifestOffer)other).manifest);
        }

        @Override
        public boolean isIn(final RaftLog log)
        {
            return SnapshotStart.isIn(manifest, log);
        }
    }

    /** A snapshot that is being read for one peer. */
    private final class Sending implements Stream
    {
        private final SnapshotManifest manifest;
        private SnapshotInput input;

        Sending(final SnapshotManifest manifest, final SnapshotInput input)
        {
            this.manifest = manifest;
            this.input = input;
        }

        @Override
        public long index()
        {
            return manifest.index();
        }

        @Override
        public int chunkCount()
        {
            return manifest.chunkCount();
        }

        @Override
        public int encodeOffer(final MutableDirectBuffer buffer)
        {
            return manifest.encode(buffer, 0);
        }

        @Override
        public void seek(final int chunk)
        {
            if (null == input || chunk < input.position())
            {
                // A reader only moves forward, so an earlier chunk needs another one.
                final SnapshotInput another = store.read(manifest, Math.min(chunk, manifest.chunkCount() - 1));
                if (null != input && null != another)
                {
                    input.close();
                }
                input = null == another ? input : another;
            }
            else
            {
                input.position(chunk);
            }
        }

        @Override
        public boolean isDamaged()
        {
            return input.isDamaged();
        }

        @Override
        public boolean isReady(final int chunk)
        {
            return chunk >= input.position() && input.isReady(chunk);
        }

        @Override
        public DirectBuffer buffer(final int chunk)
        {
            return input.buffer(chunk);
        }

        @Override
        public int offset(final int chunk)
        {
            return input.offset(chunk);
        }

        @Override
        public int length(final int chunk)
        {
            return SnapshotChunk.HEADER_LENGTH + Math.clamp(
                SnapshotChunk.payloadLength(buffer(chunk), offset(chunk)),
                0, manifest.chunkLength() - SnapshotChunk.HEADER_LENGTH);
        }

        @Override
        public Shorter askForShorter()
        {
            if (!store.isNewestDamaged() &&
                snapshots.isMuchShorter(store.newest().contentLength(), manifest.contentLength()))
            {
                return Shorter.DURABLE;
            }
            isShorterWanted = true;

            return snapshots.isShortening() ? Shorter.BEING_WRITTEN : Shorter.NONE;
        }

        @Override
        public void close()
        {
            input.close();
        }
    }

    @Override
    public boolean hasSnapshot()
    {
        return null != store.newest();
    }

    @Override
    public Stream open()
    {
        final SnapshotManifest newest = store.newest();
        final SnapshotInput input = null == newest || store.isNewestDamaged() ? null : store.read(newest, 0);
        return null == input ? null : new Sending(newest, input);
    }

    @Override
    public boolean askForFitting(final long room, final long fromIndex)
    {
        final SnapshotManifest newest = store.newest();
        final long appliedIndex = snapshots.appliedIndex();
        // A received snapshot is in the store before it has replaced the state.
        if (null != newest && !store.isNewestDamaged() && newest.contentLength() <= room &&
            fromIndex <= newest.index() && newest.index() <= appliedIndex)
        {
            return true;
        }
        // Without the margin, a state of about that length would cause one snapshot after the other.
        final long expected = nextLength.expected();
        isFittingWanted |= fromIndex <= appliedIndex && expected + expected / 8 <= room;

        return false;
    }

    @Override
    public Offer read(final DirectBuffer buffer, final int offset, final int length)
    {
        final SnapshotManifest manifest = SnapshotManifest.decode(buffer, offset, length);
        if (null == manifest || !store.isOurs(manifest))
        {
            return null;
        }
        return new ManifestOffer(manifest, Configuration.decode(manifest.members()));
    }

    @Override
    public boolean begin(final Offer offer)
    {
        if (null != output)
        {
            // The leader offers another snapshot. The chunks of the earlier one stay until this one replaces it.
            output.abandon();
            return false;
        }
        if (isDurable)
        {
            // The store would refuse an older snapshot, and nobody would offer the received one again.
            return false;
        }
        final ManifestOffer wanted = (ManifestOffer)offer;
        if (store.has(wanted.manifest))
        {
            // The snapshot was received before, but the node died before it was installed.
            current = wanted;
            isDurable = true;
            return true;
        }
        // Each further attempt without room would fill this disk, and slow the leader's clients.
        wasFull &= retention.freeLength <= wanted.manifest.contentLength() - snapshots.uncheckedLength();
        if (wasFull)
        {
            snapshots.onNoRoomForLeaders();
            return false;
        }
        if (snapshots.giveWay())
        {
            return false;
        }
        output = store.receive(wanted.manifest);
        begunIndex = log.lastIndex();
        seenChunk = -1;
        isFinishing = false;
        current = null == output ? null : wanted;
        return null != output;
    }

    @Override
    public boolean isLong(final Offer offer)
    {
        final SnapshotManifest manifest = ((ManifestOffer)offer).manifest;

        // The log after a snapshot may double the state before it shrinks it.
        return !store.has(manifest) && (wasFull || 2 * manifest.contentLength() > retention.longestSnapshot());
    }

    /** Whether the disk was too full for the last snapshot of a leader, or may be for the present one. */
    boolean lacksRoom()
    {
        return wasFull ||
            null != output && retention.freeLength <= current.manifest.contentLength() - output.writtenLength();
    }

    /**
     * The longest snapshot that this member wants from its leader; 0 for none. Its own snapshot comes first, and so do
     * the committed entries that may shorten it, because the leader's leaves a gap in the archive and for subscribers.
     */
    long wantedRoom(final Raft raft, final long nowNs)
    {
        final boolean isTaking = snapshots.takenBytes() >= 0;
        if (null == output && !isTaking)
        {
            room = snapshots.reserve.roomForLeaders(retention.freeLength, !snapshots.hasUndecidedFailure());
        }
        hasFilledDisk &= nowNs - filledNs < ROOM_PAUSE_NS;

        return log.isFull() && !isTaking && !hasFilledDisk && !snapshots.canApplyMore(raft) ? room : 0;
    }

    /** Whether a peer has asked for a shorter snapshot since the last call. */
    boolean pollShorterWanted()
    {
        final boolean wasWanted = isShorterWanted;
        isShorterWanted = false;

        return wasWanted;
    }

    /** Whether a peer has been found since the last call whose full disk would hold only a new snapshot. */
    boolean pollFittingWanted()
    {
        final boolean wasWanted = isFittingWanted;
        isFittingWanted = false;

        return wasWanted;
    }

    @Override
    public Offer current()
    {
        return current;
    }

    @Override
    public State state()
    {
        if (null == current)
        {
            return State.IDLE;
        }
        if (isDurable)
        {
            return State.DURABLE;
        }
        if (isFinishing)
        {
            return State.FINISHING;
        }
        return output.isReady() ? receiving() : State.OPENING;
    }

    private State receiving()
    {
        if (output.nextChunk() == current.manifest.chunkCount())
        {
            output.finish();
            isFinishing = true;
            return State.FINISHING;
        }
        return State.RECEIVING;
    }

    @Override
    public int nextChunk()
    {
        return null == output ? current.manifest.chunkCount() : output.nextChunk();
    }

    @Override
    public int chunkLimit()
    {
        return null == output ? current.manifest.chunkCount() : output.chunkLimit();
    }

    @Override
    public boolean put(final int chunk, final DirectBuffer buffer, final int offset, final int length)
    {
        return chunk == output.nextChunk() && output.hasRoom() && output.put(buffer, offset, length);
    }

    /**
     * Gives up a transfer that the committed log has passed, as it does if the next leader still has those
     * entries. Nobody would finish the transfer, and the store writes only one snapshot at a time. A tight disk
     * would be full before that, so there the first new entry is enough. A full log takes no entry before
     * the member's own snapshot, so there it is enough that no chunk has come for a while.
     */
    void onCycle(final Raft raft, final long nowNs)
    {
        if (null == output || output.nextChunk() != seenChunk)
        {
            seenChunk = null == output ? -1 : output.nextChunk();
            progressNs = nowNs;
        }
        if (null != output && !isFinishing && (output.index() <= raft.commitIndex() ||
            retention.isShortOfSpace() && log.lastIndex() > begunIndex || blocksOwnSnapshot(raft, nowNs)))
        {
            output.discard();
        }
    }

    private boolean blocksOwnSnapshot(final Raft raft, final long nowNs)
    {
        return log.isFull() && snapshots.appliedIndex() > snapshots.newestIndex() &&
            nowNs - progressNs > STALL_TIMEOUTS * raft.longestTimeoutNs();
    }

    /** The writing of a snapshot has ended, which may be the received one. */
    void onEnded(final SnapshotOutput ended, final long nowNs)
    {
        if (ended == output)
        {
            output = null;
            isDurable = SnapshotOutput.Outcome.DURABLE == ended.outcome();
            wasFull = SnapshotOutput.Outcome.DISK_FULL == ended.outcome();
            // Only time ends the pause: the leader may offer once more before it learns of it, and then gives up.
            hasFilledDisk |= wasFull;
            filledNs = wasFull ? nowNs : filledNs;
            current = isDurable ? current : null;
        }
    }

    @Override
    public boolean install()
    {
        final SnapshotManifest manifest = current.manifest;
        if (snapshots.isLoading())
        {
            return false;
        }
        if (!current.isIn(log))
        {
            // A reset deletes on the duty cycle, with an fsync for each segment. So the flusher takes what is applied.
            log.purgeTo(snapshots.appliedIndex() + 1);
            if (log.isPurging())
            {
                return false;
            }
            SnapshotStart.resetTo(manifest, log);
        }
        snapshots.onInstalled(manifest);
        current = null;
        isDurable = false;
        return true;
    }

    @Override
    public void ignore()
    {
        current = null;
        isDurable = false;
    }

    /** Progress of the snapshot being received, in percent; -1 if there is none. */
    int receivedPercent()
    {
        return null == output ? -1 : (int)(100L * output.nextChunk() / current.manifest.chunkCount());
    }
}
