package io.ukehi.statemachine;

/** A method of a {@link StateMachine} that may change the state: see {@link StateMachine#onSkipped}. */
public enum Callback
{
    /** {@link StateMachine#onCommand}. */
    COMMAND,
    /** {@link StateMachine#onTimer}. */
    TIMER,
    /** {@link StateMachine#onSessionOpened}. */
    SESSION_OPENED,
    /** {@link StateMachine#onSessionClosed(long, long, SessionEnd)}. */
    SESSION_CLOSED,
    /** {@link StateMachine#onNewTerm}. */
    NEW_TERM,
    /** {@link StateMachine#onRulesVersionRaised}. */
    RULES_VERSION_RAISED
}
