package io.ukehi.internal.replica;

import io.ukehi.codecs.entry.TimerEntryEncoder;
import io.ukehi.internal.consensus.Raft;
import io.ukehi.internal.raft.EntryType;
import io.ukehi.internal.raft.Refusal;
import io.ukehi.internal.statemachine.CommandApplier;
import io.ukehi.internal.statemachine.Decider;
import io.ukehi.internal.statemachine.Timers;
import io.ukehi.raft.Role;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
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
    /** Greatest number of timers for one entry. All of them fire in one cycle, which delays everything else. */
    private static final int LIMIT = 512;

    /** A decision may have this length even if ukehi.max.command.length is lower, because the log always allows it. */
    private static final int MIN_DECISION_LENGTH = 256;

    /** Pause after the log has refused the entry. */
    private static final long RETRY_NS = 5_000_000;

    private final Raft raft;
    private final CommandApplier applier;
    private final UnsafeBuffer entry = new UnsafeBuffer(new byte[TimerEntryEncoder.BLOCK_LENGTH]);
    private final ExpandableArrayBuffer decision = new ExpandableArrayBuffer();
    private final int timerLimit;
    private long entryTerm;
    private long entryIndex;
    /** Why the log has refused the last entry; 0 if it has not. */
    private long refusal;
    private long retryNs;

    /** @param applyLimit entries that are applied in one cycle. */
    TimerTrigger(final Raft raft, final CommandApplier applier, final int applyLimit)
    {
        this.raft = raft;
        this.applier = applier;
        timerLimit = Math.min(LIMIT, applyLimit);
        new TimerEntryEncoder().wrap(entry, 0).timerLimit(timerLimit);
    }

    /** Does the work of a cycle, after committed entries were applied. Returns the number of appended entries. */
    int doWork(final long nowNs)
    {
        if (untilNs(nowNs) > 0)
        {
            return 0;
        }
        final long index = isDeciding() ?
            raft.propose(EntryType.DECISION, decision, 0, applier.services().decider().encode(
            decision, Math.max(MIN_DECISION_LENGTH, raft.maxCommandLength()), timerLimit, raft.clusterTimeNs())) :
            raft.propose(EntryType.TIMER, entry, 0, entry.capacity());
        refusal = Math.min(0, index);
        if (index < 0)
        {
            retryNs = nowNs + RETRY_NS;
            return 0;
        }
        entryTerm = raft.term();
        entryIndex = index;
        return 1;
    }

    private boolean isDeciding()
    {
        final Decider decider = applier.services().decider();
        return null != decider && Role.LEADER == raft.role() && (decider.isInForce() || decider.mayBegin(
            !applier.services().isInNode() || applier.keys().terms().areSet(), raft.hasMemberWithoutKeys()));
    }

    /**
     * Appends a command, as {@link Raft#propose} does. A command must not overtake the cluster's first decision,
     * because before that entry each member acts on its own state machine's calls. Nor may it overtake one that
     * the {@link Decider} wants first.
     */
    long proposeCommand(final int type, final DirectBuffer payload, final int offset, final int length)
    {
        final Decider decider = applier.services().decider();
        if (null != decider && Role.LEADER == raft.role() && mustDecideFirst(decider))
        {
            raft.wantEntry();
            return Refusal.STORAGE_FULL.is(refusal) ? refusal : Refusal.BACK_PRESSURED.code;
        }
        return raft.propose(type, payload, offset, length);
    }

    private boolean mustDecideFirst(final Decider decider)
    {
        final boolean isTermApplied = applier.appliedTerm() == raft.term();
        return decider.isInForce() ?
            decider.precedesCommands(isTermApplied) : decider.isWanted() && (!isTermApplied || isDeciding());
    }

    /** Time until this node should append the next entry, in nanoseconds; {@link Timers#NEVER} if it is unknown. */
    long untilNs(final long nowNs)
    {
        final long earliestNs =
            isDeciding() && applier.services().decider().isDue() ? Long.MIN_VALUE : applier.timers().earliestNs();
        if (Timers.NEVER == earliestNs || Role.LEADER != raft.role() || applier.appliedTerm() != raft.term() ||
            entryTerm == raft.term() && applier.appliedIndex() < entryIndex)
        {
            return Timers.NEVER;
        }
        final long clusterTimeNs = raft.clusterTimeNs();
        final long dueNs = earliestNs <= clusterTimeNs ? 0 : earliestNs - clusterTimeNs;
        return 0 != refusal ? Math.max(dueNs, retryNs - nowNs) : dueNs;
    }
}
