package io.ukehi.internal.replica;

import io.ukehi.codecs.entry.TimerEntryEncoder;
import io.ukehi.internal.consensus.Raft;
import io.ukehi.internal.protocol.EntryType;
import io.ukehi.internal.statemachine.CommandApplier;
import io.ukehi.internal.statemachine.Decider;
import io.ukehi.internal.statemachine.Timers;
import io.ukehi.internal.timing.CallCost;
import io.ukehi.raft.Role;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Makes the leader append an entry when a timer is due. The entry alone decides which timers fire, on every member in
 * the same way. So a superfluous entry, for example after a change of leader, has no effect. For a state
 * machine with a {@link Decider}, the entry is the leader's decision instead.
 * <p>
 * The leader waits until it has applied one such entry before it appends the next, and until it has applied the first
 * entry of its term. Until then its timers may be those of an earlier state.
 * <p>
 * Commands and queries wait for all timers of an entry, and these may be slower than the last ones. So an entry has few
 * timers at first. Their number doubles while overdue ones remain, up to a limit, and to the time of the
 * {@link ApplyWindow}. If the timers still fall further behind, commands set them faster than they can fire. The leader
 * then halves that window for each entry, and opens it again step by step.
 * Duty-cycle thread; allocates nothing.
 */
final class TimerTrigger
{
    /** The most timers in the first entry after a rest. */
    private static final int FIRST_LIMIT = 512;
    /** The most in any entry, plus those that fire in the time of two commits, so that distance does not slow them. */
    private static final long NEAR_LIMIT = 4096;

    /** Under load the entries follow each other within so many windows. */
    private static final int REST_WINDOWS = 4;
    private static final int MAX_HALVINGS = 10;

    /** Pause after the log has refused the entry. */
    private static final long RETRY_NS = 5_000_000;

    private final Raft raft;
    private final CommandApplier applier;
    private final UnsafeBuffer entry = new UnsafeBuffer(new byte[TimerEntryEncoder.BLOCK_LENGTH]);
    private final Decisions decisions;
    private final TimerEntryEncoder encoder = new TimerEntryEncoder().wrap(entry, 0);
    private final ApplyWindow window;
    private final int firstLimit;
    private long entryTerm;
    private long entryIndex;
    /** Of the last entry: its limit, its cluster time, and the earliest deadline before it. */
    private int entryLimit;
    private long entryNs;
    private long entryEarliestNs;
    /** Whether the entry before the last has left timers that commands may have set. */
    private boolean isBehind;
    private int halvings;
    private long easedNs;
    /** Whether the log has refused the last entry. */
    private boolean isRefused;
    private long retryNs;

    /** @param applyLimit entries that are applied in one cycle. */
    TimerTrigger(
        final Raft raft, final CommandApplier applier, final Decisions decisions, final ApplyWindow window,
        final int applyLimit)
    {
        this.raft = raft;
        this.applier = applier;
        this.decisions = decisions;
        this.window = window;
        firstLimit = Math.min(FIRST_LIMIT, applyLimit);
    }

    /** Does the work of a cycle, after committed entries were applied. Returns the number of appended entries. */
    int doWork(final long nowNs)
    {
        if (untilNs(nowNs) > 0)
        {
            return 0;
        }
        final long timeNs = raft.clusterTimeNs();
        final long earliestNs = Math.clamp(applier.timers().earliestNs(), 0, timeNs);
        final long provenLimit = provenLimit(timeNs, earliestNs);
        final int timerLimit = (int)Math.min(provenLimit, maxLimit());
        encoder.timerLimit(timerLimit);
        final long index = decisions.areMadeHere() ?
            decisions.propose(timerLimit) : raft.propose(EntryType.TIMER, entry, 0, entry.capacity());
        isRefused = index < 0;
        if (isRefused)
        {
            retryNs = nowNs + RETRY_NS;
            return 0;
        }
        // Commands are not to blame for the timers of one deadline, as when a job sets its timer to 0 each time.
        isBehind = entryTerm == raft.term() && earliestNs < entryNs && earliestNs > entryEarliestNs;
        if (isBehind && timerLimit < provenLimit && timeNs - earliestNs > entryNs - entryEarliestNs)
        {
            halvings = Math.min(halvings + 1, MAX_HALVINGS);
        }
        entryTerm = raft.term();
        entryIndex = index;
        entryLimit = timerLimit;
        entryNs = timeNs;
        entryEarliestNs = earliestNs;
        return 1;
    }

    private long maxLimit()
    {
        final CallCost cost = applier.timerCost;
        return Math.min(cost.countWithin(window.lengthNs()), NEAR_LIMIT + cost.countWithin(2 * window.commitNs()));
    }

    /** Without a clock, no cycle could end within a long entry. */
    private long provenLimit(final long timeNs, final long earliestNs)
    {
        if (!window.isTimed() || entryTerm != raft.term())
        {
            return firstLimit;
        }
        final boolean isAfterRest = timeNs - entryNs > REST_WINDOWS * window.lengthNs();
        return Math.max(firstLimit, earliestNs < entryNs ? 2L * entryLimit : isAfterRest ? 0 : entryLimit / 2);
    }

    /** How many times the window of commands must be halved, so that the timers keep pace. Once in a cycle. */
    int halvings(final long nowNs)
    {
        if (0 == halvings || isBehind && Role.LEADER == raft.role() && applier.timers().earliestNs() < entryNs)
        {
            easedNs = nowNs;
        }
        else if (nowNs - easedNs >= window.lengthNs())
        {
            easedNs = nowNs;
            halvings--;
        }
        return halvings;
    }

    /** Time until this node should append the next entry, in nanoseconds; {@link Timers#NEVER} if it is unknown. */
    long untilNs(final long nowNs)
    {
        final long earliestNs = decisions.isDue() ? Long.MIN_VALUE : applier.timers().earliestNs();
        if (Timers.NEVER == earliestNs || Role.LEADER != raft.role() || applier.appliedTerm() != raft.term() ||
            entryTerm == raft.term() && applier.appliedIndex() < entryIndex)
        {
            return Timers.NEVER;
        }
        final long clusterTimeNs = raft.clusterTimeNs();
        final long dueNs = earliestNs <= clusterTimeNs ? 0 : earliestNs - clusterTimeNs;
        return isRefused ? Math.max(dueNs, retryNs - nowNs) : dueNs;
    }
}
