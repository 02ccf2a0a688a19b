package io.ukehi.internal.checks;

import io.ukehi.statemachine.StateMachineException;

/** What the checks tell an operator without stopping the member. Duty-cycle thread, also during the replay. */
public interface CheckListener
{
    /** States differ, and this member goes on: another one is wrong, nobody knows who is, or it is accepted. */
    default void onStatesDiffer(final String message)
    {
    }

    /** Replies differ, while the states are equal. */
    default void onRepliesDiffer(final String message)
    {
    }

    /** A command or an event has thrown, and the state machine has undone it. */
    default void onCallFailed(final StateMachineException exception)
    {
    }

    /** This member has passed over a call of an entry, as the log or the operator says. Not during the replay. */
    default void onCallSkipped(final long index)
    {
    }

    /** This member has waited for seconds after a failed call. */
    default void onUndecided(final String message)
    {
    }
}
