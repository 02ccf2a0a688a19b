package io.ukehi.internal.cli.bridge;

import java.util.List;

/**
 * An event of the log, and what one start of the service has done at it.
 *
 * @param position the log position that the service sees, which is the same on all members.
 * @param subject  the id of the session, the timer or the term.
 */
record Event(long position, Kind kind, long subject, boolean isLeader, List<Action> actions)
{
    enum Kind
    {
        OPEN, CLOSE, MESSAGE, OWN_MESSAGE, TIMER, TERM
    }

    List<Action> actions(final Action.Kind wanted)
    {
        return actions.stream().filter(action -> wanted == action.kind()).toList();
    }

    String text()
    {
        final String what = switch (kind)
        {
            case OPEN -> "the opening of session " + subject;
            case CLOSE -> "the end of session " + subject;
            case MESSAGE -> "a message of session " + subject;
            case OWN_MESSAGE -> "a message of the service to itself";
            case TIMER -> "timer " + subject;
            case TERM -> "the beginning of term " + subject;
        };
        return what + " at position " + position;
    }
}
