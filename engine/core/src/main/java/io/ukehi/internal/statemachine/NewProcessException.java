package io.ukehi.internal.statemachine;

/** A state machine cannot load a snapshot in a process in which it has run. That is no fault: a restart loads it. */
public final class NewProcessException extends IllegalStateException
{
    private static final long serialVersionUID = 1L;

    public NewProcessException(final String message)
    {
        super(message);
    }
}
