package io.ukehi.internal.security;

/** Something about certificates or keys that an operator should know. Reported to the error handler, never thrown. */
public final class SecurityWarning extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    SecurityWarning(final String message)
    {
        super(message, null, false, false);
    }

    /** Error handlers print this text, in which the name of an internal class would only distract. */
    @Override
    public String toString()
    {
        return getMessage();
    }
}
