package io.ukehi.internal.transport;

import org.agrona.CloseHelper;

/**
 * The streams to one peer, and the time of the last introduction to it. A <b>guest</b> is a node that has introduced
 * itself but is no member in this node's configuration. This node can answer it, and forgets it when it is silent.
 */
final class PeerStreams implements AutoCloseable
{
    private final OutboundStream control;
    private final OutboundStream bulk;
    final PeerEndpoint endpoint;
    /** The known address of the member. */
    final String address;
    /**
     * A second link to another address, at which the member, or another node with its id, has introduced itself; null
     * if there is none.
     */
    private PeerStreams elsewhere;
    private boolean isGuest;
    private long guestHeardNs;
    private boolean isIntroduced;
    private long introductionDueNs;

    PeerStreams(final PeerEndpoint endpoint, final OutboundStream control, final OutboundStream bulk)
    {
        this.endpoint = endpoint;
        this.address = endpoint.address();
        this.control = control;
        this.bulk = bulk;
    }

    int memberId()
    {
        return endpoint.memberId();
    }

    /** Bytes of shared memory that the streams to the peer take. */
    long length()
    {
        return control.length() + bulk.length() + (null == elsewhere ? 0 : elsewhere.length());
    }

    PeerStreams elsewhere()
    {
        return elsewhere;
    }

    void elsewhere(final PeerStreams other)
    {
        CloseHelper.close(elsewhere);
        elsewhere = other;
    }

    /** The stream of the connected link, if there is one. */
    OutboundStream stream(final PeerLink.Lane lane)
    {
        if (null != elsewhere && !isConnectedHere())
        {
            return elsewhere.stream(lane);
        }
        return PeerLink.Lane.CONTROL == lane || PeerLink.Lane.ROUTINE == lane ? control : bulk;
    }

    /** Whether the streams for control messages and entries are connected. */
    boolean isConnected()
    {
        return isConnectedHere() || (null != elsewhere && elsewhere.isConnectedHere());
    }

    /** As {@link #isConnected()}, but only for the known address. */
    boolean isConnectedHere()
    {
        return control.isConnected() && bulk.isConnected();
    }

    /** Makes the peer a guest, or renews its time as one. */
    PeerStreams guest(final long nowNs)
    {
        isGuest = true;
        guestHeardNs = nowNs;
        return this;
    }

    PeerStreams member()
    {
        isGuest = false;
        return this;
    }

    boolean isGuest()
    {
        return isGuest;
    }

    /** Whether it is a guest that has been silent for longer than a time. */
    boolean isGoneGuest(final long nowNs, final long timeoutNs)
    {
        return isGuest && nowNs - guestHeardNs > timeoutNs;
    }

    /** Opens and checks the streams. Returns work done. */
    int doWork(final long nowNs)
    {
        return control.doWork(nowNs) + bulk.doWork(nowNs) + (null == elsewhere ? 0 : elsewhere.doWork(nowNs));
    }

    /** Whether this node should introduce itself now: as soon as the peer listens, and then once in an interval. */
    boolean isIntroductionDue(final long nowNs)
    {
        if (!control.isConnected())
        {
            isIntroduced = false;
            return false;
        }
        return !isIntroduced || nowNs - introductionDueNs >= 0;
    }

    void onIntroduced(final long nowNs, final long intervalNs)
    {
        isIntroduced = true;
        introductionDueNs = nowNs + intervalNs;
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(control, bulk, elsewhere);
    }
}
