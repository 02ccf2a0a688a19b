package io.ukehi.internal.checks;

import io.ukehi.internal.consensus.Raft;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.Digests;
import io.ukehi.internal.raft.Digests.Part;
import io.ukehi.internal.raft.Failure;
import io.ukehi.internal.raft.Findings;

/**
 * Finds what a majority of the voters has reported, of both sets during a change. The leader's report counts as one.
 * <p>
 * The log must never record two things that no build can both do. So a report counts only if its sender has followed
 * all recorded failures, and a failure is never recorded for an entry that a recorded check has covered.
 */
final class Tally
{
    /** In what a report must agree with another one. */
    private enum Question
    {
        FAILURE, APPLIED, STATE, STATE_AND_REPLIES
    }

    private final Raft raft;
    private final Findings findings;
    private final Reports reports;
    private final Digests result = new Digests();

    Tally(final Raft raft, final Reports reports)
    {
        this.raft = raft;
        this.findings = raft.checks().findings();
        this.reports = reports;
    }

    /** The failure at which a majority waits, and which the log does not record yet; null if there is none. */
    Failure failure()
    {
        final Report report = ofMajority(Question.FAILURE, 0);
        return null == report ? null : report.failure;
    }

    /** The digests of a majority that agrees in state and replies; null if there is none. */
    Digests fullResult(final long checkIndex)
    {
        final Report report = ofMajority(Question.STATE_AND_REPLIES, checkIndex);
        return null == report ? null : report.digests;
    }

    /**
     * The state of a majority without its replies. If too few members have a digest, the result is blank, and records
     * only that a majority has applied the entries. Null if there is neither.
     */
    Digests partialResult(final long checkIndex)
    {
        final Report report = ofMajority(Question.STATE, checkIndex);
        if (null != report)
        {
            return result.copy(report.digests).set(Part.REPLIES, 0).set(Part.KEPT, 0);
        }
        return null == ofMajority(Question.APPLIED, checkIndex) || haveOtherStates(checkIndex) ?
            null : result.reset(checkIndex);
    }

    private boolean haveOtherStates(final long checkIndex)
    {
        Digests known = result.reset(checkIndex);
        for (final int id : raft.configuration().members())
        {
            final Digests digests = reports.of(id).digests;
            if (raft.configuration().isVoter(id) && digests.index() == checkIndex && !digests.isBlank())
            {
                if (digests.differsInState(known))
                {
                    return true;
                }
                known = digests;
            }
        }
        return false;
    }

    private Report ofMajority(final Question question, final long checkIndex)
    {
        final Configuration members = raft.configuration();
        for (final int id : members.voters())
        {
            final Report report = reports.of(id);
            if (answers(report, question, checkIndex) && isMajority(members.voters(), report, question) &&
                (!members.isJoint() || isMajority(members.oldVoters(), report, question)))
            {
                return report;
            }
        }
        return null;
    }

    private boolean isMajority(final int[] voters, final Report report, final Question question)
    {
        int count = 0;
        for (final int id : voters)
        {
            final Report other = reports.of(id);
            count += answers(other, question, report.digests.index()) && agrees(other, report, question) ? 1 : 0;
        }
        return count > voters.length / 2;
    }

    private boolean answers(final Report report, final Question question, final long checkIndex)
    {
        if (report.commitIndex < findings.failuresEnd())
        {
            return false;
        }
        // A leader that has been replaced gets reports too. They are about a log with entries that it does not have.
        if (report.term > raft.term())
        {
            return false;
        }
        return Question.FAILURE != question ? report.digests.index() == checkIndex :
            null != report.failure && report.failure.index() > findings.result().index() &&
            report.failure.index() <= raft.commitIndex();
    }

    /** A result must have no part that only some of its majority have reported. */
    private static boolean isOfSameKind(final Digests a, final Digests b)
    {
        return a.coversStateWith(b) || a.get(Part.MACHINE) == b.get(Part.MACHINE) && a.isBlank() == b.isBlank();
    }

    private static boolean agrees(final Report other, final Report report, final Question question)
    {
        final Digests a = other.digests;
        final Digests b = report.digests;
        final boolean isSameState = isOfSameKind(a, b) && !a.differsInState(b);
        return switch (question)
        {
            case FAILURE -> other.failure.equals(report.failure);
            case APPLIED -> true;
            case STATE -> isSameState;
            case STATE_AND_REPLIES ->
                isSameState && a.get(Part.REPLIES) == b.get(Part.REPLIES) && a.get(Part.KEPT) == b.get(Part.KEPT);
        };
    }
}
