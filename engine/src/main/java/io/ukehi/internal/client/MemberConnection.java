package io.ukehi.internal.client;

import io.aeron.Aeron;
import io.aeron.ChannelUri;
import io.aeron.CommonContext;
import io.aeron.Publication;
import io.aeron.exceptions.AeronException;
import io.ukehi.internal.aeron.AsyncPublication;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/**
 * The publication to one member. It is opened without waiting, again after a while if the driver refuses it (a host
 * name may resolve later), and again when it was closed. Owned by the thread that uses the client.
 */
public final class MemberConnection implements AutoCloseable
{
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(1);

    private final AeronLink link;
    private final Aeron aeron;
    private final ClientEndpoint endpoint;
    private final String channel;
    /** Null until the next attempt. */
    private AsyncPublication publication;
    private long retryAtNs;
    private String refusal;

    public MemberConnection(final AeronLink link, final ClientEndpoint endpoint, final int termLength, final long nowNs)
    {
        this.link = link;
        this.aeron = link.aeron();
        this.endpoint = endpoint;
        final ChannelUri uri = ChannelUri.parse(endpoint.channel());
        if (null == uri.get(CommonContext.TERM_LENGTH_PARAM_NAME))
        {
            uri.put(CommonContext.TERM_LENGTH_PARAM_NAME, Integer.toString(termLength));
        }
        channel = uri.toString();
        retryAtNs = nowNs;
    }

    public int memberId()
    {
        return endpoint.memberId();
    }

    public ClientEndpoint endpoint()
    {
        return endpoint;
    }

    /** Continues to open the publication. */
    public int doWork(final long nowNs)
    {
        if (null == publication)
        {
            return nowNs - retryAtNs < 0 ? 0 : open(nowNs);
        }
        if (!publication.isReady() && publication.isLost())
        {
            if (null != publication.refusal())
            {
                onRefused(publication.refusal(), nowNs);
            }
            close();
        }
        return 0;
    }

    private int open(final long nowNs)
    {
        try
        {
            publication = new AsyncPublication(aeron, channel, endpoint.streamId());
            return 1;
        }
        catch (final AeronException ex)
        {
            // Aeron is about to end, because the driver has ended. The owner notices it.
            onRefused(ex, nowNs);
            return 0;
        }
    }

    private void onRefused(final RuntimeException reason, final long nowNs)
    {
        refusal = reason.getMessage();
        retryAtNs = nowNs + RETRY_NS;
    }

    public boolean isConnected()
    {
        return null != publication && publication.isConnected();
    }

    /** Why the member cannot be reached, for messages to people. */
    public String disconnectedReason()
    {
        return null != publication && publication.isReady() ? "nobody listens at " + endpoint.channel() :
            null != refusal ? refusal : "no publication yet";
    }

    /** Longest message in bytes; 0 without a publication. */
    public int maxMessageLength()
    {
        return null == publication ? 0 : publication.maxMessageLength();
    }

    /** Longest message in bytes that goes in one piece; 0 without a publication. */
    public int maxPayloadLength()
    {
        return null == publication ? 0 : publication.maxPayloadLength();
    }

    /**
     * Sends a message that is no longer than {@link #maxMessageLength()}.
     *
     * @return greater than 0, {@link Publication#BACK_PRESSURED} or {@link Publication#NOT_CONNECTED}.
     */
    public long offer(final DirectBuffer buffer, final int offset, final int length)
    {
        return offer(buffer, offset, length, buffer, offset, 0);
    }

    /** As above, for a message in two parts. */
    public long offer(
        final DirectBuffer first,
        final int firstOffset,
        final int firstLength,
        final DirectBuffer second,
        final int secondOffset,
        final int secondLength)
    {
        if (!isConnected())
        {
            return Publication.NOT_CONNECTED;
        }
        final int result = publication.offer(first, firstOffset, firstLength, second, secondOffset, secondLength);
        if (AsyncPublication.SENT == result)
        {
            link.onWork();
            return result;
        }
        if (AsyncPublication.LOST == result)
        {
            close();
            return Publication.NOT_CONNECTED;
        }
        return Publication.BACK_PRESSURED;
    }

    @Override
    public void close()
    {
        CloseHelper.quietClose(publication);
        publication = null;
    }
}
