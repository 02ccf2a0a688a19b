package io.ukehi.statemachine;

/**
 * The state machine threw an exception from {@link StateMachine#onQuery}, which is the cause of this one. A query
 * changes nothing, so only this query has failed, and the member keeps running. The member's error handler gets this
 * exception, and the test kit throws it.
 */
public final class QueryFailedException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    private final long index;

    /**
     * @param reason the class and message of the cause.
     * @param index  the index of the last entry in the state that was queried.
     * @param cause  the exception that the state machine threw.
     */
    public QueryFailedException(final String reason, final long index, final Throwable cause)
    {
        super("a query has failed, and the member goes on: onQuery threw at index " + index + ": " + reason +
            StateMachineException.placeOf(cause), cause);
        this.index = index;
    }

    /** The log index of the last entry in the state that was queried. */
    public long index()
    {
        return index;
    }
}
