package io.ukehi.internal.consensus;

import io.ukehi.internal.assertion.CoverageMark;
import io.ukehi.internal.bounded.RateLimit;
import io.ukehi.internal.raft.Message;
import io.ukehi.internal.raft.SnapshotSource;
import org.agrona.ExpandableArrayBuffer;

/**
 * Sends a snapshot to a peer that has fallen behind the beginning of the log (Raft section 7), for one term of
 * leadership.
 * <p>
 * The leader <b>offers</b> the snapshot until the peer names the first chunk that it needs. Then chunks follow one
 * another, limited by a window, by the peer's free space and by a transfer rate. The peer asks again for a lost chunk.
 * If it is silent for some time, the leader offers the snapshot again with another attempt number, and continues at the
 * chunk that the peer names. A crash on either side loses only chunks in flight. The peer keeps the others, and another
 * leader can continue if it has a snapshot of the same index, because that has the same bytes.
 */
final class SnapshotSender
{
    /**
     * After this many unanswered offers the snapshot, and the log after it, are no longer kept for the peer. The next
     * offer may be a newer one.
     */
    private static final int MAX_OFFERS = 100;

    /** Limits the bytes that are sent at once to a fiftieth of a second's, so that a pause does not end in a burst. */
    private static final int BURSTS_PER_SECOND = 50;

    private final RaftState state;
    private final int peerId;
    private final RateLimit rate;
    private final ExpandableArrayBuffer offer = new ExpandableArrayBuffer(512);
    private SnapshotSource.Stream stream;
    private int offerLength;
    private long attempt;
    private boolean isAccepted;
    private int offersInVain;
    private int nextChunk;
    /** Chunks before this one have reached the peer. */
    int wantedChunk;
    private int chunkLimit;
    private long offeredNs;
    /** Bytes of chunks sent to this peer in this term, lost ones included. */
    long sentBytes;
    private long progressNs;

    SnapshotSender(final RaftState state, final int peerId)
    {
        this.state = state;
        this.peerId = peerId;
        this.rate = new RateLimit(state.snapshotBytesPerSecond, 1);
    }

    /** Ends the present transfer. */
    void stop()
    {
        if (null != stream)
        {
            stream.close();
            stream = null;
        }
        isAccepted = false;
    }

    /** Index of the snapshot that is being sent; 0 if none is. */
    long index()
    {
        return null == stream ? 0 : stream.index();
    }

    int chunkCount()
    {
        return null == stream ? 0 : stream.chunkCount();
    }

    /** The peer has restarted, so it must be asked for its progress. */
    void offerAgain()
    {
        isAccepted = false;
        offeredNs = state.nowNs() - stallNs();
    }

    /** Offers or sends. Work done. */
    int doWork()
    {
        if (null == stream && !open())
        {
            return 0;
        }
        if (stream.isDamaged())
        {
            stop();
            return 1;
        }
        if (!isAccepted)
        {
            return offer();
        }
        if (state.nowNs() - progressNs > stallNs())
        {
            CoverageMark.SNAPSHOT_STALLED.hit();
            offerAgain();
            return 1;
        }
        return send();
    }

    private long stallNs()
    {
        return 2 * state.resendTimeoutNs(peerId);
    }

    private boolean open()
    {
        stream = null == state.snapshotSource ? null : state.snapshotSource.open();
        if (null == stream)
        {
            return false;
        }
        offerLength = stream.encodeOffer(offer);
        isAccepted = false;
        offersInVain = 0;
        wantedChunk = 0;
        offeredNs = state.nowNs() - stallNs();
        rate.begin(state.nowNs());
        return true;
    }

    private int offer()
    {
        if (state.nowNs() - offeredNs < stallNs())
        {
            return 0;
        }
        if (++offersInVain > MAX_OFFERS)
        {
            CoverageMark.SNAPSHOT_LET_GO.hit();
            stop();
            return 1;
        }
        offeredNs = state.nowNs();
        attempt++;
        final Message message = state.message(Message.Type.SNAPSHOT_OFFER, peerId);
        message.attempt = attempt;
        return state.sender.send(message.body(offer, 0, offerLength)) ? 1 : 0;
    }

    private int send()
    {
        rate.change(state.snapshotBytesPerSecond, Math.max(state.snapshotBytesPerSecond / BURSTS_PER_SECOND, 1));
        long allowance = rate.allowance(state.nowNs());
        int sent = 0;
        final int to = Math.min(Math.min(chunkLimit, wantedChunk + RaftConfig.SNAPSHOT_WINDOW), stream.chunkCount());
        while (nextChunk < to && allowance > 0 && stream.isReady(nextChunk))
        {
            final int length = stream.length(nextChunk);
            final Message message = state.message(Message.Type.SNAPSHOT_CHUNK, peerId);
            message.attempt = attempt;
            message.chunk = nextChunk;
            if (!state.sender.send(message.body(stream.buffer(nextChunk), stream.offset(nextChunk), length)))
            {
                break;
            }
            allowance -= length;
            rate.use(length);
            sentBytes += length;
            state.snapshotBytesSent += length;
            nextChunk++;
            sent++;
        }
        return sent;
    }

    /**
     * The peer tells how far it is.
     *
     * @return true if it has what the snapshot contains.
     */
    boolean onStatus(final Message status)
    {
        if (null == stream || status.attempt != attempt || status.index != stream.index())
        {
            return false;
        }
        switch (status.snapshotStatus)
        {
            case RECEIVING -> onWanted(status.chunk, status.chunkLimit);
            case LOST ->
            {
                onWanted(status.chunk, status.chunkLimit);
                nextChunk = Math.max(status.chunk, wantedChunk);
            }
            case BUSY -> isAccepted = false;
            case INSTALLED ->
            {
                stop();
                return true;
            }
        }
        return false;
    }

    private void onWanted(final int wanted, final int limit)
    {
        if (wanted < 0 || wanted > stream.chunkCount() || limit < 0)
        {
            state.events.onRefused(peerId, "snapshot status for unknown chunks");
            return;
        }
        if (!isAccepted && 0 == wanted && wantedChunk > 0)
        {
            // A peer without room drops its chunks again and again. The newest snapshot keeps less log for it.
            stop();
            return;
        }
        if (!isAccepted)
        {
            isAccepted = true;
            nextChunk = wanted;
            wantedChunk = wanted;
            chunkLimit = limit;
            progressNs = state.nowNs();
            stream.seek(wanted);
            return;
        }
        chunkLimit = Math.max(chunkLimit, limit);
        if (wanted > wantedChunk)
        {
            offersInVain = 0;
            wantedChunk = wanted;
            nextChunk = Math.max(nextChunk, wanted);
            progressNs = state.nowNs();
            stream.seek(wanted);
        }
    }
}
