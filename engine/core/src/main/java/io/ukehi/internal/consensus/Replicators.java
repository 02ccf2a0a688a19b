package io.ukehi.internal.consensus;

import java.util.Arrays;
import java.util.List;
import java.util.function.ToLongFunction;
import org.agrona.collections.Int2ObjectHashMap;

/** The leader's {@link Replicator} for each peer, and the rounds of heartbeats that it sends to all of them. */
final class Replicators
{
    /** Followers hear of a commit after this part of a heartbeat interval at the latest. */
    private static final int COMMIT_DELAY_DIVISOR = 16;
    /** Rounds whose sending times are remembered. A power of two; many more than fit into a lease. */
    private static final int REMEMBERED = 64;

    private final RaftState state;
    /** One for each peer, in the order of the membership's positions. */
    private Replicator[] replicators = {};
    private long[] values = {};
    /**
     * The replicators of all members that were peers in this term. One that is added again continues with its numbers,
     * because earlier answers may still be in flight, and the follower would take new numbers for repetitions.
     */
    private final Int2ObjectHashMap<Replicator> ofThisTerm = new Int2ObjectHashMap<>();
    private final long[] sentNs = new long[REMEMBERED];
    /** Number of the last round of heartbeats in this term. */
    long heartbeatRound;
    private long heartbeatDueNs;
    /** Whether the followers still have to hear of the last commit, and when, unless another one follows before. */
    private boolean isCommitUntold;
    private long commitDueNs;

    Replicators(final RaftState state)
    {
        this.state = state;
    }

    /** A term of leadership begins. Nothing is known about the peers yet. */
    void begin()
    {
        heartbeatRound = 0;
        heartbeatDueNs = state.nowNs();
        isCommitUntold = false;
        replicators = new Replicator[0];
        ofThisTerm.clear();
        onMembers();
    }

    /** The members have changed. Keeps the state of those that stay, and begins with new ones. */
    void onMembers()
    {
        final List<Replicator> before = Arrays.asList(replicators);
        final Replicator[] after = new Replicator[state.membership.peerCount()];
        for (int i = 0; i < after.length; i++)
        {
            final int id = state.membership.peer(i);
            after[i] = ofThisTerm.get(id);
            if (null == after[i])
            {
                after[i] = new Replicator(state, id);
                ofThisTerm.put(id, after[i]);
            }
            else if (!before.contains(after[i]))
            {
                after[i].resume();
            }
        }
        before.stream().filter(replicator -> state.membership.positionOf(replicator.peerId) < 0)
            .forEach(removed -> removed.snapshot.stop());
        replicators = after;
        values = new long[after.length];
    }

    /** Sends entries and snapshots within the windows, and commits for which subscribers wait. Returns work done. */
    int doWork()
    {
        int workCount = 0;
        for (final Replicator replicator : replicators)
        {
            workCount += replicator.doWork();
            if (replicator.awaitsCommit())
            {
                replicator.sendHeartbeat(heartbeatRound, false);
                workCount++;
            }
        }
        return workCount;
    }

    /** Sends the heartbeats that are due. */
    void doTimers(final boolean mayRest)
    {
        if (state.nowNs() - heartbeatDueNs >= 0)
        {
            sendRound(mayRest, true);
        }
        else if (isCommitUntold && state.nowNs() - commitDueNs >= 0)
        {
            isCommitUntold = false;
            tellCommitIndex(mayRest);
        }
    }

    /**
     * Sends a round of heartbeats; returns its number.
     *
     * @param mayRest whether the next round may come later, if every member answers and has the whole log.
     */
    long sendHeartbeats(final boolean mayRest)
    {
        return sendRound(mayRest, false);
    }

    private long sendRound(final boolean mayRest, final boolean isPeriodic)
    {
        boolean isAtRest = mayRest;
        for (final Replicator replicator : replicators)
        {
            isAtRest &= replicator.isAtRest(heartbeatRound);
        }
        heartbeatDueNs = state.nowNs() + (isAtRest ? state.config.restIntervalNs() : state.config.heartbeatIntervalNs);
        heartbeatRound++;
        isCommitUntold = false;
        sentNs[(int)heartbeatRound & REMEMBERED - 1] = state.nowNs();
        repeatHeartbeats(isPeriodic);
        return heartbeatRound;
    }

    private void repeatHeartbeats(final boolean isPeriodic)
    {
        for (final Replicator replicator : replicators)
        {
            replicator.sendHeartbeat(heartbeatRound, isPeriodic);
        }
    }

    /** Repeats the last round if it is recent, because many commits may happen within one heartbeat interval. */
    void tellCommitIndex(final boolean mayRest)
    {
        if (heartbeatDueNs - state.nowNs() < state.config.heartbeatIntervalNs * 3 / 4)
        {
            sendHeartbeats(mayRest);
        }
        else
        {
            repeatHeartbeats(false);
        }
    }

    /**
     * The next entry tells the commit index. If none follows soon, a heartbeat does. One at once would make the members
     * compete with the reply and the next command, so only a peer with subscribers gets that.
     */
    void tellCommitIndexSoon()
    {
        isCommitUntold = replicators.length > 0;
        commitDueNs = state.nowNs() + state.config.heartbeatIntervalNs / COMMIT_DELAY_DIVISOR;
    }

    /** The highest value that a majority has reached, with this node's own. */
    long reached(final ToLongFunction<Replicator> value, final long own)
    {
        for (int i = 0; i < replicators.length; i++)
        {
            values[i] = value.applyAsLong(replicators[i]);
        }
        return state.membership.reached(values, own);
    }

    /** Highest round of heartbeats that a majority, this node included, has confirmed in this term; 0 for none. */
    long answeredRound()
    {
        return Math.max(0, reached(replicator -> replicator.confirmedRound, heartbeatRound));
    }

    /** Time since the {@link #answeredRound()} was sent; {@link Long#MAX_VALUE} if that is unknown. */
    long answeredAgeNs()
    {
        final long round = answeredRound();
        final boolean isRemembered = round > 0 && round > heartbeatRound - REMEMBERED;
        return isRemembered ? state.ageNs(sentNs[(int)round & REMEMBERED - 1]) : Long.MAX_VALUE;
    }

    /** As {@link Raft#readiestFollower}. */
    Readiness readiest(final long lengthNs)
    {
        Readiness best = null;
        for (int i = 0; i < replicators.length; i++)
        {
            final Readiness readiness = replicators[i].readiness;
            if (state.membership.isVoter(i) && replicators[i].isAnswering() && readiness.pace > 0 &&
                (null == best || readiness.reachWithin(lengthNs) > best.reachWithin(lengthNs)))
            {
                best = readiness;
            }
        }
        return best;
    }

    /** The replicator of a peer; null if the id is no peer's. */
    Replicator of(final int peerId)
    {
        final int position = state.membership.positionOf(peerId);
        return position < 0 ? null : replicators[position];
    }

    /** Number of the voters that are not in doubt, and so could elect a leader if this one is lost. */
    int vouchingCount(final int[] voters)
    {
        int count = 0;
        for (final int id : voters)
        {
            final Replicator replicator = of(id);
            count += id == state.nodeId || (null != replicator && replicator.isVouching) ? 1 : 0;
        }
        return count;
    }

    /** When the leader next has something to send that does not depend on others. */
    long dueNs()
    {
        return isCommitUntold && commitDueNs - heartbeatDueNs < 0 ? commitDueNs : heartbeatDueNs;
    }

    /** Gives up the snapshots that are being sent, because leadership has ended. */
    void stopSnapshots()
    {
        for (final Replicator replicator : replicators)
        {
            replicator.snapshot.stop();
        }
    }

    /** Progress of the slowest snapshot being sent, in percent; -1 if none is sent. */
    int snapshotSentPercent()
    {
        int least = -1;
        for (final Replicator replicator : replicators)
        {
            final SnapshotSender sender = replicator.snapshot;
            if (sender.chunkCount() > 0)
            {
                final int percent = (int)(100L * sender.wantedChunk / sender.chunkCount());
                least = least < 0 ? percent : Math.min(least, percent);
            }
        }
        return least;
    }

    /** As {@link SnapshotControl#neededFrom}. */
    long neededFrom(final long least, final long leastIfAnswering)
    {
        long needed = state.log.lastIndex() + 1;
        for (final Replicator replicator : replicators)
        {
            final long snapshotIndex = replicator.snapshot.index();
            final long limit = state.isPresent(state.peers.of(replicator.peerId)) ? leastIfAnswering : least;
            needed = Math.min(needed, Math.max(replicator.matchIndex() + 1, limit));
            needed = snapshotIndex > 0 ? Math.min(needed, snapshotIndex) : needed;
        }
        return needed;
    }

    /** As {@link SnapshotControl#isAwaited}. */
    boolean isSnapshotAwaited()
    {
        for (final Replicator replicator : replicators)
        {
            if (replicator.awaitsSnapshot())
            {
                return true;
            }
        }
        return false;
    }

    /** As {@link SnapshotControl#neededAfterSnapshotsFrom}. */
    long neededAfterSnapshotsFrom()
    {
        long needed = Long.MAX_VALUE;
        for (final Replicator replicator : replicators)
        {
            needed = Math.min(needed, replicator.catchingUpFrom());
        }
        return needed;
    }
}
