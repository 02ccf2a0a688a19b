package io.ukehi.internal.consensus;

import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.KeyTerms;
import io.ukehi.internal.settings.LimitCause;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * Decides the limits and the state machine version that all members must share. The leader writes them into the
 * {@link Configuration}, so that they are in force from the same entry on everywhere.
 * <p>
 * <b>Each {@link SharedLimit}</b>, and the keys' retention, follows what the voters report. It rises when all of them
 * have more, and falls when none has that much. It then becomes the least that a voter has. So neither a learner nor
 * one small voter makes the others refuse writes. A member that is too small does not become a voter.
 * A voter that is down keeps a limit from rising, but not from falling if all that run are too small for it.
 * <p>
 * <b>The state machine version</b> is the highest one that all members know, unless an operator holds it
 * ({@link RulesControl}). It never falls, because the state may depend on it.
 * <p>
 * <b>In a new cluster</b> the first entry already has a limit of the state, from the members that the leader has heard
 * by then. The limits of timers, replies and keys wait until it has heard every voter.
 */
final class ClusterLimits
{
    /** A limit that has fallen seldom rises again, so an election or a short absence must not lower it. */
    private static final long ABSENCE_NS = TimeUnit.SECONDS.toNanos(10);

    private final RaftConfig config;
    private final Membership membership;
    private final Peers peers;
    private boolean isLengthNews = true;
    /** Index of the configuration for which the maximum command length was computed. */
    private long lengthIndex;
    private int agreedCommandLength;
    private long leadsSinceNs;

    ClusterLimits(final RaftConfig config, final Membership membership, final Peers peers)
    {
        this.config = config;
        this.membership = membership;
        this.peers = peers;
    }

    /** This node has become the leader. It may have been cut off, so the others' silence counts only from now. */
    void onLeading(final long nowNs)
    {
        leadsSinceNs = nowNs;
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

    /** The configuration with the limits that follow from the voters' capacities. */
    Configuration withLimits(final Configuration current, final long nowNs)
    {
        return current.withStateLimit(next(current, SharedLimit.STATE, nowNs)).withKeys(keys(current, nowNs))
            .withHeapLimits((int)next(current, SharedLimit.TIMERS, nowNs), next(current, SharedLimit.REPLIES, nowNs));
    }

    /** The first configuration of a cluster, with the limit of the state that fits the members heard so far. */
    Configuration withFirstLimit(final Configuration founders)
    {
        return founders.withStateLimit(byHeardVoters(founders, SharedLimit.STATE, false));
    }

    boolean isHeard(final int id)
    {
        return id == config.nodeId || peers.of(id).isIntroduced;
    }

    /** Returns 0 if this node has heard all voters since its start. */
    private int unheardVoter(final Configuration current)
    {
        for (final int id : current.voters())
        {
            if (!isHeard(id))
            {
                return id;
            }
        }
        return 0;
    }

    private long next(final Configuration current, final SharedLimit limit, final long nowNs)
    {
        final boolean mustFall = limit.isSetIn(current) && exceedsAllThatRun(current, limit, nowNs);
        return mustFall || 0 == unheardVoter(current) ? byHeardVoters(current, limit, mustFall) : limit.of(current);
    }

    private boolean exceedsAllThatRun(final Configuration current, final SharedLimit limit, final long nowNs)
    {
        boolean isAnyRunning = false;
        for (final int id : current.voters())
        {
            if (!isDown(id, nowNs))
            {
                if (!isHeard(id) || SharedLimit.isEnough(capacityOf(id, limit), limit.of(current)))
                {
                    return false;
                }
                isAnyRunning = true;
            }
        }
        return isAnyRunning;
    }

    private boolean isDown(final int id, final long nowNs)
    {
        if (id == config.nodeId || nowNs - leadsSinceNs <= ABSENCE_NS)
        {
            return false;
        }
        final Peer peer = peers.of(id);
        return !peer.isHeard || !peers.isPresent(peer, nowNs) && nowNs - peer.heardNs > ABSENCE_NS;
    }

    private long byHeardVoters(final Configuration current, final SharedLimit limit, final boolean mustFall)
    {
        long least = Long.MAX_VALUE;
        long most = 0;
        for (final int id : current.voters())
        {
            if (isHeard(id))
            {
                least = Math.min(least, capacityOf(id, limit));
                most = Math.max(most, capacityOf(id, limit));
            }
        }
        return follow(limit.of(current), least, mustFall ? least : most);
    }

    private static long follow(final long inForce, final long least, final long most)
    {
        return least > inForce || most < inForce ? least : inForce;
    }

    long capacityOf(final int id, final SharedLimit limit)
    {
        return id == config.nodeId ? limit.capacityOf(config) : limit.capacityOf(peers.of(id));
    }

    LimitCause causeAt(final int id, final SharedLimit limit)
    {
        return limit.causeIn(id == config.nodeId ? config.limitCauses : peers.of(id).limitCauses);
    }

    /** What keeps a limit from rising, as a code of {@link LimitCause}; 0 if there is no such limit. */
    long causeOf(final SharedLimit limit)
    {
        final Configuration current = membership.current();
        int smallestId = 0;
        for (final int id : current.voters())
        {
            if (isHeard(id) && (0 == smallestId || capacityOf(id, limit) < capacityOf(smallestId, limit)))
            {
                smallestId = id;
            }
        }
        if (0 == smallestId || !limit.isSetIn(current))
        {
            return 0;
        }
        return capacityOf(smallestId, limit) > limit.of(current) && 0 != unheardVoter(current) ?
            LimitCause.ABSENCE.at(unheardVoter(current)) : causeAt(smallestId, limit).at(smallestId);
    }

    /** A limit in force that a member has no room for; null if there is none. */
    SharedLimit exceededAt(final int id)
    {
        final Configuration current = membership.current();
        for (int i = 0; isHeard(id) && i < SharedLimit.ALL.size(); i++)
        {
            final SharedLimit limit = SharedLimit.ALL.get(i);
            if (limit.isSetIn(current) && !SharedLimit.isEnough(capacityOf(id, limit), limit.of(current)))
            {
                return limit;
            }
        }
        return null;
    }

    /**
     * The first terms wait for all members, as a new state machine version does. A key would otherwise keep the
     * refusal of a command that needs the version of the same upgrade.
     */
    private KeyTerms keys(final Configuration current, final long nowNs)
    {
        final KeyTerms inForce = current.keys();
        if (!inForce.areSet() && 0 != unheardVoter(current))
        {
            return inForce;
        }
        final boolean mustWait = !inForce.areSet() && Arrays.stream(current.members())
            .anyMatch(id -> id != config.nodeId && !peers.isAsIntroduced(peers.of(id), nowNs));
        final long limit = next(current, SharedLimit.KEYS, nowNs);
        final long retentionNs = 0 == unheardVoter(current) ? retentionNs(current) : inForce.retentionNs();
        final boolean isSame = limit == inForce.limit() && retentionNs == inForce.retentionNs();
        final KeyTerms next = isSame ? inForce : new KeyTerms(limit, retentionNs);
        return mustWait || !next.areSet() ? inForce : next;
    }

    private long retentionNs(final Configuration current)
    {
        long least = Long.MAX_VALUE;
        long most = 0;
        for (final int id : current.voters())
        {
            final long wantedNs = id == config.nodeId ? config.keys.retentionNs() : peers.of(id).keyRetentionNs;
            least = Math.min(least, wantedNs);
            most = Math.max(most, wantedNs);
        }
        return follow(current.keys().retentionNs(), least, most);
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
