package io.ukehi.internal.aeron;

import io.aeron.Aeron;
import io.aeron.ExclusivePublication;
import io.aeron.Publication;
import io.aeron.status.ChannelEndpointStatus;
import org.agrona.DirectBuffer;

/**
 * A publication that is opened without waiting: the driver needs many cycles for it, and may refuse. Once it is lost it
 * stays so. Never blocks. Belongs to one thread.
 */
public final class AsyncPublication implements AutoCloseable
{
    /** The message is in the publication. */
    public static final int SENT = 1;

    /** The message cannot be sent now: the publication is back-pressured or not connected yet. */
    public static final int LATER = 0;

    /** The message can never be sent: the driver refused the publication, or it has ended. */
    public static final int LOST = -1;

    /** The first retry uses the next term buffer. A second one is needed only in theory. */
    private static final int MAX_ATTEMPTS = 3;

    private final Aeron aeron;
    private final String channel;
    private final int streamId;
    private final long registrationId;
    private ExclusivePublication publication;
    private RuntimeException refusal;
    private boolean isLost;

    /** @throws io.aeron.exceptions.AeronException if the Aeron client has ended, or is about to. */
    public AsyncPublication(final Aeron aeron, final String channel, final int streamId)
    {
        this.aeron = aeron;
        this.channel = channel;
        this.streamId = streamId;
        this.registrationId = aeron.asyncAddExclusivePublication(channel, streamId);
    }

    public boolean isTo(final String otherChannel, final int otherStreamId)
    {
        return streamId == otherStreamId && channel.equals(otherChannel);
    }

    /** Whether the publication can be used. Asks the driver while that is unknown. */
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
            }
            catch (final RuntimeException ex)
            {
                refusal = ex;
                isLost = true;
            }
        }
        return null != publication && !isLost;
    }

    public boolean isLost()
    {
        return isLost;
    }

    /** Why the driver did not open it; null if it did, or may do so. */
    public RuntimeException refusal()
    {
        return refusal;
    }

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
        isLost = publication.isClosed();
        return false;
    }

    /** Whether its channel has an error, and nobody is connected. */
    public boolean isInError()
    {
        // A closed publication has the same status as one in error.
        return isReady() && ChannelEndpointStatus.ERRORED == publication.channelStatus() &&
            !publication.isConnected() && !publication.isClosed();
    }

    /** Longest message in bytes that fits in one datagram; 0 while that is unknown. */
    public int maxPayloadLength()
    {
        return isReady() ? publication.maxPayloadLength() : 0;
    }

    /** Longest message in bytes; 0 while that is unknown. */
    public int maxMessageLength()
    {
        return isReady() ? publication.maxMessageLength() : 0;
    }

    /** Sends a message that the terms have room for. Returns {@link #SENT}, {@link #LATER} or {@link #LOST}. */
    public int offer(final DirectBuffer buffer, final int offset, final int length)
    {
        return offer(buffer, offset, length, buffer, offset, 0);
    }

    /** As above, for a message in two parts. */
    public int offer(
        final DirectBuffer first,
        final int firstOffset,
        final int firstLength,
        final DirectBuffer second,
        final int secondOffset,
        final int secondLength)
    {
        if (!isReady())
        {
            return isLost ? LOST : LATER;
        }
        long result = Publication.ADMIN_ACTION;
        for (int i = 0; i < MAX_ATTEMPTS && Publication.ADMIN_ACTION == result; i++)
        {
            result = 0 == secondLength ?
                publication.offer(first, firstOffset, firstLength) :
                publication.offer(first, firstOffset, firstLength, second, secondOffset, secondLength);
        }
        isLost = Publication.CLOSED == result || Publication.MAX_POSITION_EXCEEDED == result;
        return result > 0 ? SENT : isLost ? LOST : LATER;
    }

    /** Ends the publication at once. The driver sends no lost message again. */
    public void abandon()
    {
        if (isReady() || null != publication)
        {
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
