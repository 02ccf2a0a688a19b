package io.ukehi.internal.consensus;

import io.ukehi.fencing.FencingToken;
import io.ukehi.fencing.FencingTokenState;
import io.ukehi.internal.assertion.CoverageMark;
import io.ukehi.internal.assertion.Invariant;
import io.ukehi.internal.raft.EntryType;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Writes the leader's entries, each with a fencing token and the cluster's time. */
final class Appender
{
    private final RaftState state;
    private final FencingTokenState tokens;
    private final Handover handover;
    private final UnsafeBuffer nothing = new UnsafeBuffer(new byte[0]);
    /** Whether the first entry of the term is not in the log yet. */
    boolean isNoOpDue;
    /** The last check that this node has appended. */
    long checkIndex;
    /** Token of an entry for which the log had no room. The next entry gets it. */
    private long unusedToken = FencingToken.NONE;

    Appender(final RaftState state, final FencingTokenState tokens, final Handover handover)
    {
        this.state = state;
        this.tokens = tokens;
        this.handover = handover;
    }

    /** A term of leadership begins. */
    void begin()
    {
        tokens.beginTerm(state.term());
        unusedToken = FencingToken.NONE;
        isNoOpDue = true;
    }

    /** Receives the result of an attempt to append the first entry of the term. */
    void onFirstEntry(final long result)
    {
        isNoOpDue = result < 0;
        if (isNoOpDue)
        {
            CoverageMark.NO_OP_DELAYED.hit();
        }
    }

    /** Whether commands have to wait for a moment although this node leads. */
    boolean isHoldingBack()
    {
        return isNoOpDue || handover.isInFlight();
    }

    /** A leader's first entry, which commits those of the terms before it. */
    long appendNothing()
    {
        return append(EntryType.NO_OP, nothing, 0, 0);
    }

    long append(final int type, final DirectBuffer payload, final int offset, final int length)
    {
        Invariant.check(state.isLeader(), "only a leader appends", state.term());
        // So the target of a transfer stays a member until the transfer has ended.
        Invariant.check(EntryType.CONFIGURATION != type || !handover.isInFlight(),
            "members stay while leadership is handed over", state.term());
        final long token = FencingToken.NONE == unusedToken ? tokens.issue() : unusedToken;
        Invariant.check(FencingTokenState.EXHAUSTED != token, "a token is left", state.term());
        final long timeNs = state.clusterClock.stamp(
            state.term(), state.epochNs() + state.wallCorrectionNs, state.log.lastClusterTimeNs());
        final long index = state.log.append(type, state.term(), token, timeNs, payload, offset, length);
        unusedToken = index < 0 ? token : FencingToken.NONE;
        state.disk.onAppend(index, state.nowNs());
        if (index > 0)
        {
            state.findings.onEntry(type, index, payload, offset, length);
            checkIndex = EntryType.CHECK == type ? index : checkIndex;
        }
        return index;
    }

    /** Cluster time of the next entry in this cycle. */
    long timeNs()
    {
        return state.clusterClock.nextNs(state.epochNs() + state.wallCorrectionNs, state.log.lastClusterTimeNs());
    }
}
