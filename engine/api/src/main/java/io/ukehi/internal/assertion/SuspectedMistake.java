package io.ukehi.internal.assertion;

/** Reports something that a state machine has probably done by mistake, but that a released one may do on purpose. */
public final class SuspectedMistake extends IllegalStateException
{
    private static final long serialVersionUID = 1L;

    public SuspectedMistake(final String message)
    {
        super(message);
    }
}
