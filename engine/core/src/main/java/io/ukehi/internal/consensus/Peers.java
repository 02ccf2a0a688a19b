package io.ukehi.internal.consensus;

import io.ukehi.internal.raft.ClusterMemory;
import io.ukehi.internal.raft.Configuration;
import java.util.Arrays;
import org.agrona.collections.Int2ObjectHashMap;

/** What the other members have said of themselves, by member id. */
final class Peers
{
    /** A member that is silent for longer than this percentage of the interval between introductions has gone. */
    private static final int SILENCE_PERCENT = 250;

    private final Membership membership;
    private final long silenceNs;
    private final Int2ObjectHashMap<Peer> peers = new Int2ObjectHashMap<>();
    private long[] differences = {};
    ClusterMemory memory = ClusterMemory.NONE;

    Peers(final Membership membership, final long introductionIntervalNs)
    {
        this.membership = membership;
        this.silenceNs = introductionIntervalNs / 100 * SILENCE_PERCENT;
    }

    /** A peer by its member id; created if it is unknown. */
    Peer of(final int id)
    {
        Peer peer = peers.get(id);
        if (null == peer)
        {
            peer = new Peer(id);
            peer.runId = memory.runIdOf(id);
            peer.number = memory.runNumberOf(id);
            peers.put(id, peer);
        }
        return peer;
    }

    /** Another configuration is in force. */
    void onMembers()
    {
        for (final Peer peer : peers.values())
        {
            peer.membersSentCount = peer.sentCount;
            peer.isSaidAsMember = false;
        }
    }

    /**
     * Whether a member has the log that the configuration names for it. If not, it has lost its votes and
     * acknowledgements, perhaps without knowing it. So its messages do not count.
     */
    boolean hasItsLog(final int id)
    {
        final long known = membership.current().logId(id);
        final long told = of(id).logId;
        return Configuration.NO_LOG == known || Configuration.NO_LOG == told || known == told;
    }

    /** Difference between the median of all known clocks, this node's included, and this node's clock. */
    long middleDifferenceNs()
    {
        differences = differences.length > peers.size() ? differences : new long[1 + peers.size()];
        differences[0] = 0;
        int count = 1;
        for (final Peer peer : peers.values())
        {
            if (peer.isIntroduced)
            {
                differences[count++] = peer.epochDifferenceNs;
            }
        }
        Arrays.sort(differences, 0, count);
        return differences[(count - 1) / 2];
    }

    /** Whether the accepted node of a member was heard recently. */
    boolean isPresent(final Peer peer, final long nowNs)
    {
        return peer.isHeard && nowNs - peer.heardNs <= silenceNs;
    }

    /** Whether the accepted node of a member is present, and no other node with its id is. */
    boolean isAlone(final Peer peer, final long nowNs)
    {
        return isPresent(peer, nowNs) && (0 == peer.otherRunId || nowNs - peer.otherHeardNs > silenceNs);
    }

    /**
     * Whether a member is present, and its last introduction still describes it. If another run waits to be accepted,
     * an operator may have gone back to an earlier program.
     */
    boolean isAsIntroduced(final Peer peer, final long nowNs)
    {
        return peer.isIntroduced && isPresent(peer, nowNs) && !peer.isRestarting();
    }
}
