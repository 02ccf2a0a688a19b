package io.ukehi.internal.assertion;

/**
 * Reports why a state machine has refused a value, in words that its reply must not contain because they differ
 * between builds. It fails no test, because the test kit gives the same words to the caller.
 */
public final class RefusalCause extends IllegalArgumentException
{
    private static final long serialVersionUID = 1L;

    public RefusalCause(final String message, final Throwable cause)
    {
        super(message, cause);
    }
}
