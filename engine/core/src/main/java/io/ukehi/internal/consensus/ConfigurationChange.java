package io.ukehi.internal.consensus;

import io.ukehi.internal.assertion.CoverageMark;
import io.ukehi.internal.legacy.LogRules;
import io.ukehi.internal.protocol.EntryType;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.Refusal;
import java.util.Arrays;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Changes the members at the leader (thesis 4.3). It accepts one change at a time, and none before an entry of the
 * leader's term is committed. Otherwise two leaders could change the same configuration into two without a common
 * majority. It completes every joint configuration that is committed, also one of an earlier leader. The leader steps
 * down when it is no longer a voter.
 */
final class ConfigurationChange
{
    private final RaftState state;
    private final Replicators replicators;
    private final Appender appender;
    /** Whether a node has introduced itself since the last check. */
    private boolean isNews;
    /** Index of the configuration that was last searched for members without a log id. */
    private long namedIndex;
    private long begunIndex;

    ConfigurationChange(final RaftState state, final Replicators replicators, final Appender appender)
    {
        this.state = state;
        this.replicators = replicators;
        this.appender = appender;
    }

    /** A term of leadership begins. */
    void begin()
    {
        begunIndex = 0;
        isNews = true;
        state.clusterLimits.onLeading(state.nowNs());
    }

    /** Appends the first entry of a cluster, which gives it its identity. */
    long appendFirst()
    {
        final Configuration current = state.membership.current();
        return 0 == state.config.newIdentity ? appender.appendNothing() :
            append(agreed(state.clusterLimits.withFirstLimit(named(current)).withIdentity(state.config.newIdentity)
                .withRulesVersion(state.clusterLimits.firstRulesVersion(current))));
    }

    /** Returns the index of the entry that begins the change, or of the one in force, or why there is none. */
    long propose(final Configuration wanted)
    {
        final Configuration current = state.membership.current();
        final Configuration target = wanted.withLogIdsOfLearners(current).withClusterOf(current);
        if (target.isJoint() || 0 == target.voters().length)
        {
            throw new IllegalArgumentException("a change leads to one set of voters: " + target);
        }
        if (!state.isSettled() || current.isJoint())
        {
            return Refusal.CHANGE_IN_PROGRESS.code;
        }
        if (appender.isHoldingBack() || isUpgradeDue())
        {
            return Refusal.BACK_PRESSURED.code;
        }
        if (target.equals(current))
        {
            return state.membership.index();
        }
        final boolean isSameQuorum = Arrays.equals(target.voters(), current.voters());
        return append(isSameQuorum ? target : current.joinedWith(target));
    }

    /** Whether the leader may append a configuration now. */
    boolean isReady()
    {
        return state.isSettled() && !state.membership.current().isJoint() && !appender.isHoldingBack() &&
            !isUpgradeDue();
    }

    /**
     * Whether the log has the rules of an earlier release. All that a leader is asked to append waits for the present
     * ones. No member has to agree, because only members of this release take part.
     */
    private boolean isUpgradeDue()
    {
        final Configuration current = state.membership.current();
        return LogRules.PRESENT != current.protocol() && (0 != current.identity() || 0 != state.config.newIdentity);
    }

    /**
     * Whether the leader is about to raise the protocol or the state machine version. Commands wait for that entry.
     * Otherwise the first ones after a restart of all members would run under rules that no program needs any more.
     */
    boolean isRaiseDue()
    {
        final Configuration current = state.membership.current();
        return isUpgradeDue() || isNews && state.config.rulesVersion > current.rulesVersion() &&
            state.clusterLimits.rulesVersion(current, state.nowNs()) > current.rulesVersion();
    }

    /** Appends a configuration, which is in force at once. Returns its index, or a {@link Refusal}. */
    long append(final Configuration configuration)
    {
        final byte[] payload = configuration.toBytes();
        final long index = appender.append(EntryType.CONFIGURATION, new UnsafeBuffer(payload), 0, payload.length);
        if (index > 0)
        {
            begunIndex = index;
            state.membership.onAppended(index, configuration);
            replicators.onMembers();
            state.announceMembers();
        }
        return index;
    }

    /** A node has introduced itself. */
    void onIntroduction()
    {
        isNews = true;
    }

    /**
     * Completes a committed joint configuration, and writes new information about members into the log. Returns work
     * done.
     */
    int doWork()
    {
        final Configuration current = state.membership.current();
        if (!state.isSettled() || appender.isHoldingBack())
        {
            return 0;
        }
        return current.isJoint() ? leave(current) : enter(current);
    }

    /** Writes information into the log that was unknown before. Quorums do not change. */
    private int enter(final Configuration current)
    {
        if (namedIndex == state.membership.index() && !isNews && !isUpgradeDue())
        {
            return 0;
        }
        isNews = false;
        namedIndex = state.membership.index();
        Configuration entered = named(current);
        if (0 == current.identity() && 0 != state.config.newIdentity)
        {
            CoverageMark.IDENTITY_GIVEN_LATER.hit();
            entered = entered.withIdentity(state.config.newIdentity);
        }
        if (0 != entered.identity())
        {
            entered = agreed(entered);
        }
        return !entered.equals(current) && append(entered) > 0 ? 1 : 0;
    }

    /**
     * The configuration with the log ids that members have sent. From then on the cluster recognizes a member that has
     * lost its log and returns with another one. Information from before the present configuration does not count,
     * also if it arrives late, because the member may have been removed and added again on another machine.
     */
    private Configuration named(final Configuration current)
    {
        Configuration named = current;
        // This is useless for a member without peers: if it loses its log, nobody remembers it.
        final boolean isOfUse = Configuration.NO_LOG != state.config.logId && state.membership.peerCount() > 0;
        for (int i = 0; isOfUse && i < current.members().length; i++)
        {
            final int id = current.members()[i];
            final Peer peer = state.peers.of(id);
            final boolean isSaidNow = peer.isSaidAsMember && state.peers.isAlone(peer, state.nowNs());
            final long logId = id == state.nodeId ? state.config.logId :
                isSaidNow ? peer.logId : Configuration.NO_LOG;
            if (Configuration.NO_LOG == current.logId(id) && Configuration.NO_LOG != logId)
            {
                named = named.withLogId(id, logId);
            }
        }
        return named;
    }

    private Configuration agreed(final Configuration of)
    {
        final int rulesVersion = state.clusterLimits.rulesVersion(of, state.nowNs());
        if (rulesVersion != of.rulesVersion())
        {
            CoverageMark.RULES_RAISED.hit();
        }
        return state.clusterLimits.withLimits(
            of.withProtocol(LogRules.PRESENT).withRulesVersion(rulesVersion), state.nowNs());
    }

    private int leave(final Configuration current)
    {
        final boolean isOwn = begunIndex == state.membership.index();
        if (append(current.settled()) < 0)
        {
            return 0;
        }
        if (!isOwn)
        {
            CoverageMark.JOINT_LEFT_BY_A_LATER_LEADER.hit();
        }
        return 1;
    }

    /** Whether this leader is no longer a voter, and that is committed. */
    boolean isRemoved()
    {
        return !state.membership.isSelfVoter() && state.isSettled();
    }
}
