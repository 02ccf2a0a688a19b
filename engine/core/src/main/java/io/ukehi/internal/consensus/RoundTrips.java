package io.ukehi.internal.consensus;

import io.ukehi.internal.raft.Introduction;
import java.util.Arrays;
import org.agrona.collections.Int2ObjectHashMap;

/**
 * Measures the round trip to each peer, so that timeouts allow for distance. An introduction carries its sender's
 * monotonic time. The receiver's next one returns that time, plus the time for which it has held it.
 * <p>
 * The shortest of the last samples counts, because a pause or a queue is no distance. Only liveness depends on it.
 */
final class RoundTrips
{
    private static final int SAMPLES = 4;
    /** A longer sample comes from a message that has waited somewhere. */
    private static final long MAX_NS = 1_000_000_000L;
    /** A voter that has been silent for longer takes no part in elections. */
    private static final long MAX_AGE_NS = 5 * MAX_NS;

    private static final class Peer
    {
        final long[] samplesNs = new long[SAMPLES];
        long count;
        long sampledNs;
        long roundTripNs;
        /** The peer's clock when it sent its last introduction, less this node's clock when that arrived. */
        long offsetNs;
    }

    private final Membership membership;
    private final long maxOfVotersNs;
    private final Int2ObjectHashMap<Peer> peers = new Int2ObjectHashMap<>();
    private long ofVotersNs;

    /** @param maxOfVotersNs limit of {@link #ofVotersNs()}, and so of the time that it adds to an election. */
    RoundTrips(final Membership membership, final long maxOfVotersNs)
    {
        this.membership = membership;
        this.maxOfVotersNs = maxOfVotersNs;
    }

    /** Round trip to a peer; 0 if it is unknown. */
    long ofNs(final int peerId)
    {
        final Peer peer = peers.get(peerId);
        return null == peer ? 0 : peer.roundTripNs;
    }

    /** Longest round trip to a voter. */
    long ofVotersNs()
    {
        return ofVotersNs;
    }

    /** Writes the times into an introduction for a peer. */
    void stamp(final int toId, final Introduction own, final long nowNs)
    {
        final Peer peer = peers.get(toId);
        own.sentNs = nowNs;
        own.echoNs = null == peer ? 0 : nowNs + peer.offsetNs;
    }

    /**
     * Handles an introduction of a peer's accepted run.
     *
     * @param isAnswer whether the peer knows this node's current run id. Otherwise it returns the time of another one.
     * @return false if the introduction may be old.
     */
    boolean onIntroduction(final int fromId, final Introduction said, final boolean isAnswer, final long nowNs)
    {
        final Peer peer = peers.computeIfAbsent(fromId, id -> new Peer());
        peer.offsetNs = said.sentNs - nowNs;
        if (!isAnswer || 0 == said.echoNs)
        {
            return isAnswer;
        }
        // Two clocks that run differently may make a short round trip negative. A sample far below 0 shows that a
        // member stood still between the reading of its clock and that of a message.
        final long sampleNs = Math.max(0, nowNs - said.echoNs);
        if (Math.abs(nowNs - said.echoNs) > MAX_NS)
        {
            return false;
        }
        if (0 == peer.count)
        {
            Arrays.fill(peer.samplesNs, sampleNs);
        }
        peer.samplesNs[(int)(peer.count++ % SAMPLES)] = sampleNs;
        peer.sampledNs = nowNs;
        peer.roundTripNs = sampleNs;
        for (final long otherNs : peer.samplesNs)
        {
            peer.roundTripNs = Math.min(peer.roundTripNs, otherNs);
        }
        ofVotersNs = 0;
        for (int i = 0; i < membership.peerCount(); i++)
        {
            // The first sample comes from a start, when everything is slow.
            final Peer other = membership.isVoter(i) ? peers.get(membership.peer(i)) : null;
            final boolean isCounted = null != other && other.count > 1 && nowNs - other.sampledNs < MAX_AGE_NS;
            ofVotersNs = Math.clamp(isCounted ? other.roundTripNs : 0, ofVotersNs, maxOfVotersNs);
        }
        return true;
    }
}
