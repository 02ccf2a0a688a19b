package io.ukehi.internal.checks;

import io.ukehi.internal.consensus.Raft;
import io.ukehi.internal.raft.ClusterVersion;
import io.ukehi.internal.raft.Digests;
import io.ukehi.internal.raft.NewcomerCheck;
import io.ukehi.internal.raft.RaftLog;

/**
 * Lets a member vote when it has passed a check whose result the log records. The leader asks for that check, and for
 * further ones if the member's report does not come, because a member repeats none whose result it has seen.
 */
final class Newcomers implements NewcomerCheck
{
    private static final int MAX_DOUBLINGS = 5;

    long nowNs;
    private final Raft raft;
    private final RaftLog log;
    private final Reports reports;
    private final Comparison comparison;
    /** The index that the present change asks about, and the first result after it; 0 while there is none. */
    private long askedIndex;
    private long resultIndex;
    private long askAgainNs;
    private int doublings;

    Newcomers(final Raft raft, final RaftLog log, final Reports reports, final Comparison comparison)
    {
        this.raft = raft;
        this.log = log;
        this.reports = reports;
        this.comparison = comparison;
    }

    @Override
    public boolean hasPassed(final int memberId, final long index)
    {
        if (!ClusterVersion.hasChecks(raft.configuration()))
        {
            // Members of earlier releases report nothing.
            return true;
        }
        if (index != askedIndex)
        {
            askedIndex = index;
            resultIndex = 0;
            doublings = 0;
            askAgainNs = nowNs;
        }
        final Digests result = raft.findings().result();
        resultIndex = 0 == resultIndex && result.index() > index ? result.index() : resultIndex;
        final Digests reported = reports.of(memberId).digests;
        // A member that differs from a result applies nothing after it, so it reaches no later check.
        if (0 != resultIndex && reported.index() > resultIndex || isEqual(reported, result))
        {
            return true;
        }
        // No majority has one state, so no result comes. The operator ends that by copying the leader's state.
        if (comparison.isDisputed(nowNs) && isEqual(reported, reports.own.digests))
        {
            return true;
        }
        if (nowNs - askAgainNs >= 0)
        {
            reports.want(log.lastIndex() + 1);
            askAgainNs = nowNs + (raft.longestTimeoutNs() << doublings);
            doublings = Math.min(MAX_DOUBLINGS, doublings + 1);
        }
        return false;
    }

    private boolean isEqual(final Digests reported, final Digests right)
    {
        return right.index() > askedIndex && reported.index() == right.index() && !reported.differsInState(right);
    }

    @Override
    public long progressOf(final int memberId)
    {
        // A member that only keeps up with checks that have no result gets no closer to a vote.
        return Math.min(reports.of(memberId).digests.index(), raft.findings().result().index());
    }
}
