package io.ukehi.internal.aeron.stream;

import io.aeron.Aeron;
import io.aeron.AeronCounters;
import io.aeron.ChannelUri;
import io.aeron.CommonContext;
import io.aeron.ErrorCode;
import io.aeron.ExclusivePublication;
import io.aeron.Publication;
import io.aeron.ReservedValueSupplier;
import io.aeron.driver.Configuration;
import io.aeron.exceptions.RegistrationException;
import io.aeron.logbuffer.BufferClaim;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.logbuffer.Header;
import io.aeron.status.ChannelEndpointStatus;
import io.ukehi.internal.connection.MessageAssembler;
import io.ukehi.internal.connection.Outlet;
import io.ukehi.internal.connection.TermLengths;
import org.agrona.DirectBuffer;
import org.agrona.SystemUtil;
import org.agrona.concurrent.status.CountersReader;

/**
 * A publication that is opened without waiting: the driver needs many cycles for it, and may refuse. A publication that
 * is lost is never opened again. Never blocks. Belongs to one thread.
 */
public final class AsyncPublication implements Outlet
{
    /** Learns of each attempt to send, so that it can wake the thread that has to go on with it. */
    public interface Observer extends AutoCloseable
    {
        /** For a publication whose owner wakes the media driver itself. */
        Observer NONE = result -> {};

        /** @param result {@link #SENT} or {@link #LATER}. */
        void onOffer(int result);

        /** The publication has ended. */
        @Override
        default void close()
        {
        }
    }

    /** The reserved value of a frame for which nobody waits, so that it needs no tail probe. */
    public static final long ROUTINE = -1;

    private static final ReservedValueSupplier AS_ROUTINE = (termBuffer, termOffset, frameLength) -> ROUTINE;

    /** The first retry uses the next term buffer. A second one is needed only in theory. */
    private static final int MAX_ATTEMPTS = 3;
    private static final int MTUS_PER_TERM = 8;

    private static final int TERM_WINDOW_LENGTH = Configuration.publicationTermWindowLength();

    private final Aeron aeron;
    private final CountersReader counters;
    private final String channel;
    private final int streamId;
    private final Observer observer;
    private final BufferClaim claim = new BufferClaim();
    /** Null unless a driver in this process sends the stream. */
    private final StreamMarks marks;
    /** Null until that driver has one for the stream. */
    private StreamMark mark;
    private long registrationId;
    private boolean isMtuLowered;
    private ExclusivePublication publication;
    private RuntimeException refusal;
    private boolean isLost;

    /** @throws io.aeron.exceptions.AeronException if the Aeron client has ended, or is about to. */
    public AsyncPublication(final Aeron aeron, final String channel, final int streamId)
    {
        this(aeron, channel, streamId, Observer.NONE);
    }

    /** As above, with an observer, which this publication closes. */
    public AsyncPublication(final Aeron aeron, final String channel, final int streamId, final Observer observer)
    {
        this.aeron = aeron;
        this.observer = observer;
        counters = aeron.countersReader();
        this.channel = channel;
        this.streamId = streamId;
        marks = channel.startsWith(CommonContext.IPC_CHANNEL) ? null : StreamMarks.of(aeron);
        final long mtu = mtu();
        isMtuLowered = mtu > TermLengths.SHORT / MTUS_PER_TERM && mtu > longestMtu();
        open();
    }

    /** The MTU that the channel names, or else that of a driver in this process. */
    private long mtu()
    {
        final String named = ChannelUri.parse(channel).get(CommonContext.MTU_LENGTH_PARAM_NAME);
        if (null != named)
        {
            return SystemUtil.parseSize(CommonContext.MTU_LENGTH_PARAM_NAME, named);
        }
        return channel.startsWith(CommonContext.IPC_CHANNEL) ? Configuration.ipcMtuLength() : Configuration.mtuLength();
    }

    private void open()
    {
        final ChannelUri uri = isMtuLowered ? ChannelUri.parse(channel) : null;
        if (null != uri)
        {
            uri.put(CommonContext.MTU_LENGTH_PARAM_NAME, Long.toString(longestMtu()));
        }
        registrationId = aeron.asyncAddExclusivePublication(null == uri ? channel : uri.toString(), streamId);
    }

    /**
     * Aeron refuses term buffers that hold fewer than eight datagrams, as short ones do on a network with jumbo frames.
     */
    private long longestMtu()
    {
        final String termLength = ChannelUri.parse(channel).get(CommonContext.TERM_LENGTH_PARAM_NAME);
        return null == termLength ?
            Long.MAX_VALUE : SystemUtil.parseSize(CommonContext.TERM_LENGTH_PARAM_NAME, termLength) / MTUS_PER_TERM;
    }

    /**
     * An external driver reveals that its MTU is too long only by refusing the publication. A driver after Aeron 1.51
     * refuses one while it closes the last socket to that address. Returns whether this object asks again.
     */
    private boolean retries(final RuntimeException reason)
    {
        if (reason instanceof final RegistrationException refused &&
            ErrorCode.RESOURCE_TEMPORARILY_UNAVAILABLE == refused.errorCode())
        {
            open();
            return true;
        }
        if (isMtuLowered || !String.valueOf(reason.getMessage()).contains("MTU greater than") ||
            Long.MAX_VALUE == longestMtu())
        {
            return false;
        }
        isMtuLowered = true;
        open();
        return true;
    }

    @Override
    public boolean isTo(final String otherChannel, final int otherStreamId)
    {
        return streamId == otherStreamId && channel.equals(otherChannel);
    }

    /** Whether the publication can be used. Asks the driver while that is unknown. */
    @Override
    public boolean isReady()
    {
        if (null == publication && !isLost)
        {
            if (aeron.isClosed())
            {
                isLost = true;
                return false;
            }
            try
            {
                publication = aeron.getExclusivePublication(registrationId);
                if (null != publication)
                {
                    tellDriver();
                }
            }
            catch (final RuntimeException ex)
            {
                if (retries(ex))
                {
                    return false;
                }
                refusal = ex;
                isLost = true;
            }
        }
        return null != publication && !isLost;
    }

    /** Saves the driver from looking into this stream while it is idle. */
    private void tellDriver()
    {
        if (null == mark && null != marks && null != (mark = marks.get(registrationId)))
        {
            mark.onWriter();
        }
        if (null != mark)
        {
            mark.set();
        }
    }

    @Override
    public boolean isLost()
    {
        return isLost;
    }

    @Override
    public RuntimeException refusal()
    {
        return refusal;
    }

    @Override
    public boolean isConnected()
    {
        if (!isReady())
        {
            return false;
        }
        if (publication.isConnected())
        {
            return true;
        }
        isLost = publication.isClosed() || hasLostItsSocket();
        return false;
    }

    /**
     * The driver of Aeron 1.51 gives a new publication the socket of the last one to the same address, even while it is
     * closing that socket. Such a publication never connects. Only the counter of its channel shows that: it is free,
     * or belongs to something newer.
     */
    private boolean hasLostItsSocket()
    {
        final int id = publication.channelStatusId();
        return ChannelEndpointStatus.NO_ID_ALLOCATED != id &&
            (CountersReader.RECORD_ALLOCATED != counters.getCounterState(id) ||
            AeronCounters.DRIVER_SEND_CHANNEL_STATUS_TYPE_ID != counters.getCounterTypeId(id) ||
            counters.getCounterRegistrationId(id) > publication.registrationId());
    }

    /** Whether it takes a message now. Aeron takes one of any length as long as its window has a byte left. */
    public boolean hasRoom()
    {
        return isReady() && publication.availableWindow() > 0;
    }

    /** Whether its channel has an error, and nobody is connected. */
    public boolean isInError()
    {
        // A closed publication has the same status as one in error.
        return isReady() && ChannelEndpointStatus.ERRORED == publication.channelStatus() &&
            !publication.isConnected() && !publication.isClosed();
    }

    @Override
    public int maxPayloadLength()
    {
        return isReady() ? publication.maxPayloadLength() : 0;
    }

    @Override
    public int maxMessageLength()
    {
        return isReady() ? publication.maxMessageLength() : 0;
    }

    @Override
    public int termLength()
    {
        return isReady() ? publication.termBufferLength() : 0;
    }

    @Override
    public int image()
    {
        return null == publication ? 0 : publication.sessionId();
    }

    /** Over IPC the receiver shares the stream's memory, so there is nothing left to send. */
    @Override
    public boolean isDrained()
    {
        return !isConnected() || channel.startsWith(CommonContext.IPC_CHANNEL) ||
            publication.availableWindow() >= Configuration.producerWindowLength(termLength(), TERM_WINDOW_LENGTH);
    }

    @Override
    public int offer(
        final DirectBuffer first,
        final int firstOffset,
        final int firstLength,
        final DirectBuffer second,
        final int secondOffset,
        final int secondLength)
    {
        return offer(first, firstOffset, firstLength, second, secondOffset, secondLength,
            Outlet.isKeepAlive(first, firstOffset, firstLength));
    }

    /** @param isRoutine whether nobody waits for the message. */
    public int offer(
        final DirectBuffer first,
        final int firstOffset,
        final int firstLength,
        final DirectBuffer second,
        final int secondOffset,
        final int secondLength,
        final boolean isRoutine)
    {
        if (!isReady())
        {
            return isLost ? LOST : LATER;
        }
        final ReservedValueSupplier routine = isRoutine ? AS_ROUTINE : null;
        long result = Publication.ADMIN_ACTION;
        for (int i = 0; i < MAX_ATTEMPTS && Publication.ADMIN_ACTION == result; i++)
        {
            result = 0 == secondLength ?
                publication.offer(first, firstOffset, firstLength, routine) :
                publication.offer(first, firstOffset, firstLength, second, secondOffset, secondLength, routine);
        }
        return resultOf(result);
    }

    /** Sets the flags as Aeron does for its own fragments. The reserved value has the length of the message. */
    @Override
    public int offerPart(
        final DirectBuffer buffer, final int offset, final int length, final int from, final int messageLength)
    {
        if (!isReady())
        {
            return isLost ? LOST : LATER;
        }
        long result = Publication.ADMIN_ACTION;
        for (int i = 0; i < MAX_ATTEMPTS && Publication.ADMIN_ACTION == result; i++)
        {
            result = publication.tryClaim(length, claim);
        }
        if (result > 0)
        {
            final int flags = (0 == from ? MessageAssembler.FIRST : 0) |
                (from + length == messageLength ? MessageAssembler.LAST : 0);
            claim.putBytes(buffer, offset, length).flags((byte)flags).reservedValue(messageLength).commit();
        }
        return resultOf(result);
    }

    private int resultOf(final long result)
    {
        isLost = Publication.CLOSED == result || Publication.MAX_POSITION_EXCEEDED == result;
        if (isLost)
        {
            return LOST;
        }
        final int outcome = result > 0 ? SENT : LATER;
        tellDriver();
        observer.onOffer(outcome);
        return outcome;
    }

    /** Whether the sender of a frame has said that nobody waits for it. */
    public static boolean isRoutine(final Header header)
    {
        return ROUTINE == header.reservedValue();
    }

    /** The length of the message that a first fragment begins, or more if its sender does not say. */
    public static int messageLengthOf(final Header header)
    {
        final long said = header.reservedValue();
        return said > 0 && said <= Integer.MAX_VALUE ?
            (int)said : FrameDescriptor.computeMaxMessageLength(1 << header.positionBitsToShift());
    }

    /** Ends the publication at once. The driver sends no lost message again. */
    @Override
    public void abandon()
    {
        if (isReady() || null != publication)
        {
            observer.close();
            publication.revoke();
            isLost = true;
        }
        else
        {
            close();
        }
    }

    /** What was sent is still delivered: the driver lingers. */
    @Override
    public void close()
    {
        observer.close();
        if (isReady() || null != publication)
        {
            publication.close();
        }
        else if (!isLost)
        {
            aeron.asyncRemovePublication(registrationId);
        }
        isLost = true;
    }
}
