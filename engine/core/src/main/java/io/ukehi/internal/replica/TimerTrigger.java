package io.ukehi.internal.replica;

import io.ukehi.codecs.entry.TimerEntryEncoder;
import io.ukehi.internal.consensus.Raft;
import io.ukehi.internal.protocol.EntryType;
import io.ukehi.internal.statemachine.CommandApplier;
import io.ukehi.internal.statemachine.Decider;
import io.ukehi.internal.statemachine.Timers;
import io.ukehi.raft.Role;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Makes the leader append an entry when a timer is due. The entry alone decides which timers fire, on every member in
 * the same way. So a superfluous entry, for example after a change of leader, has no effect. For a state
 * machine with a {@link Decider}, the entry is the leader's decision instead.
 * <p>
 * The leader waits until it has applied one such entry before it appends the next, and until it has applied the first
 * entry of its term. Until then its timers may be those of an earlier state. Duty-cycle thread; allocates nothing.
 */
final class TimerTrigger
{
    /** Greatest number of timers for one entry. Commands and queries wait for all of them, so slow ones are fewer. */
    private static final int LIMIT = 512;

    /** Pause after the log has refused the entry. */
    private static final long RETRY_NS = 5_000_000;

    private final Raft raft;
    private final CommandApplier applier;
    private final UnsafeBuffer entry = new UnsafeBuffer(new byte[TimerEntryEncoder.BLOCK_LENGTH]);
    private final Decisions decisions;
    private final TimerEntryEncoder encoder = new TimerEntryEncoder().wrap(entry, 0);
    private final int maxTimers;
    private long entryTerm;
    private long entryIndex;
    /** Whether the log has refused the last entry. */
    private boolean isRefused;
    private long retryNs;

    /** @param applyLimit entries that are applied in one cycle. */
    TimerTrigger(final Raft raft, final CommandApplier applier, final Decisions decisions, final int applyLimit)
    {
        this.raft = raft;
        this.applier = applier;
        this.decisions = decisions;
        maxTimers = Math.min(LIMIT, applyLimit);
    }

    /** Does the work of a cycle, after committed entries were applied. Returns the number of appended entries. */
    int doWork(final long nowNs)
    {
        if (untilNs(nowNs) > 0)
        {
            return 0;
        }
        final int timerLimit = Math.min(maxTimers, applier.timerCost.countWithin(ApplyWindow.TARGET_NS));
        encoder.timerLimit(timerLimit);
        final long index = decisions.areMadeHere() ?
            decisions.propose(timerLimit) : raft.propose(EntryType.TIMER, entry, 0, entry.capacity());
        isRefused = index < 0;
        if (isRefused)
        {
            retryNs = nowNs + RETRY_NS;
            return 0;
        }
        entryTerm = raft.term();
        entryIndex = index;
        return 1;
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
