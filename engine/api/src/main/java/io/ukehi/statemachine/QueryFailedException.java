package io.ukehi.statemachine;

/**
 * The state machine threw from {@link StateMachine#onQuery}; the cause is what it threw. A query changes nothing, so
 * only this query has failed, and the member goes on. The member's error handler gets this exception, and the test kit
 * throws it.
 */
public final class QueryFailedException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    private final long index;

    /**
     * @param reason class and message of the cause.
     * @param index  of the last entry in the state that was asked.
     * @param cause  that the state machine threw.
     */
    public QueryFailedException(final String reason, final long index, final Throwable cause)
    {
        super("a query has failed, and the member goes on: onQuery threw at index " + index + ": " + reason +
            StateMachineException.placeOf(cause), cause);
        this.index = index;
    }

    /** Log index of the last entry in the state that was asked. */
    public long index()
    {
        return index;
    }
}
