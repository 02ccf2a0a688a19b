package io.ukehi.internal.consensus;

import io.ukehi.internal.assertion.CoverageMark;
import io.ukehi.internal.raft.HardStateStore;
import io.ukehi.internal.raft.Message;
import io.ukehi.internal.raft.RaftListener;
import io.ukehi.internal.raft.VoteKind;
import io.ukehi.raft.Role;
import java.util.SplittableRandom;

/**
 * Elections: the election timer, candidates and voters (Raft section 5.2 and 5.4.1), PreVote (thesis 9.6) and leader
 * stickiness (thesis 4.2.3).
 * <p>
 * The timeout is chosen at random each time the timer is reset, and passes while the node listens
 * ({@link ListeningClock}). A node whose timer runs out first asks whether it would be elected. Only if a majority
 * agrees does it increment the term and stand. A voter refuses while it hears a leader. Otherwise it decides by term
 * and log alone. The candidate need not be a member in its configuration, which may be an old one. A node in doubt
 * neither votes nor stands.
 */
final class Election
{
    private final RaftState state;
    private final LeaderRole leaderRole;
    private final Eligibility eligibility;
    private final VoteTally tally;
    private final SplittableRandom random;
    private VoteKind asking = VoteKind.PRE_VOTE;
    /** End of the timeout by {@link ListeningClock}, which also measures when the leader was heard. */
    private long deadlineNs;
    private long askAgainNs;
    private long leaderHeardNs;
    private boolean leaderHeard;
    private boolean isHeardThisCycle;
    /** Start of this node's promise not to vote, if leases are on. A new leader or term does not end it. */
    private long promiseNs;
    private boolean renewing;
    long electionCount;

    Election(final RaftState state, final LeaderRole leaderRole, final Eligibility eligibility)
    {
        this.state = state;
        this.leaderRole = leaderRole;
        this.eligibility = eligibility;
        this.tally = new VoteTally(state.membership);
        this.random = new SplittableRandom(state.config.randomSeed);
    }

    void start()
    {
        resetTimer();
        // Before its restart this node may have answered a leader whose lease still runs.
        promiseNs = state.nowNs();
        // The promise binds its own vote too: that leader may have been making this node the only voter.
        if (state.membership.isAlone() && !isPromised())
        {
            deadlineNs = state.listening.timeNs();
        }
    }

    /**
     * Whether this node was the leader and stands only to get a new term. Commands then wait instead of being refused.
     */
    boolean isRenewing()
    {
        return renewing && Role.CANDIDATE == state.role();
    }

    /** Earliest real time at which the timer runs out, or the next request is due. */
    long dueNs()
    {
        final long timeoutNs = state.nowNs() + deadlineNs - state.listening.timeNs();
        return Role.FOLLOWER == state.role() || timeoutNs - askAgainNs < 0 ? timeoutNs : askAgainNs;
    }

    int doTimers()
    {
        if (state.listening.timeNs() - deadlineNs >= 0)
        {
            if (!mayStand())
            {
                // A learner or a removed member only waits for a message of the leader.
                return waitForALeader();
            }
            renewing = false;
            if (!eligibility.mayStand())
            {
                CoverageMark.DOUBTFUL_NODE_WAITS.hit();
                waitForALeader();
            }
            else
            {
                ask();
            }
            return 1;
        }
        if (Role.FOLLOWER != state.role() && state.nowNs() - askAgainNs >= 0)
        {
            sendRequests();
            return 1;
        }
        return 0;
    }

    /**
     * Restarts the timeout for a leader's message of the last cycle. The process may have been paused after that cycle
     * read its clock, so the message may have come later. A lease relies on voters that wait for a whole timeout after
     * it.
     */
    void onCycle()
    {
        if (isHeardThisCycle)
        {
            isHeardThisCycle = false;
            promiseNs = state.nowNs();
            leaderHeardNs = state.listening.timeNs();
            resetTimer();
        }
    }

    /** Whether this node may ask for votes at all. */
    private boolean mayStand()
    {
        return state.membership.maySelfStand(state.commitIndex());
    }

    /** Any message of the current leader shows that it is alive. */
    void onLeaderContact()
    {
        leaderHeard = true;
        leaderHeardNs = state.listening.timeNs();
        isHeardThisCycle = state.config.isReadLease;
        resetTimer();
    }

    /** Follows the leader of a term, which may still be unknown. */
    void follow(final long term, final int leaderId)
    {
        if (term > state.term())
        {
            state.moveToTerm(term, HardStateStore.NO_VOTE);
        }
        becomeFollower(leaderId);
    }

    private void becomeFollower(final int leaderId)
    {
        renewing = false;
        if (Role.FOLLOWER != state.role() || leaderId != state.leaderId())
        {
            resetTimer();
        }
        leaderHeard = leaderHeard && RaftListener.NO_LEADER != leaderId;
        endLeadership();
        state.become(Role.FOLLOWER, leaderId);
    }

    /** A cluster can begin, and this node should begin it. The other members wait for it for a moment. */
    void standSoon()
    {
        if (Role.FOLLOWER == state.role() && !state.hasLeader())
        {
            deadlineNs = state.listening.timeNs();
        }
    }

    /** The leader is silent, and this node may not stand, so it follows no leader. Returns work done. */
    private int waitForALeader()
    {
        resetTimer();
        if (Role.FOLLOWER == state.role() && !state.hasLeader())
        {
            return 0;
        }
        becomeFollower(RaftListener.NO_LEADER);
        return 1;
    }

    private void endLeadership()
    {
        if (state.isLeader())
        {
            leaderRole.end();
        }
    }

    private void ask()
    {
        asking = VoteKind.PRE_VOTE;
        tally.begin();
        resetTimer();
        leaderHeard = false;
        state.become(Role.PRE_CANDIDATE, RaftListener.NO_LEADER);
        proceed();
    }

    /**
     * Moves to a new term and stands in it at once, after a transfer of leadership, or when a leader's tokens have run
     * out.
     */
    void standNow(final boolean isRenewal)
    {
        stand(VoteKind.VOTE_FORCED);
        renewing = isRenewal && Role.CANDIDATE == state.role();
    }

    /** The leader hands over to this node (thesis 3.10). */
    void onTimeoutNow()
    {
        if (mayStand() && eligibility.mayStand())
        {
            CoverageMark.TIMEOUT_NOW_OBEYED.hit();
            standNow(false);
        }
    }

    private void stand(final VoteKind kind)
    {
        asking = kind;
        electionCount++;
        leaderHeard = false;
        state.moveToTerm(state.term() + 1, state.nodeId);
        tally.begin();
        resetTimer();
        endLeadership();
        state.become(Role.CANDIDATE, RaftListener.NO_LEADER);
        proceed();
    }

    private void proceed()
    {
        if (!tally.isWon())
        {
            sendRequests();
        }
        else if (VoteKind.PRE_VOTE == asking)
        {
            stand(VoteKind.VOTE);
        }
        else
        {
            leaderRole.begin();
        }
    }

    /** Asks the voters that have not agreed yet, because a request or an answer may have been lost. */
    private void sendRequests()
    {
        askAgainNs = state.nowNs() + state.config.heartbeatIntervalNs;
        for (int i = 0; i < state.membership.peerCount(); i++)
        {
            if (state.membership.isVoter(i) && !tally.hasVoted(i))
            {
                final Message request = state.message(Message.Type.VOTE_REQUEST, state.membership.peer(i));
                request.voteKind = asking;
                request.term = VoteKind.PRE_VOTE == asking ? state.term() + 1 : state.term();
                request.lastIndex = state.log.lastIndex();
                request.lastTerm = state.log.lastTerm();
                state.sender.send(request);
            }
        }
    }

    void onVoteRequest(final Message request)
    {
        final int fromId = request.peerId;
        final VoteKind kind = request.voteKind;
        final long term = request.term;
        final boolean isElectable = isUpToDate(request) && eligibility.mayVoteFor(request.lastTerm, request.lastIndex);
        if (VoteKind.PRE_VOTE == kind)
        {
            final boolean isRefusedForRecentLeader = term > state.term() && isElectable && hasRecentLeader();
            if (isRefusedForRecentLeader)
            {
                CoverageMark.PRE_VOTE_REFUSED_FOR_RECENT_LEADER.hit();
            }
            reply(request, term > state.term() && isElectable && !isRefusedForRecentLeader);
            return;
        }
        if (term > state.term())
        {
            if (VoteKind.VOTE == kind && (hasRecentLeader() || isPromised()))
            {
                // Not even the term moves: a node that was away must not depose a leader that a majority hears.
                CoverageMark.VOTE_IGNORED_FOR_RECENT_LEADER.hit();
                return;
            }
            state.moveToTerm(term, isElectable ? fromId : HardStateStore.NO_VOTE);
            becomeFollower(RaftListener.NO_LEADER);
        }
        else if (term == state.term() && fromId == state.votedFor())
        {
            CoverageMark.VOTE_GIVEN_AGAIN.hit();
        }
        final boolean isHeldBack = HardStateStore.NO_VOTE == state.votedFor() && VoteKind.VOTE == kind && isPromised();
        if (isHeldBack)
        {
            CoverageMark.VOTE_HELD_BACK_BY_LEASE.hit();
        }
        final boolean granted = term == state.term() && isElectable && !isHeldBack &&
            (HardStateStore.NO_VOTE == state.votedFor() || fromId == state.votedFor());
        if (granted)
        {
            state.vote(fromId);
            if (Role.FOLLOWER != state.role())
            {
                // This node has only asked for pre-votes, which bind nobody. Candidates and leaders have voted for
                // themselves.
                becomeFollower(RaftListener.NO_LEADER);
            }
            resetTimer();
        }
        reply(request, granted);
    }

    private void reply(final Message request, final boolean isGranted)
    {
        final Message reply = state.message(Message.Type.VOTE_REPLY, request.peerId);
        reply.voteKind = request.voteKind;
        reply.requestTerm = request.term;
        reply.isGranted = isGranted;
        state.sender.send(reply);
    }

    /** @param isGranted whether the vote is given, and by a member that may give one. */
    void onVoteReply(final Message reply, final boolean isGranted)
    {
        if (reply.term > state.term())
        {
            follow(reply.term, RaftListener.NO_LEADER);
            return;
        }
        final boolean isPreVote = VoteKind.PRE_VOTE == reply.voteKind;
        final boolean isCurrent = switch (state.role())
        {
            case PRE_CANDIDATE -> isPreVote && reply.requestTerm == state.term() + 1;
            case CANDIDATE -> !isPreVote && reply.requestTerm == state.term();
            case FOLLOWER, LEADER -> false;
        };
        if (isCurrent && isGranted)
        {
            tally.add(reply.peerId);
            if (tally.isWon())
            {
                proceed();
            }
        }
    }

    /** Section 5.4.1: the later last term wins; with equal terms the longer log. */
    private boolean isUpToDate(final Message request)
    {
        return request.lastTerm > state.log.lastTerm() ||
            (request.lastTerm == state.log.lastTerm() && request.lastIndex >= state.log.lastIndex());
    }

    /**
     * Whether this node has heard a leader, or as leader a majority, in the last shortest election timeout of
     * listening.
     */
    private boolean hasRecentLeader()
    {
        final long minNs = state.config.electionTimeoutMinNs;
        if (state.isLeader())
        {
            return leaderRole.hasQuorumWithin(minNs);
        }
        return leaderHeard && state.listening.timeNs() - leaderHeardNs < minNs;
    }

    /**
     * Whether the lease of a leader that this node has answered may still rely on it (thesis 6.4.1). Unlike leader
     * stickiness, which only gives stability, this promise survives a change of term or leader and a restart.
     * Otherwise a restarted voter could vote while the old leader's lease is still running. That includes the vote for
     * itself if it has just become the only voter.
     */
    private boolean isPromised()
    {
        return state.config.isReadLease &&
            (isHeardThisCycle || state.nowNs() - promiseNs < state.config.electionTimeoutMinNs);
    }

    private void resetTimer()
    {
        // An election takes two round trips, so far candidates need more time, and timeouts that lie further apart.
        final long minNs = state.config.electionTimeoutMinNs + 2 * state.roundTrips.ofVotersNs();
        deadlineNs = state.listening.timeNs() + minNs + random.nextLong(state.longestTimeoutNs() - minNs);
    }
}
