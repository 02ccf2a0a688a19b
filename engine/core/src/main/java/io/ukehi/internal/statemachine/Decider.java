package io.ukehi.internal.statemachine;

import io.ukehi.statemachine.CommandHeader;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * A state machine whose members may set different timers, as a service of Aeron Cluster may. The leader alone decides
 * what happens next, and writes that into an entry of the type DECISION in place of one of the type TIMER. Only the
 * state machine reads the payload. The duty-cycle thread calls all methods.
 */
public interface Decider
{
    /** Whether a decision has been applied. From then on the timers are no part of the replicated state. */
    boolean isInForce();

    /** Whether this member is set up to let the leader decide. */
    boolean isWanted();

    /**
     * Whether this leader writes the first decision. A member of release 0.3.0 stops at one.
     *
     * @param areAllNew whether the members have agreed that none of them is that old.
     * @param isAnyOld  whether this leader has heard from a member that is.
     */
    boolean mayBegin(boolean areAllNew, boolean isAnyOld);

    /** Whether a decision is due even if no timer is. */
    boolean isDue();

    /**
     * Whether this leader must decide before it takes a command.
     *
     * @param isTermApplied whether it has applied the first entry of its term.
     */
    boolean precedesCommands(boolean isTermApplied);

    /**
     * Writes the next decision from offset 0 on, and returns its length. It changes nothing, because the entry may
     * never be committed.
     *
     * @param timerLimit the greatest number of timers that the decision may fire.
     */
    int encode(MutableDirectBuffer buffer, int maxLength, int timerLimit, long clusterTimeNs);

    /** Applies a committed decision, and returns the number of events that it had. It may use the engine's services. */
    int apply(CommandHeader header, DirectBuffer buffer, int offset, int length);
}
