package io.ukehi.internal.replica;

import io.ukehi.internal.consensus.Raft;
import io.ukehi.internal.protocol.EntryType;
import io.ukehi.internal.raft.Refusal;
import io.ukehi.internal.statemachine.CommandApplier;
import io.ukehi.internal.statemachine.Decider;
import io.ukehi.raft.Role;
import org.agrona.ExpandableArrayBuffer;

/** Appends the decisions of a leader's {@link Decider}. With {@link Decider#NONE} there are none. Duty-cycle thread. */
final class Decisions
{
    /** A decision may have this length even if ukehi.max.command.length is lower, because the log always allows it. */
    private static final int MIN_LENGTH = 256;

    private final Raft raft;
    private final CommandApplier applier;
    private final ExpandableArrayBuffer decision = new ExpandableArrayBuffer();
    /** Whether the log had no room for the last decision. */
    private boolean isStorageFull;

    Decisions(final Raft raft, final CommandApplier applier)
    {
        this.raft = raft;
        this.applier = applier;
    }

    /** Whether this member leads, and writes decisions in place of entries for timers. */
    boolean areMadeHere()
    {
        final Decider decider = applier.decider();
        return Role.LEADER == raft.role() && (decider.isInForce() || decider.isWanted());
    }

    /** Whether a decision is due even if no timer is. */
    boolean isDue()
    {
        return applier.decider().isDue() && areMadeHere();
    }

    /** Appends the next decision, and returns as {@link Raft#propose} does. */
    long propose(final int timerLimit)
    {
        final int length = applier.decider().encode(
            decision, Math.max(MIN_LENGTH, raft.maxCommandLength()), timerLimit, raft.clusterTimeNs());
        final long index = raft.propose(EntryType.DECISION, decision, 0, length);
        isStorageFull = Refusal.STORAGE_FULL.is(index);
        return index;
    }

    /**
     * Whether commands have to wait. A command must not overtake the cluster's first decision, because before that
     * entry each member acts on its own state machine's calls. Nor may it overtake one that the decider wants first.
     */
    boolean precedeCommands()
    {
        final Decider decider = applier.decider();
        if (Decider.NONE == decider || Role.LEADER != raft.role())
        {
            return false;
        }
        return decider.isInForce() ?
            decider.precedesCommands(applier.appliedTerm() == raft.term()) : decider.isWanted();
    }

    /** Returns the {@link Refusal} for a command that has to wait. */
    long refuseCommand()
    {
        raft.wantEntry();
        return isStorageFull ? Refusal.STORAGE_FULL.code : Refusal.BACK_PRESSURED.code;
    }
}
