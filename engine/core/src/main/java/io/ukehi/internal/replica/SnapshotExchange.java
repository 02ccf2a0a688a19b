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

    private final SnapshotStore store;
    private final RaftLog log;
    private final ReplicaSnapshots snapshots;
    private final Retention retention;
    private ManifestOffer current;
    private SnapshotOutput output;
    private boolean isFinishing;
    private boolean isDurable;
    /** The leader's snapshot that has found the disk full, while this member waits for it; otherwise null. */
    private SnapshotManifest tooLong;
    /** The end of the log when the transfer began. */
    private long begunIndex;
    private int seenChunk = -1;
    private long progressNs;

    SnapshotExchange(
        final SnapshotStore store, final RaftLog log, final ReplicaSnapshots snapshots, final Retention retention)
    {
        this.store = store;
        this.log = log;
        this.snapshots = snapshots;
        this.retention = retention;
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
        final boolean mayFit = retention.freeLength > wanted.manifest.contentLength() - snapshots.uncheckedLength();
        tooLong = null == tooLong || mayFit ? null : wanted.manifest;
        if (null != tooLong)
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

    /** Whether the disk was too full for the last snapshot of a leader, or may be for the present one. */
    boolean lacksRoom()
    {
        return null != tooLong ||
            null != output && retention.freeLength <= current.manifest.contentLength() - output.writtenLength();
    }

    /** The bytes that the disk lacks for the leader's snapshot, if that has found it full; otherwise 0. */
    long missingLength()
    {
        return null == tooLong ? 0 : Math.max(0, snapshots.reserve.roomFor(tooLong.contentLength()) +
            tooLong.contentLength() / 8 - retention.freeLength);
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
        // The next leader may still have the entries.
        tooLong = null == tooLong || tooLong.index() <= raft.commitIndex() ? null : tooLong;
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
    void onEnded(final SnapshotOutput ended)
    {
        if (ended == output)
        {
            output = null;
            isDurable = SnapshotOutput.Outcome.DURABLE == ended.outcome();
            tooLong = SnapshotOutput.Outcome.DISK_FULL == ended.outcome() ? current.manifest : null;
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
