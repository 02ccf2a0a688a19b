package io.ukehi.internal.connection;

import io.ukehi.codecs.client.HandoverEncoder;
import io.ukehi.codecs.client.MessageHeaderEncoder;
import io.ukehi.internal.assertion.CoverageMark;
import java.util.Objects;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * An outlet whose stream has short term buffers while it is quiet, and longer ones while it is busy. A stream's term
 * buffers cannot change their length, so this class opens another stream and goes on with the old one until the new one
 * is connected. A Handover then ends the old stream and begins the new one, and the {@link MessageAssembler} keeps
 * their order. If the member has no room for a longer stream, the old one stays.
 * <p>
 * Short term buffers alone would limit a client to 32 KiB in flight. Until its stream has grown, a long message of a
 * quiet client takes a round trip for each 32 KiB.
 */
public final class GrowingOutlet implements Outlet
{
    /** Opens further streams to the same receiver. */
    public interface Opener
    {
        /** Returns null if there is no room for it. */
        Outlet open(int termLength);
    }

    /** Busy ticks in a row after which the shortest stream grows. */
    static final int FIRST_GROWTH_TICKS = 2;

    /** The next step takes much memory, and only a lasting load gains from it. */
    static final int GROWTH_TICKS = 5;

    /** Quiet ticks in a row after which a stream shrinks, and the pause after a stream that could not be opened. */
    static final int REST_TICKS = 100;

    static final int CONNECT_TICKS = 20;

    /** A stream that carries so many term buffers of data in a tick is busy even if it is never full. */
    private static final int BUSY_TERMS = 4;

    /** A stream that is full because nobody reads it carries less. */
    private static final int READ_TERMS = 2;

    private final Opener opener;
    private final TermLengths lengths;
    private final UnsafeBuffer handover = new UnsafeBuffer(new byte[MessageAssembler.HANDOVER_LENGTH]);
    private final Outlet first;
    private Outlet current;
    private int termLength;
    /** The stream that is being opened, and the one before the current; null if there is none. */
    private Outlet next;
    private Outlet previous;
    private boolean isHandoverDue;
    private long tickedNs;
    private boolean wasFull;
    private long tickLength;
    private long busyLength;
    private int busyTicks;
    private int quietTicks;
    /** Ticks until the next stream is given up, or until another may be opened. */
    private int waitTicks;

    /** @param first has the least of the lengths, or keeps its own. */
    public GrowingOutlet(final Outlet first, final Opener opener, final TermLengths lengths, final long nowNs)
    {
        this.first = first;
        this.opener = opener;
        this.lengths = lengths;
        current = first;
        termLength = lengths.least();
        tickedNs = nowNs;
    }

    /** Judges the load once in a tick, and changes the stream. The receiver must know Handover. Returns work done. */
    public int doWork(final long nowNs)
    {
        if (nowNs - tickedNs < lengths.tickNs())
        {
            return 0;
        }
        tickedNs = nowNs;
        final boolean isBusy = wasFull || tickLength >= (long)BUSY_TERMS * termLength;
        busyTicks = isBusy ? busyTicks + 1 : 0;
        busyLength = isBusy ? busyLength + tickLength : 0;
        quietTicks = isBusy || tickLength >= lengths.least() / 2 ? 0 : Math.min(REST_TICKS, quietTicks + 1);
        waitTicks = Math.max(0, waitTicks - 1);
        wasFull = false;
        tickLength = 0;
        return changeStream();
    }

    /** Whether a later stream has replaced the first one. */
    public boolean hasHandedOver()
    {
        return first != current;
    }

    private int changeStream()
    {
        if (null != previous && previous.isDrained())
        {
            previous.close();
            previous = null;
        }
        if (null != next || isHandoverDue)
        {
            handOver();
            if (null != next && 0 == waitTicks && !next.isConnected())
            {
                next.abandon();
                next = null;
                waitTicks = REST_TICKS;
            }
            return 1;
        }
        final int wanted = wantedLength();
        // A channel may name its own length of term buffers.
        if (wanted == termLength || waitTicks > 0 || null != previous || !current.isConnected() ||
            current.termLength() != termLength)
        {
            return 0;
        }
        next = opener.open(wanted);
        waitTicks = null == next ? REST_TICKS : CONNECT_TICKS;
        return 1;
    }

    private int wantedLength()
    {
        if (busyTicks >= (lengths.least() == termLength ? FIRST_GROWTH_TICKS : GROWTH_TICKS) &&
            busyLength >= (long)READ_TERMS * termLength)
        {
            return lengths.after(termLength);
        }
        return REST_TICKS == quietTicks ? lengths.least() : termLength;
    }

    /** Moves to the next stream if that is connected. Returns {@link #SENT} if the current one may be used. */
    private int handOver()
    {
        if (null != next && next.isConnected())
        {
            new HandoverEncoder().wrapAndApplyHeader(handover, 0, new MessageHeaderEncoder())
                .oldStream(current.image());
            final int result = current.offer(handover, 0, handover.capacity());
            if (SENT != result)
            {
                return result;
            }
            CoverageMark.STREAM_HANDED_OVER.hit();
            previous = current;
            current = next;
            next = null;
            termLength = current.termLength();
            isHandoverDue = true;
            busyTicks = 0;
            busyLength = 0;
            waitTicks = 0;
        }
        final int result = isHandoverDue ? current.offer(handover, 0, handover.capacity()) : SENT;
        isHandoverDue = SENT != result;
        return result;
    }

    @Override
    public int offer(
        final DirectBuffer head,
        final int headOffset,
        final int headLength,
        final DirectBuffer rest,
        final int restOffset,
        final int restLength)
    {
        int result = null == next && !isHandoverDue ? SENT : handOver();
        if (SENT == result)
        {
            // The new stream may be too short for this message. The caller sends it in parts next time.
            result = headLength + restLength > current.maxMessageLength() && !current.isLost() ?
                LATER : current.offer(head, headOffset, headLength, rest, restOffset, restLength);
        }
        return count(result, headLength + restLength);
    }

    @Override
    public int offerPart(
        final DirectBuffer buffer, final int offset, final int length, final int from, final int messageLength)
    {
        int result = null == next && !isHandoverDue ? SENT : handOver();
        if (SENT == result)
        {
            // The new stream may have shorter datagrams. The caller asks for their length before its next attempt.
            result = length > current.maxPayloadLength() && !current.isLost() ?
                LATER : current.offerPart(buffer, offset, length, from, messageLength);
        }
        return count(result, length);
    }

    private int count(final int result, final int length)
    {
        wasFull |= LATER == result;
        tickLength += SENT == result ? length : 0;
        return result;
    }

    /**
     * Compares with the first stream, because the channels of later ones differ in the length of their term buffers.
     */
    @Override
    public boolean isTo(final String channel, final int streamId)
    {
        return first.isTo(channel, streamId);
    }

    @Override
    public boolean isReady()
    {
        return current.isReady();
    }

    @Override
    public boolean isLost()
    {
        return current.isLost();
    }

    @Override
    public RuntimeException refusal()
    {
        return current.refusal();
    }

    @Override
    public boolean isConnected()
    {
        return current.isConnected();
    }

    @Override
    public int maxPayloadLength()
    {
        return current.maxPayloadLength();
    }

    @Override
    public int maxMessageLength()
    {
        return current.maxMessageLength();
    }

    @Override
    public int termLength()
    {
        return current.termLength();
    }

    @Override
    public int image()
    {
        return current.image();
    }

    @Override
    public boolean isDrained()
    {
        return current.isDrained() && (null == previous || previous.isDrained());
    }

    @Override
    public void abandon()
    {
        Stream.of(previous, current, next).filter(Objects::nonNull).forEach(Outlet::abandon);
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(previous, current, next);
    }
}
