package io.ukehi.internal.consensus;

import io.ukehi.internal.raft.ClusterVersion;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.KeyTerms;
import java.util.Arrays;
import java.util.function.ToLongFunction;

/**
 * Decides the limits and the state machine version that all members must share. The leader writes them into the
 * {@link Configuration}, so that they are in force from the same entry on everywhere.
 * <p>
 * <b>The maximum size of the state</b> of a group, in bytes: each member reports how much it has memory for, and the
 * lowest value counts. There is no limit until all members have a version that knows it. A limit stays while any member
 * has that much memory. A member that returns with less gets a warning, and the others continue. The limit rises when
 * all members have more, and falls when no member has that much.
 * <p>
 * <b>The number of pending timers</b>, <b>the bytes of kept replies</b> and <b>the bytes of request keys</b> have
 * limits by the same rule, which also decides the keys' retention.
 * <p>
 * <b>The state machine version</b> is the highest one that all members know, unless an operator holds it
 * ({@link RulesControl}). It never falls, because the state may depend on it.
 * <p>
 * <b>In a new cluster</b> the first entry already has a limit of the state, from the members that the leader has heard
 * by then. The limits of timers, replies and keys wait until it has heard every member.
 */
final class ClusterLimits
{
    private final RaftConfig config;
    private final Membership membership;
    private final Peers peers;
    private final ClusterVersion releases;
    private boolean isLengthNews = true;
    /** Index of the configuration for which the maximum command length was computed. */
    private long lengthIndex;
    private int agreedCommandLength;

    ClusterLimits(
        final RaftConfig config, final Membership membership, final Peers peers, final ClusterVersion releases)
    {
        this.config = config;
        this.membership = membership;
        this.peers = peers;
        this.releases = releases;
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

    /** The configuration with the limits that the leader writes. */
    Configuration withLimits(final Configuration current, final long nowNs)
    {
        final Configuration limited = current.withStateLimit(
            limit(current, current.stateLimit(), config.stateCapacity, peer -> peer.stateCapacity));
        if (!releases.allKnowHeapLimits())
        {
            return limited;
        }
        return limited.withKeys(keys(current, nowNs)).withHeapLimits(
            (int)limit(current, current.timerLimit(), config.timerCapacity, peer -> peer.timerCapacity),
            limit(current, current.replyLimit(), config.replyCapacity, peer -> peer.replyCapacity));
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
        final KeyTerms next = new KeyTerms(
            limit(current, inForce.limit(), config.keys.limit(), peer -> peer.keyCapacity),
            limit(current, inForce.retentionNs(), config.keys.retentionNs(), peer -> peer.keyRetentionNs));
        return mustWait || !next.areSet() ? inForce : next;
    }

    private long limit(
        final Configuration current, final long inForce, final long ownCapacity, final ToLongFunction<Peer> capacity)
    {
        long least = ownCapacity;
        long most = ownCapacity;
        for (final int id : current.members())
        {
            final Peer peer = peers.of(id);
            if (id != config.nodeId && peer.isIntroduced)
            {
                least = Math.min(least, capacity.applyAsLong(peer));
                most = Math.max(most, capacity.applyAsLong(peer));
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
