package io.ukehi.internal.consensus;

/**
 * Hands leadership to a voter of a higher priority when that one has all committed entries, is not behind ({@link
 * Readiness}), and has a healthy disk. Among equal priorities, the voter whose {@link RaftConfig#turn turn} it is comes
 * first. This class attempts a transfer only from time to time, because commands wait during a transfer, also during
 * one that fails.
 */
final class Preference
{
    /** Time between two attempts, as a multiple of the longest election timeout. */
    private static final int PAUSE = 10;

    private final RaftState state;
    private final Replicators replicators;
    private final Handover handover;
    private long nextNs;

    Preference(final RaftState state, final Replicators replicators, final Handover handover)
    {
        this.state = state;
        this.replicators = replicators;
        this.handover = handover;
    }

    /** A term of leadership begins. */
    void begin()
    {
        nextNs = state.nowNs() + state.config.electionTimeoutMaxNs;
    }

    void doTimers()
    {
        if (state.nowNs() - nextNs < 0)
        {
            return;
        }
        nextNs = state.nowNs() + state.config.electionTimeoutMaxNs;
        final Replicator preferred = preferred();
        if (null != preferred && state.isSettled() && handover.to(preferred.peerId))
        {
            nextNs = state.nowNs() + PAUSE * state.config.electionTimeoutMaxNs;
        }
    }

    /**
     * The voter with the highest priority above this node's that answers and has all committed entries; null if there
     * is none.
     */
    private Replicator preferred()
    {
        Replicator best = null;
        final int inTurn = state.membership.voterOf(state.config.turn);
        long highest = rank(state.config.priority, inTurn == state.nodeId);
        for (int i = 0; i < state.membership.peerCount(); i++)
        {
            final int id = state.membership.peer(i);
            final Replicator replicator = replicators.of(id);
            final boolean isFit = state.membership.isVoter(i) && replicator.matchIndex() >= state.commitIndex() &&
                replicator.isFit();
            final long rank = rank(state.peers.of(id).priority, inTurn == id);
            if (isFit && rank > highest)
            {
                highest = rank;
                best = replicator;
            }
        }
        return best;
    }

    private static long rank(final long priority, final boolean isInTurn)
    {
        return 2 * priority + (isInTurn ? 1 : 0);
    }
}
