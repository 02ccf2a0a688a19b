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
public final class AsyncPublication implements Outlet
{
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
            }
            catch (final RuntimeException ex)
            {
                refusal = ex;
                isLost = true;
            }
        }
        return null != publication && !isLost;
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
    @Override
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
