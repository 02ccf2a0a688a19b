package io.ukehi.internal.snapshot;

import io.ukehi.log.StorageException;

/** A snapshot is damaged, or its content contradicts its manifest. */
public final class SnapshotException extends StorageException
{
    private static final long serialVersionUID = 1L;

    public SnapshotException(final String message)
    {
        super(message);
    }
}
