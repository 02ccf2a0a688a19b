package io.ukehi.internal.archive;

/** Tells the operator that a member cannot archive, or that its archive has a gap. The member goes on. */
public final class ArchiveException extends IllegalStateException
{
    private static final long serialVersionUID = 1L;

    public ArchiveException(final String message, final Throwable cause)
    {
        super(message, cause);
    }
}
