package io.ukehi.internal.consensus;

import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.KeyTerms;
import java.util.Arrays;

/**
 * Decides the limits and the state machine version that all members must share. The leader writes them into the
 * {@link Configuration}, so that they are in force from the same entry on everywhere.
 * <p>
 * <b>Each {@link SharedLimit}</b> follows the capacities that the members report. A limit rises when all members have
 * more. It falls to a member's capacity if the present use fits that, after a short wait for entries in flight that may
 * outgrow it. Otherwise it stays, because one small member must not make the others refuse all writes, and it falls
 * only when no member has that much. A member that is too small does not become a voter.
 * <p>
 * <b>The keys' retention</b> rises when all members want more, and falls when no member wants that much.
 * <p>
 * <b>The state machine version</b> is the highest one that all members know, unless an operator holds it
 * ({@link RulesControl}). It never falls, because the state may depend on it.
 * <p>
 * <b>In a new cluster</b> the first entry already has a limit of the state, from the members that the leader has heard
 * by then. The limits of timers, replies and keys wait until it has heard every member.
 */
final class ClusterLimits
{
    /**
     * After this time a limit falls at its next review in spite of entries in flight, because a busy leader always has
     * some. By then, a member that has room for a growing use has seen that use and offered more.
     */
    private static final long MAX_POSTPONEMENT_NS = 1_500_000_000L;

    LimitUse use = LimitUse.NONE;

    private final RaftConfig config;
    private final Membership membership;
    private final Peers peers;
    private boolean isLengthNews = true;
    /** Index of the configuration for which the maximum command length was computed. */
    private long lengthIndex;
    private int agreedCommandLength;
    private boolean isPostponing;
    private long postponedSinceNs;

    ClusterLimits(final RaftConfig config, final Membership membership, final Peers peers)
    {
        this.config = config;
        this.membership = membership;
        this.peers = peers;
    }

    /** A term of leadership begins. It has its own entries in flight, so an earlier wait does not count. */
    void begin()
    {
        isPostponing = false;
    }

    /** A member has reported a different maximum command length. */
    void onCommandLength()
    {
        isLengthNews = true;
    }

    /**
     * Longest command that all members accept, as far as known, in bytes. A leader accepts no longer one, so that the
     * limit does not depend on the leader, and every command fits into every log.
     */
    int maxCommandLength()
    {
        if (isLengthNews || lengthIndex != membership.index())
        {
            isLengthNews = false;
            lengthIndex = membership.index();
            agreedCommandLength = config.maxCommandLength;
            for (final int id : membership.current().members())
            {
                final int length = peers.of(id).maxCommandLength;
                agreedCommandLength = 0 == length ? agreedCommandLength : Math.min(agreedCommandLength, length);
            }
        }
        return agreedCommandLength;
    }

    /** The configuration with the limits that are new or higher, once all members have told their capacities. */
    Configuration withLimits(final Configuration current, final long nowNs)
    {
        for (final int id : current.members())
        {
            if (id != config.nodeId && !peers.of(id).isIntroduced)
            {
                return current;
            }
        }
        return current.withStateLimit(raised(current, SharedLimit.STATE)).withKeys(keys(current, nowNs))
            .withHeapLimits((int)raised(current, SharedLimit.TIMERS), raised(current, SharedLimit.REPLIES));
    }

    /** The first configuration of a cluster, with the limit of the state that fits the members heard so far. */
    Configuration withFirstLimit(final Configuration founders)
    {
        return founders.withStateLimit(raised(founders, SharedLimit.STATE));
    }

    /** The configuration with lower limits. That needs no word of an absent member, which a smaller one may replace. */
    Configuration withLowerLimits(final Configuration current, final long nowNs)
    {
        postponedSinceNs = isPostponing ? postponedSinceNs : nowNs;
        isPostponing = false;
        final boolean mayWait = nowNs - postponedSinceNs < MAX_POSTPONEMENT_NS;
        Configuration lowered = current;
        for (int i = 0; use.isKnown() && i < SharedLimit.ALL.size(); i++)
        {
            final SharedLimit limit = SharedLimit.ALL.get(i);
            lowered = limit.isSetIn(current) ? limit.with(lowered, lowered(current, limit, mayWait)) : lowered;
        }
        return lowered;
    }

    private long raised(final Configuration current, final SharedLimit limit)
    {
        final long inForce = limit.of(current);
        long least = limit.capacityOf(config);
        long most = least;
        for (final int id : current.members())
        {
            if (id != config.nodeId && peers.of(id).isIntroduced)
            {
                least = Math.min(least, limit.capacityOf(peers.of(id)));
                most = Math.max(most, limit.capacityOf(peers.of(id)));
            }
        }
        return least > inForce || !limit.isSetIn(current) && most < inForce ? least : inForce;
    }

    private long lowered(final Configuration current, final SharedLimit limit, final boolean mayWait)
    {
        final long inForce = limit.of(current);
        final long needed = use.needed(limit);
        long fitting = inForce;
        long least = inForce;
        long most = 0;
        for (final int id : current.members())
        {
            final long told = id == config.nodeId ? limit.capacityOf(config) : settledCapacity(peers.of(id), limit);
            final long capacity = 0 == told ? inForce : told;
            fitting = needed <= capacity ? Math.min(fitting, capacity) : fitting;
            least = Math.min(least, capacity);
            most = Math.max(most, capacity);
        }
        if (most < inForce)
        {
            // This must not wait, because the limit in force fits no member, and all disks may be filling up.
            return most < needed ? Math.clamp(use.floor(limit), least, inForce) : fitting;
        }
        // The entries in flight are still applied under the old limit, and the small member has not seen their use.
        final boolean mustWait = mayWait && fitting < inForce && use.mayOutgrow(limit, fitting);
        isPostponing |= mustWait;

        return mustWait ? inForce : fitting;
    }

    /** Returns 0 if it is not known. A member that catches up may offer more when it has seen the use. */
    private static long settledCapacity(final Peer peer, final SharedLimit limit)
    {
        return peer.isIntroduced && !peer.isOccupied ? limit.capacityOf(peer) : 0;
    }

    /**
     * A limit in force that a member has no room for; null if there is none. As much as this leader has is always
     * enough, so that a cluster which has outgrown its machines can still replace one.
     */
    SharedLimit exceededAt(final int id)
    {
        final Configuration current = membership.current();
        for (int i = 0; peers.of(id).isIntroduced && i < SharedLimit.ALL.size(); i++)
        {
            final SharedLimit limit = SharedLimit.ALL.get(i);
            if (limit.isSetIn(current) && !SharedLimit.isEnough(
                limit.capacityOf(peers.of(id)), Math.min(limit.of(current), limit.capacityOf(config))))
            {
                return limit;
            }
        }
        return null;
    }

    /** Says what a member lacks; null if the limits fit it, or may still fall that far. */
    String lackOf(final int id)
    {
        final SharedLimit limit = exceededAt(id);
        final long capacity = null == limit || !use.isKnown() ? 0 : settledCapacity(peers.of(id), limit);
        return 0 == capacity || use.needed(limit) <= capacity ? null : limit.describeLack(capacity, use.needed(limit));
    }

    /**
     * The first terms wait for all members, as a new state machine version does. A key would otherwise keep the
     * refusal of a command that needs the version of the same upgrade.
     */
    private KeyTerms keys(final Configuration current, final long nowNs)
    {
        final KeyTerms inForce = current.keys();
        final boolean mustWait = !inForce.areSet() && Arrays.stream(current.members())
            .anyMatch(id -> id != config.nodeId && !peers.isAsIntroduced(peers.of(id), nowNs));
        final long limit = raised(current, SharedLimit.KEYS);
        final long retentionNs = retentionNs(current);
        final boolean isSame = limit == inForce.limit() && retentionNs == inForce.retentionNs();
        final KeyTerms next = isSame ? inForce : new KeyTerms(limit, retentionNs);
        return mustWait || !next.areSet() ? inForce : next;
    }

    private long retentionNs(final Configuration current)
    {
        final long inForce = current.keys().retentionNs();
        long least = config.keys.retentionNs();
        long most = least;
        for (final int id : current.members())
        {
            final Peer peer = peers.of(id);
            if (id != config.nodeId && peer.isIntroduced)
            {
                least = Math.min(least, peer.keyRetentionNs);
                most = Math.max(most, peer.keyRetentionNs);
            }
        }
        return least > inForce || most < inForce ? least : inForce;
    }

    /**
     * The state machine version of a new cluster: the highest one that all members know which have been heard. No
     * earlier program has run, so a silent member is no reason to begin at 0. If the programs have no version in
     * common, the newer one decides: an older one can be upgraded, but the newer one could never replay the log.
     */
    int firstRulesVersion(final Configuration founders)
    {
        int highest = config.rulesVersion;
        int lowest = config.lowestRulesVersion;
        for (final int id : founders.members())
        {
            final Peer peer = peers.of(id);
            if (id != config.nodeId && peer.isIntroduced)
            {
                highest = Math.min(highest, peer.rulesVersion);
                lowest = Math.max(lowest, peer.lowestRulesVersion);
            }
        }
        return Math.max(founders.rulesVersion(), Math.max(highest, lowest));
    }

    /** The state machine version that the leader writes by itself. */
    int rulesVersion(final Configuration current, final long nowNs)
    {
        return current.isRulesHeld() ? current.rulesVersion() : commonRulesVersion(current, nowNs);
    }

    /**
     * The highest state machine version that may be in force. It rises only while all members are present, so that an
     * operator who has stopped a member can still start it with the earlier program.
     */
    int commonRulesVersion(final Configuration current, final long nowNs)
    {
        int least = config.rulesVersion;
        for (final int id : current.members())
        {
            final Peer peer = peers.of(id);
            if (id != config.nodeId)
            {
                least = peers.isAsIntroduced(peer, nowNs) ? Math.min(least, peer.rulesVersion) : 0;
            }
        }
        return Math.max(least, current.rulesVersion());
    }
}
