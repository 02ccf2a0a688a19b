package io.ukehi.internal.checks;

import io.ukehi.internal.consensus.CheckChannel;
import io.ukehi.internal.consensus.Raft;
import io.ukehi.internal.protocol.EntryType;
import io.ukehi.internal.raft.Digests;
import io.ukehi.internal.raft.Failure;
import io.ukehi.internal.raft.Findings;
import io.ukehi.internal.statemachine.FailedCalls;
import io.ukehi.raft.Role;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The leader's part: it appends checks, and records the results and the failures that a majority reports.
 * <p>
 * A check is due after a short pause in the commands, after the interval if there is no pause, and at once if a member
 * waits for one. Members keep only their last digests, so the leader waits for a check's result before it appends the
 * next one. If none comes, it waits twice as long for each further check, so that slow members get their say.
 * <p>
 * Even a blank result records that a majority has applied the entries, so that no later build lets one of these fail,
 * and no operator passes over it.
 */
final class Recorder
{
    private static final long NEVER = Long.MAX_VALUE;
    private static final int MAX_DOUBLINGS = 6;
    /** Pause after the log has refused an entry. */
    private static final long RETRY_NS = 5_000_000;

    private final Raft raft;
    private final CheckChannel channel;
    private final Findings findings;
    private final CheckPolicy policy;
    private final Reports reports;
    private final Digester digester;
    private final FailedCalls calls;
    private final Tally tally;
    private final UnsafeBuffer payload = new UnsafeBuffer(new byte[Failure.MAX_LENGTH]);

    private long term;
    /** The last check of this term; 0 if there is none. */
    private long checkIndex;
    private long checkNs;
    private int doublings;
    /** Whether the next check waits only an election timeout for the result of the last one. */
    private boolean isHurried;
    /** Entries up to this one need no further check. */
    private long coveredIndex;
    private long wantedIndex;
    private long changedIndex;
    private long firstChangeNs;
    private long lastChangeNs;
    private long countedReports;
    /** Whether a majority agrees in part, and the leader waits a moment for the others. */
    private boolean isPartial;
    private long partialNs;
    private boolean isRefused;
    private long refusedNs;

    Recorder(
        final Raft raft,
        final CheckPolicy policy,
        final Reports reports,
        final Digester digester,
        final FailedCalls calls)
    {
        this.raft = raft;
        this.channel = raft.checks();
        this.findings = raft.checks().findings();
        this.policy = policy;
        this.reports = reports;
        this.digester = digester;
        this.calls = calls;
        this.tally = new Tally(raft, reports);
    }

    /** An operator waits for a new check. In a dispute the pauses may have grown to minutes. */
    void hurry()
    {
        isHurried = true;
    }

    /** Returns the number of appended entries. */
    int doWork(final long nowNs)
    {
        if (Role.LEADER != raft.role())
        {
            return 0;
        }
        observe(nowNs);
        if (untilNs(nowNs) > 0)
        {
            return 0;
        }
        isRefused = false;
        countedReports = reports.count();
        for (final int id : raft.configuration().members())
        {
            wantedIndex = Math.max(wantedIndex, reports.of(id).wantedIndex);
        }
        // The result comes first, because a new failure makes all reports too old.
        final int recorded = recordResult(nowNs) + recordFailure(nowNs);
        return !isRefused && untilCheckNs(nowNs) <= 0 ? recorded + appendCheck(nowNs) : recorded;
    }

    private void observe(final long nowNs)
    {
        if (term != raft.term())
        {
            term = raft.term();
            checkIndex = 0;
            coveredIndex = 0;
            changedIndex = 0;
            doublings = 0;
            isPartial = false;
        }
        if (changedIndex != calls.changedIndex())
        {
            firstChangeNs = changedIndex <= coveredIndex ? nowNs : firstChangeNs;
            lastChangeNs = nowNs;
            changedIndex = calls.changedIndex();
        }
    }

    private boolean isOpen()
    {
        return checkIndex > findings.result().index();
    }

    private int recordResult(final long nowNs)
    {
        if (!isOpen())
        {
            return 0;
        }
        Digests result = tally.fullResult(checkIndex);
        if (null == result)
        {
            result = tally.partialResult(checkIndex);
            partialNs = isPartial ? partialNs : nowNs;
            isPartial = null != result;
            if (!isPartial || nowNs - partialNs < channel.heartbeatIntervalNs())
            {
                return 0;
            }
        }
        isPartial = false;
        return append(EntryType.CHECK_RESULT, result.buffer(), result.entryLength(), nowNs) > 0 ? 1 : 0;
    }

    private int recordFailure(final long nowNs)
    {
        final Failure failure = tally.failure();
        return null != failure && append(EntryType.FAILURE, payload, failure.encode(payload, 0), nowNs) > 0 ? 1 : 0;
    }

    private int appendCheck(final long nowNs)
    {
        final long index = append(EntryType.CHECK, payload, 0, nowNs);
        if (index < 0)
        {
            return 0;
        }
        doublings = isOpen() ? Math.min(MAX_DOUBLINGS, doublings + 1) : 0;
        isHurried = false;
        checkIndex = index;
        coveredIndex = index;
        checkNs = nowNs;
        return 1;
    }

    private long append(final int type, final DirectBuffer buffer, final int length, final long nowNs)
    {
        final long index = raft.propose(type, buffer, 0, length);
        isRefused |= index < 0;
        refusedNs = nowNs;
        return index;
    }

    private boolean isWanted()
    {
        return wantedIndex > findings.result().index();
    }

    /** Time until there is work; {@link Long#MAX_VALUE} if none is known. */
    long untilNs(final long nowNs)
    {
        if (Role.LEADER != raft.role())
        {
            return NEVER;
        }
        if (isRefused)
        {
            return refusedNs + RETRY_NS - nowNs;
        }
        if (countedReports != reports.count())
        {
            return 0;
        }
        return isPartial ? partialNs + channel.heartbeatIntervalNs() - nowNs : untilCheckNs(nowNs);
    }

    private long untilCheckNs(final long nowNs)
    {
        if (isPartial || !isWanted() && (!policy.isOn() || changedIndex <= coveredIndex))
        {
            return NEVER;
        }
        final long pauseNs =
            isHurried ? raft.longestTimeoutNs() : Math.max(policy.intervalNs(), raft.longestTimeoutNs()) << doublings;
        final long untilFreeNs = isOpen() ? checkNs + pauseNs - nowNs : 0;
        if (isWanted())
        {
            return untilFreeNs;
        }
        final long untilDueNs =
            Math.min(lastChangeNs + policy.quietNs() - nowNs, firstChangeNs + policy.intervalNs() - nowNs);
        return Math.max(untilFreeNs, Math.max(untilDueNs, digester.untilAffordableNs(nowNs)));
    }
}
