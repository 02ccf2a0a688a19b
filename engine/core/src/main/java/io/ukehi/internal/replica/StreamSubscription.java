package io.ukehi.internal.replica;

import io.ukehi.codecs.client.StreamCode;
import io.ukehi.internal.assertion.Invariant;
import io.ukehi.internal.bounded.BufferPool;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A client's subscription to a source: how far the client has got, and how much more it takes.
 * <p>
 * The client grants <b>credit</b>: the number of bytes that all messages of the subscription may have together. So a
 * slow client costs the node nothing. A piece of data that is longer than a message goes in several. Duty-cycle thread.
 */
final class StreamSubscription
{
    /** Most bytes of data in one message. The message needs no buffer from a pool. */
    static final int MAX_LENGTH = 16 * 1024;

    static final DirectBuffer NOTHING = new UnsafeBuffer(new byte[0]);

    final StreamSource source;
    /** The client's number, which it keeps secret. */
    final long clientId;
    /** The client's number of this subscription. */
    final long id;
    final BufferPool.Loan loan;
    /** What the source keeps with the subscription. */
    Object state;
    /** As {@link StreamSource#isOfSession}. */
    boolean isOfSession;
    long sentBytes;
    /** The history of the client's position. Each message tells it, so a source can give the client a later one. */
    long history;

    /** Whether the client has sent a request since the last cycle. */
    boolean isJustAsked;
    long requestCount;
    /** Whether there is something to send that had to wait in this cycle, though the client has granted credit. */
    boolean isHeldUp;
    /** Whether nothing more will be sent. */
    boolean isGone;
    /** Whether the source may still find that the position is from another history. An answer then accepts nothing. */
    boolean isUndecided;

    private final StreamSink sink;
    private final BufferPool pool;
    /** The copy of a long piece that is not sent to its end; null if there is none. */
    private DirectBuffer kept;
    private int keptLength;
    private long positionAfterKept;
    private long position;
    private long credit;
    /** Bytes of an unfinished piece that are sent. */
    private int sentOfPiece;
    private int lengthOfPiece;
    private StreamCode end;
    private boolean isAnswerDue = true;
    private long askedNs;
    private boolean wasReady = true;
    private long readyNs;
    private long cycleNs;

    StreamSubscription(
        final StreamSink sink,
        final BufferPool pool,
        final StreamSource source,
        final long clientId,
        final long id,
        final long position)
    {
        this.pool = pool;
        this.loan = pool.new Loan(this::onRecalled);
        this.sink = sink;
        this.source = source;
        this.clientId = clientId;
        this.id = id;
        this.position = position;
    }

    /** The position from which the client needs data. */
    long position()
    {
        return position;
    }

    /** There is nothing to send before this position. */
    void position(final long newPosition)
    {
        Invariant.check(0 == sentOfPiece, "a piece is sent to its end", position, newPosition);
        position = newPosition;
    }

    /** The client grants credit, and waits for an answer. A lower number than before is ignored. */
    void grant(final long bytes)
    {
        credit = Math.max(credit, bytes);
        isAnswerDue = true;
        isJustAsked = true;
        requestCount++;
    }

    /** The position belongs to this history. The client hears that at once, and not with its next request. */
    void accept()
    {
        isAnswerDue |= isUndecided;
        isUndecided = false;
    }

    /** From now on only the room in the client's connection limits what is sent. */
    void waiveCredit()
    {
        credit = Long.MAX_VALUE;
    }

    /** Whether the client has asked, and the connection has had no room for an answer since. */
    boolean isAnswerDue()
    {
        return isAnswerDue;
    }

    /** How long the client has sent no request. */
    long silenceNs(final long nowNs)
    {
        return isJustAsked ? 0 : nowNs - askedNs;
    }

    /** The client has credit in this cycle, and its connection has room. */
    void onReady()
    {
        wasReady = true;
    }

    /** How long the client could not have taken anything, up to the last cycle. */
    long stalledNs()
    {
        return cycleNs - readyNs;
    }

    /** Whether a piece is unfinished. Then the position stays until it is sent, or the subscription ends. */
    boolean isHalfSent()
    {
        return sentOfPiece > 0;
    }

    /** Whether anything can be sent. */
    boolean hasCredit()
    {
        return sentBytes < credit;
    }

    /**
     * Length of the longest data that goes in one message now. 0 while a longer piece is unfinished: then only that may
     * be sent, with the same bytes as before.
     */
    int room()
    {
        return 0 == sentOfPiece ? (int)Math.min(MAX_LENGTH, credit - sentBytes) : 0;
    }

    /**
     * Sends a piece of data, in as many messages as it needs.
     *
     * @param after  position after this piece.
     * @param buffer with the piece.
     * @param offset of the piece.
     * @param length of the piece in bytes, greater than 0.
     * @return whether all of it is sent. If not, the source passes the same piece again in a later cycle.
     */
    boolean send(final long after, final DirectBuffer buffer, final int offset, final int length)
    {
        Invariant.check(length > sentOfPiece, "the same piece is passed again", length, sentOfPiece);
        Invariant.check(0 == sentOfPiece || length == lengthOfPiece, "a piece stays the same", length, lengthOfPiece);
        lengthOfPiece = length;
        while (sentOfPiece < length && hasCredit())
        {
            final int now = (int)Math.min(Math.min(MAX_LENGTH, length - sentOfPiece), credit - sentBytes);
            if (!offer(StreamCode.DATA, after, length - sentOfPiece - now, buffer, offset + sentOfPiece, now))
            {
                return false;
            }
            sentBytes += now;
            sentOfPiece += now;
        }
        if (sentOfPiece < length)
        {
            return false;
        }
        sentOfPiece = 0;
        position = after;
        return true;
    }

    /**
     * As {@link #send}, for a source that would have to read and encode a long piece again in each cycle. The
     * subscription keeps a copy of such a piece, and sends that before the source is polled again.
     *
     * @return whether all of it is sent or kept.
     */
    boolean sendOrKeep(final long after, final DirectBuffer buffer, final int offset, final int length)
    {
        if (null != kept)
        {
            return false;
        }
        if (length <= MAX_LENGTH || !pool.canLend(length))
        {
            return send(after, buffer, offset, length);
        }
        final MutableDirectBuffer copy = loan.take(length);
        if (null != copy)
        {
            copy.putBytes(0, buffer, offset, length);
            kept = copy;
            keptLength = length;
            positionAfterKept = after;
            sendKept();
        }
        return null != copy;
    }

    /** Goes on with the piece that is kept. Returns whether the source may be polled. */
    boolean sendKept()
    {
        if (null != kept)
        {
            final long before = sentBytes;
            final boolean isSent = send(positionAfterKept, kept, 0, keptLength);
            loan.onProgress((int)(sentBytes - before));
            if (isSent)
            {
                close();
            }
        }
        return null == kept && !isWaitingForBuffer();
    }

    boolean isWaitingForBuffer()
    {
        return loan.isWaiting();
    }

    /** Others needed the buffer of a piece that the client hardly reads. It subscribes again from its position. */
    private void onRecalled()
    {
        if (null != kept)
        {
            kept = null;
            end(StreamCode.UNKNOWN, 0);
        }
    }

    /** Returns the buffer that it has borrowed. */
    void close()
    {
        kept = null;
        loan.end();
    }

    private boolean offer(
        final StreamCode code,
        final long after,
        final int remaining,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        final int result = sink.send(clientId, id, sentBytes, history, after, remaining, code, buffer, offset, length);
        isGone |= StreamSink.GONE == result;
        isHeldUp |= StreamSink.LATER == result;
        isAnswerDue &= StreamSink.SENT != result;
        return StreamSink.SENT == result;
    }

    /** There is more to send, but not in this cycle. The node looks again soon. */
    void holdUp()
    {
        isHeldUp = true;
    }

    /** Ends the subscription, with a code and a position for the client. */
    void end(final StreamCode code, final long atPosition)
    {
        end = code;
        position = atPosition;
    }

    /** Ends a cycle: tells the client the end, or the position if it waits for an answer. Returns work done. */
    int answer(final long nowNs)
    {
        askedNs = isJustAsked ? nowNs : askedNs;
        isJustAsked = false;
        readyNs = wasReady ? nowNs : readyNs;
        wasReady = false;
        cycleNs = nowNs;
        if (null == end && !isAnswerDue)
        {
            return 0;
        }
        final int remaining = 0 == sentOfPiece ? 0 : lengthOfPiece - sentOfPiece;
        final StreamCode going = isUndecided ? StreamCode.UNDECIDED : StreamCode.DATA;
        final boolean isSent = offer(null == end ? going : end, position, remaining, NOTHING, 0, 0);
        isGone |= isSent && null != end;
        return isSent ? 1 : 0;
    }

    boolean isEnding()
    {
        return null != end;
    }
}
