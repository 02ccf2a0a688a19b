package io.ukehi.internal.security;

/** Something about certificates or keys that an operator should know. Reported to the error handler, never thrown. */
public final class SecurityWarning extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    SecurityWarning(final String message)
    {
        super(message, null, false, false);
    }
}
