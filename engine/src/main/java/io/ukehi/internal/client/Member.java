package io.ukehi.internal.client;

import io.aeron.Publication;
import io.ukehi.codecs.client.ConnectCode;
import io.ukehi.internal.aeron.Outlet;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/**
 * A member as a client knows it: the publication to it, and what it has answered. The publication is opened without
 * waiting, again after a while if the driver refuses it (a host name may resolve later), and again when it was closed.
 * Owned by the thread that uses the client.
 */
public final class Member implements AutoCloseable
{
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(1);

    public final int id;
    /** Its place among the {@link Members}, from 0. */
    public final int index;

    /** Whether it was ever sent a Connect. */
    public boolean wasAsked;
    /** Whether a Connect waits for its answer, which may come from another process than the last one. */
    public boolean isConnecting;
    /** Its latest answer to a Connect, and the image that brought it; null before the first. */
    public ConnectCode answer;
    public int image;
    /** Id of the node that has answered at this address. It differs from {@link #id} if the address is wrong. */
    public int answeredId;
    /** Whether it knows this client, answers by {@link #image}, and is the member that the client takes it for. */
    public boolean isOpen;
    /** Longest command that it accepts, in bytes. */
    public int maxCommandLength;

    /** Of its cluster, by its latest answer; 0 if it has none, or is too old to send one. */
    public long identity;
    public boolean hasSentIdentity;
    /** Whether and when it was last asked for its identity. */
    public boolean isAskedForIdentity;
    public long askedForIdentityNs;
    /** Whether it has heard one of its own members from another cluster. */
    public boolean knowsOtherCluster;

    /** As a follower: whether it was heard since the last KeepAlive. */
    public boolean isHeard;
    /** KeepAlives to leave out, because it has no room for this client. */
    public int pause;
    /** Whether and when it was sent a Connect for a query that waits for the answer. */
    public boolean isUrged;
    public long urgedNs;

    /** Why a subscriber of the log has left it, for people. */
    public String remark = "not asked yet";

    ClientEndpoint endpoint;
    /** Its address in the cluster's latest report on it; null before the first. */
    ClientEndpoint reported;
    /** Whether the client's settings or the cluster's latest list name it. */
    public boolean isExpected = true;
    /** On which it answers; null until that is known. */
    String responseChannel;

    /** Null until the next attempt. */
    private Outlet publication;
    private long retryAtNs;
    private String refusal;

    Member(final int index, final ClientEndpoint endpoint, final long nowNs)
    {
        this.index = index;
        this.endpoint = endpoint;
        id = endpoint.memberId();
        retryAtNs = nowNs;
    }

    /** Its address or the media driver has changed: the next {@link #doWork} opens another publication. */
    void reopen(final long nowNs)
    {
        close();
        responseChannel = null;
        refusal = null;
        retryAtNs = nowNs;
    }

    /** The cluster has reported another address. The client forgets what it heard at the old address. */
    void moveTo(final ClientEndpoint newEndpoint, final long nowNs)
    {
        endpoint = newEndpoint;
        identity = 0;
        hasSentIdentity = false;
        reopen(nowNs);
    }

    /** Continues to open the publication. */
    int doWork(final ClientPort port, final long nowNs)
    {
        if (null == publication)
        {
            return nowNs - retryAtNs < 0 ? 0 : open(port, nowNs);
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

    private int open(final ClientPort port, final long nowNs)
    {
        try
        {
            publication = port.open(endpoint);
            return 1;
        }
        catch (final RuntimeException ex)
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

    /** Whether a message is from this member, by the image that brought it. */
    public boolean hasSent(final int aeronSessionId)
    {
        return isOpen && aeronSessionId == image;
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
     * Sends a message in two parts, together no longer than {@link #maxMessageLength()}.
     *
     * @return greater than 0, {@link Publication#BACK_PRESSURED} or {@link Publication#NOT_CONNECTED}.
     */
    long offer(
        final DirectBuffer head, final int headLength, final DirectBuffer rest, final int offset, final int length)
    {
        if (!isConnected())
        {
            return Publication.NOT_CONNECTED;
        }
        final int result = publication.offer(head, 0, headLength, rest, offset, length);
        if (Outlet.LOST == result)
        {
            close();
            return Publication.NOT_CONNECTED;
        }
        return Outlet.SENT == result ? result : Publication.BACK_PRESSURED;
    }

    @Override
    public void close()
    {
        CloseHelper.quietClose(publication);
        publication = null;
    }
}
