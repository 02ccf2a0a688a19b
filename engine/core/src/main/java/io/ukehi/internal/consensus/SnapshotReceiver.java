package io.ukehi.internal.consensus;

import io.ukehi.internal.assertion.CoverageMark;
import io.ukehi.internal.raft.Message;
import io.ukehi.internal.raft.SnapshotSink;
import io.ukehi.internal.raft.SnapshotStatus;
import io.ukehi.raft.Role;
import java.util.function.LongConsumer;

/**
 * Receives a snapshot from the leader (Raft section 7, InstallSnapshot), chunk by chunk and in order. Aeron repairs
 * loss, so a gap means a lost connection. Chunks after a gap are ignored, and a status message, at most one in a cycle,
 * asks for them again.
 * <p>
 * It refuses a snapshot that contains no more than is committed here, and reports it as installed. It also refuses a
 * late offer of a snapshot that is older than the one being received.
 * <p>
 * A received snapshot replaces the node's state. It also replaces the node's log, unless the log contains the
 * snapshot's last entry. An interrupted transfer continues after its last valid chunk, even after a restart. A running
 * member abandons the unfinished snapshot once its log has brought it past that snapshot, or its disk needs the room.
 */
final class SnapshotReceiver
{
    private static final int STATUS_INTERVAL_CHUNKS = 8;

    private final RaftState state;
    private final LongConsumer onInstalled;
    private int leaderId;
    private long leaderTerm;
    private long attempt;
    private SnapshotSink.Offer offered;

    private boolean isStatusDue;
    /** Whether an offered snapshot has to wait for other work here. */
    private boolean isInTheWay;
    private boolean isLost;
    private int lostChunk;
    private int toldChunk;
    private int toldLimit;
    /** Index of the last snapshot that was installed; 0 if none was. */
    long installedIndex;

    /** @param onInstalled receives the index up to which the log now equals the leader's. */
    SnapshotReceiver(final RaftState state, final LongConsumer onInstalled)
    {
        this.state = state;
        this.onInstalled = onInstalled;
    }

    /** The leader of this term offers a snapshot. */
    void onOffer(final Message message)
    {
        final SnapshotSink.Offer offer = null == state.snapshotSink ?
            null : state.snapshotSink.read(message.body, message.offset, message.length);
        if (null == offer || offer.term() > state.term() || null == offer.configuration())
        {
            state.events.onRefused(message.peerId, "malformed snapshot offer");
            return;
        }
        if (leaderTerm == state.term() && message.attempt <= attempt)
        {
            // The network has repeated the message.
            return;
        }
        leaderId = message.peerId;
        leaderTerm = state.term();
        attempt = message.attempt;
        offered = offer;
        isStatusDue = true;
        isInTheWay = false;
        isLost = false;
        lostChunk = -1;
    }

    /** A chunk of what was offered. */
    void onChunk(final Message message)
    {
        if (leaderTerm != state.term() || message.attempt != attempt || null == offered || !isCurrent())
        {
            return;
        }
        final SnapshotSink sink = state.snapshotSink;
        final boolean isAwaited = SnapshotSink.State.RECEIVING == sink.state() &&
            message.chunk == sink.nextChunk() && message.chunk < sink.chunkLimit();
        if (isAwaited && sink.put(message.chunk, message.body, message.offset, message.length))
        {
            isStatusDue |= sink.nextChunk() - toldChunk >= STATUS_INTERVAL_CHUNKS;
        }
        else if (isAwaited)
        {
            state.events.onRefused(message.peerId, "damaged snapshot chunk");
        }
        else if (message.chunk > sink.nextChunk())
        {
            // Reported once for each gap, because later chunks were in flight before the leader learned of it.
            isLost |= lostChunk != sink.nextChunk();
        }
    }

    private boolean isCurrent()
    {
        return null != state.snapshotSink.current() && state.snapshotSink.current().isSame(offered);
    }

    /** A cycle's share: begins, installs, and tells the leader. Work done. */
    int doWork()
    {
        final SnapshotSink sink = state.snapshotSink;
        if (null == sink)
        {
            return 0;
        }
        int workCount = 0;
        if (SnapshotSink.State.DURABLE == sink.state())
        {
            workCount += install();
        }
        if (null == offered || leaderTerm != state.term() || Role.FOLLOWER != state.role())
        {
            return workCount;
        }
        return workCount + answer();
    }

    /** Replaces state and log by the durable snapshot, unless they are already past it. */
    private int install()
    {
        final SnapshotSink.Offer snapshot = state.snapshotSink.current();
        if (snapshot.index() <= state.commitIndex())
        {
            CoverageMark.SNAPSHOT_TOO_OLD.hit();
            state.snapshotSink.ignore();
            return 1;
        }
        if (Role.FOLLOWER != state.role() || leaderTerm != state.term())
        {
            // The snapshot may come from an earlier leader, but its content is committed.
            return 0;
        }
        final boolean isInLog = snapshot.isIn(state.log);
        if (!state.snapshotSink.install())
        {
            return 0;
        }
        CoverageMark.SNAPSHOT_INSTALLED.hit();
        if (!isInLog)
        {
            state.membership.reset(snapshot.index(), snapshot.configuration());
            state.findings.reset(snapshot.index());
            state.announceMembers();
        }
        onInstalled.accept(snapshot.index());
        installedIndex = snapshot.index();
        isStatusDue = true;
        return 1;
    }

    private int answer()
    {
        final SnapshotSink sink = state.snapshotSink;
        if (offered.index() <= state.commitIndex())
        {
            return isStatusDue ? tell(SnapshotStatus.INSTALLED, 0, 0, true) : 0;
        }
        if (offered.isIn(state.log))
        {
            // The same entry, so the same log up to it (section 5.3), and it is committed.
            CoverageMark.SNAPSHOT_NOT_NEEDED.hit();
            onInstalled.accept(offered.index());
            return tell(SnapshotStatus.INSTALLED, 0, 0, true);
        }
        if (!isCurrent() && !begin())
        {
            return isStatusDue ? tell(SnapshotStatus.BUSY, 0, 0, false) : 0;
        }
        if (SnapshotSink.State.OPENING == sink.state())
        {
            return 0;
        }
        if (isLost)
        {
            CoverageMark.SNAPSHOT_CHUNK_LOST.hit();
            isLost = false;
            lostChunk = sink.nextChunk();
            return tell(SnapshotStatus.LOST, sink.nextChunk(), sink.chunkLimit(), false);
        }
        // Otherwise the leader does not wait for room, and the next status will do.
        final boolean hasMoreRoom =
            sink.chunkLimit() > toldLimit && toldLimit - sink.nextChunk() < RaftConfig.SNAPSHOT_WINDOW;
        if (isStatusDue || hasMoreRoom)
        {
            return tell(SnapshotStatus.RECEIVING, sink.nextChunk(), sink.chunkLimit(), false);
        }
        return 0;
    }

    /**
     * Begins to receive an offered snapshot, once for each offer. If other work must end first, this tries again in
     * each cycle. Otherwise that work could start again before the next offer, and block the snapshot for ever.
     */
    private boolean begin()
    {
        if (!isStatusDue && !isInTheWay)
        {
            return false;
        }
        final boolean isBegun = state.snapshotSink.begin(offered);
        isStatusDue |= isBegun;
        isInTheWay = !isBegun;
        return isBegun;
    }

    private int tell(final SnapshotStatus status, final int chunk, final int limit, final boolean isEnd)
    {
        final Message message = state.message(Message.Type.SNAPSHOT_STATUS, leaderId);
        message.snapshotStatus = status;
        message.attempt = attempt;
        message.index = offered.index();
        message.chunk = chunk;
        message.chunkLimit = limit;
        if (!state.sender.send(message))
        {
            return 0;
        }
        isStatusDue = false;
        toldChunk = chunk;
        toldLimit = limit;
        if (isEnd)
        {
            offered = null;
        }
        return 1;
    }
}
