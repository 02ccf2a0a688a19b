package io.ukehi.internal.records;

/** Says why a value cannot be encoded or decoded. It collects its path while it travels up to the codec. */
public final class Fault extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    private String path = "";

    Fault(final String reason)
    {
        this(reason, null);
    }

    Fault(final String reason, final Throwable cause)
    {
        // The API's exception has the stack trace.
        super(reason, cause, false, false);
    }

    /** Where in the value the fault lies, as in {@code Command(Batch).transfers[3].from}. */
    public String path()
    {
        return path;
    }

    Fault within(final String step)
    {
        path = step + path;
        return this;
    }
}
