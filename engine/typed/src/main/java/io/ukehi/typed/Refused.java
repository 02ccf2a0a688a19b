package io.ukehi.typed;

import io.ukehi.table.RefusedException;

/**
 * Ends a command with nothing changed. A {@link TypedMachine} throws it, and the caller gets an equal one from
 * {@link TypedClient} or {@link TypedTester}. The caller also gets one if the command is malformed or exceeds a limit:
 * {@link #reason()} tells the cases apart.
 * <p>
 * A refusal is the command's reply. So the cluster keeps it under a request key, and a repetition with that key is
 * refused again. It has no stack trace, so a constant may hold it.
 * <p>
 * A refusal carries a text and no value of your types, so that clients of every build can read it. To return data with
 * a refusal, check before you change anything, and return an ordinary reply.
 */
public class Refused extends RefusedException
{
    /** The caller gets this many characters of the message, so a message may quote input of any length. */
    public static final int MAX_MESSAGE_LENGTH = 1000;

    private static final long serialVersionUID = 1L;

    /**
     * Creates a refusal with the reason {@link Reason#BY_STATE_MACHINE}.
     *
     * @param message for the caller. Like every reply, it must depend only on the command and the replicated state. If
     *                a release changes its words without a new state machine version, the members report that their
     *                replies differ, and go on.
     */
    public Refused(final String message)
    {
        super(message);
    }

    Refused(final Reason reason, final String message)
    {
        super(reason, message);
    }

    /**
     * Refuses the command or the query unless a condition holds.
     *
     * @param message as in {@link #Refused(String)}.
     * @throws Refused if the condition is false.
     */
    public static void unless(final boolean condition, final String message)
    {
        if (!condition)
        {
            throw new Refused(message);
        }
    }
}
