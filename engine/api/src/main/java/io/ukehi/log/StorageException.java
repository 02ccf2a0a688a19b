package io.ukehi.log;

/**
 * The storage has failed, or contains unusable data. This exception stops the node, which does not retry the operation.
 */
public class StorageException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    public StorageException(final String message)
    {
        super(message);
    }

    public StorageException(final String message, final Throwable cause)
    {
        super(message, cause);
    }
}
