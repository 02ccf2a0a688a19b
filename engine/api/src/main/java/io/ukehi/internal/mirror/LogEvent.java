package io.ukehi.internal.mirror;

import io.ukehi.statemachine.Callback;
import io.ukehi.statemachine.SessionEnd;

/**
 * The kinds of calls that the entries of the log make to a state machine, as a mirror gets them. The note of a snapshot
 * has these values, so they are never reused.
 */
public final class LogEvent
{
    public static final int COMMAND = 0;
    public static final int TIMER = 1;
    public static final int SESSION_OPENED = 2;
    public static final int CLOSED_BY_CLIENT = 3;
    public static final int SESSION_EXPIRED = 4;
    public static final int CLOSED_BY_STATE_MACHINE = 5;
    public static final int NEW_TERM = 6;
    public static final int RULES_VERSION_RAISED = 7;
    public static final int RULES_VERSION = 8;
    public static final int STATE_LIMIT = 9;

    /** No call: the {@link SessionNames} for the commands of a session that follow. */
    public static final int NAMES = 10;
    /** No call: from here on, entries have other {@code EntryRules}. Each record names those of its own entry. */
    public static final int LOG_RULES = 11;

    /** Added to the kind of a call that has failed or was passed over, so that {@code onSkipped} takes its place. */
    public static final int SKIPPED = 16;

    private LogEvent()
    {
    }

    public static int of(final SessionEnd reason)
    {
        return switch (reason)
        {
            case CLOSED_BY_CLIENT -> CLOSED_BY_CLIENT;
            case EXPIRED -> SESSION_EXPIRED;
            case CLOSED_BY_STATE_MACHINE -> CLOSED_BY_STATE_MACHINE;
        };
    }

    /** The callback of a kind, skipped or not; null for a kind that cannot be skipped. */
    public static Callback callbackOf(final int kind)
    {
        return switch (kind & ~SKIPPED)
        {
            case COMMAND -> Callback.COMMAND;
            case TIMER -> Callback.TIMER;
            case SESSION_OPENED -> Callback.SESSION_OPENED;
            case CLOSED_BY_CLIENT, SESSION_EXPIRED, CLOSED_BY_STATE_MACHINE -> Callback.SESSION_CLOSED;
            case NEW_TERM -> Callback.NEW_TERM;
            case RULES_VERSION_RAISED -> Callback.RULES_VERSION_RAISED;
            default -> null;
        };
    }
}
