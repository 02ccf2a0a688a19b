package io.ukehi.log;

/**
 * There is no room for a new file. Unlike other storage errors this does not stop the node: it refuses writes until
 * there is room.
 */
public final class StorageFullException extends StorageException
{
    private static final long serialVersionUID = 1L;

    public StorageFullException(final String message, final Throwable cause)
    {
        super(message, cause);
    }
}
