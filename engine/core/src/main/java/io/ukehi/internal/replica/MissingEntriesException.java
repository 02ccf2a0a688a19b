package io.ukehi.internal.replica;

import io.ukehi.log.StorageException;

/** A member cannot start, because neither its log nor an intact snapshot has some entries. */
public final class MissingEntriesException extends StorageException
{
    private static final long serialVersionUID = 1L;

    private final String gap;

    MissingEntriesException(final String gap)
    {
        super(gap + ". Put the missing files back from a copy. Other members can also send the missing entries: " +
            "policy TRUNCATE_TO_LAST_GOOD sets the rest of the log aside, and asks them");
        this.gap = gap;
    }

    /** Describes the missing entries, without a remedy. */
    public String gap()
    {
        return gap;
    }
}
