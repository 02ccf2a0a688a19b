package io.ukehi.internal.client.reads;

import io.ukehi.codecs.client.SourceKind;
import io.ukehi.codecs.client.StreamCode;
import io.ukehi.codecs.client.StreamDataDecoder;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The client's side of a subscription: subscribes at one member after another, grants credit as data is handled, joins
 * long pieces, and notices what was lost.
 * <p>
 * Each {@link #subscribe} gets a new number, so late data of an earlier subscription is ignored. The member tells with
 * each message how much it has sent before. If that is not what has arrived, the receiver subscribes again from the
 * last position, and nothing is handled twice or left out. Owned by the thread that uses the client; times in
 * nanoseconds. Allocates only for a piece that is longer than all before.
 */
public final class StreamReceiver
{
    /** Shortest useful window: the longest data of a message. */
    public static final int MIN_WINDOW_LENGTH = 16 * 1024;

    /** A member takes a subscription for abandoned if it is not repeated. */
    private static final long MAX_INTERVAL_NS = 1_000_000_000L;

    /** Position in a Subscribe that only grants credit. */
    private static final long SAME_POSITION = -1;
    private static final long NO_MORE = -1;
    private static final DirectBuffer NOTHING = new UnsafeBuffer(new byte[0]);

    /** The way to a member. */
    public interface Requests
    {
        /**
         * Sends a Subscribe. The parameters are its fields, and bytes for the source.
         *
         * @return false if that is not possible now.
         */
        boolean send(
            long subscriptionId, SourceKind source, long history, long position, long credit, DirectBuffer bytes);
    }

    /** Handles what arrives. */
    public interface Handler
    {
        /** A complete piece of data, and the position after it. */
        void onData(long position, DirectBuffer buffer, int offset, int length);

        /** Something was lost, and the receiver has subscribed again from the last position. */
        default void onAgain()
        {
        }

        /**
         * The member has ended the subscription. {@link #subscribe} begins another one.
         *
         * @param code     why, one of the codes that end a subscription.
         * @param position from the member; its meaning depends on the code.
         */
        void onEnd(StreamCode code, long position);
    }

    private final SourceKind source;
    private final int windowLength;
    private final long intervalNs;
    private final Handler handler;
    private final ExpandableArrayBuffer piece = new ExpandableArrayBuffer();
    private DirectBuffer sourceBytes = NOTHING;
    /** To the present member; null if there is no subscription. */
    private Requests member;
    private int pieceLength;
    private long id;
    private long history;
    private long position;
    private long received;
    private long granted;
    private long askedNs;
    private long heardNs;
    private boolean isAsked;
    private boolean isAnswered;
    private boolean isPaused;

    /**
     * @param firstId      number of the first subscription; the following ones rise. No two receivers of a client may
     *                     use the same numbers.
     * @param windowLength bytes that may be in flight, at least {@link #MIN_WINDOW_LENGTH}.
     * @param intervalNs   between two requests to a member that sends nothing.
     */
    public StreamReceiver(
        final SourceKind source,
        final long firstId,
        final int windowLength,
        final long intervalNs,
        final Handler handler)
    {
        this.source = source;
        this.id = firstId - 1;
        this.windowLength = windowLength;
        this.intervalNs = Math.min(intervalNs, MAX_INTERVAL_NS);
        this.handler = handler;
    }

    /**
     * Subscribes at a connected member. An earlier subscription ends.
     *
     * @param from  position from which on data is wanted.
     * @param bytes for the source; kept until the next call. Null for none.
     */
    public void subscribe(final Requests at, final long from, final DirectBuffer bytes, final long nowNs)
    {
        end();
        member = at;
        position = from;
        sourceBytes = null == bytes ? NOTHING : bytes;
        begin(nowNs);
    }

    private void begin(final long nowNs)
    {
        id++;
        received = 0;
        granted = 0;
        pieceLength = 0;
        isAnswered = false;
        isAsked = false;
        heardNs = nowNs;
        ask(nowNs);
    }

    /** Ends the subscription, and tells the member if that is possible. */
    public void end()
    {
        if (null != member)
        {
            member.send(id, source, 0, SAME_POSITION, NO_MORE, NOTHING);
            member = null;
        }
    }

    /** The connection to the member has ended, and the subscription with it. */
    public void forget()
    {
        member = null;
    }

    /** Whether there is a subscription. */
    public boolean isOpen()
    {
        return null != member;
    }

    /** Whether there is a subscription, and the member has accepted it. */
    boolean isAnswered()
    {
        return isOpen() && isAnswered;
    }

    /** The position at which a new subscription resumes, after all data that was handled. */
    public long position()
    {
        return position;
    }

    /** The history of that position, which the member may replace by a later one; 0 while it is not known. */
    public long history()
    {
        return history;
    }

    /** Gives a position that names no history the one that a member has announced, which may be 0. */
    public void assumeHistory(final long announced)
    {
        history = 0 == history ? announced : history;
    }

    /** Sets the history for the next subscription. */
    public void history(final long ofPosition)
    {
        history = ofPosition;
    }

    /** How long the member has sent nothing. It answers at least once in an interval. */
    public long silenceNs(final long nowNs)
    {
        return nowNs - heardNs;
    }

    /** While it is paused, the receiver keeps its subscription alive, but grants no further credit. */
    void pause(final boolean isSo)
    {
        isPaused = isSo;
    }

    /** Grants credit, or asks again. Returns work done. */
    public int doWork(final long nowNs)
    {
        if (null == member)
        {
            return 0;
        }
        final boolean isDue = !isPaused && received + windowLength - granted >= windowLength / 2;
        return isDue || !isAsked || nowNs - askedNs >= intervalNs ? ask(nowNs) : 0;
    }

    private int ask(final long nowNs)
    {
        final long credit = isPaused ? granted : received + windowLength;
        final boolean isSent = isAnswered ?
            member.send(id, source, 0, SAME_POSITION, credit, NOTHING) :
            member.send(id, source, history, position, credit, sourceBytes);
        if (!isSent)
        {
            return 0;
        }
        granted = credit;
        isAsked = true;
        askedNs = nowNs;
        return 1;
    }

    /** A member has sent a StreamData. */
    public void onStreamData(
        final StreamDataDecoder data, final DirectBuffer buffer, final int offset, final int length, final long nowNs)
    {
        onStreamData(data.subscriptionId(), data.sentBefore(), data.history(), data.position(), data.remaining(),
            data.code(), buffer, offset, length, nowNs);
    }

    /** A member has sent a StreamData with these fields. Ignores what belongs to no present subscription. */
    public void onStreamData(
        final long subscriptionId,
        final long sentBefore,
        final long ofData,
        final long after,
        final int remaining,
        final StreamCode code,
        final DirectBuffer buffer,
        final int offset,
        final int length,
        final long nowNs)
    {
        if (null == member || subscriptionId != id)
        {
            return;
        }
        heardNs = nowNs;
        if (StreamCode.UNKNOWN == code || sentBefore != received)
        {
            // The member has forgotten the subscription, or something was lost.
            subscribe(member, position, sourceBytes, nowNs);
            handler.onAgain();
        }
        else if (StreamCode.DATA == code)
        {
            isAnswered = true;
            received += length;
            history = 0 == ofData ? history : ofData;
            onPart(remaining, after, buffer, offset, length);
        }
        else if (StreamCode.UNDECIDED != code)
        {
            member = null;
            history = StreamCode.ENDED == code ? ofData : history;
            handler.onEnd(code, after);
        }
    }

    private void onPart(
        final int remaining, final long after, final DirectBuffer buffer, final int offset, final int length)
    {
        if (0 == pieceLength && 0 == remaining)
        {
            if (length > 0)
            {
                handler.onData(after, buffer, offset, length);
            }
            position = after;
            return;
        }
        piece.putBytes(pieceLength, buffer, offset, length);
        pieceLength += length;
        if (0 == remaining)
        {
            final int complete = pieceLength;
            pieceLength = 0;
            handler.onData(after, piece, 0, complete);
            position = after;
        }
    }
}
