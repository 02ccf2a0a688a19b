package io.ukehi.statemachine;

import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The state machine threw an exception. It may have applied a part of the command, so the replica can neither continue
 * nor try again: the node stops, and a restart rebuilds the state from the log. If the cause is the state machine and
 * not this node's memory, every replica stops at the same command; the index identifies it.
 * <p>
 * If the state machine has {@linkplain StateMachine#undoCallback undone} the command, the node goes on, and only its
 * error handler gets this exception.
 */
public final class StateMachineException extends RuntimeException
{
    private static final long serialVersionUID = 1L;
    private static final Pattern LIBRARIES = Pattern.compile(
        "(java|jdk|sun|kotlin|scala|org.agrona|io.aeron|io.ukehi.internal|io.ukehi.statemachine)\\.");

    private final long index;
    private final long term;

    public StateMachineException(final String call, final long index, final long term, final Throwable cause)
    {
        this(call, index, term, cause,
            "Correct the state machine, then start the member again: see the manual's page on recovery");
    }

    /** Creates an exception whose message ends with the given remedy, unless memory has run out. */
    public StateMachineException(
        final String call, final long index, final long term, final Throwable cause, final String remedy)
    {
        super("the state machine threw from " + call + " at index " + index + " of term " + term + ": " + cause +
            placeOf(cause) + ". " + (cause instanceof OutOfMemoryError ?
            "Start the member with more memory (-Xmx, -XX:MaxDirectMemorySize)" : remedy), cause);
        this.index = index;
        this.term = term;
    }

    /** The innermost frame of the application's own code, which may have called a library that threw. */
    static String placeOf(final Throwable cause)
    {
        return Stream.ofNullable(cause).flatMap(thrown -> Stream.of(thrown.getStackTrace()))
            .filter(frame -> !LIBRARIES.matcher(frame.getClassName()).lookingAt())
            .findFirst().map(frame -> " at " + frame).orElse("");
    }

    /**
     * The log index of the entry that was being applied. If the call belonged to no entry, it is the index of the last
     * applied entry.
     */
    public long index()
    {
        return index;
    }

    /** The term of that entry, or 0 if there was none. */
    public long term()
    {
        return term;
    }
}
