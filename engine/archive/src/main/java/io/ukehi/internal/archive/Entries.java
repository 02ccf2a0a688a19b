package io.ukehi.internal.archive;

import io.ukehi.internal.log.LogCursor;
import io.ukehi.log.StorageException;

/** Committed entries in their order, without a gap. One thread. */
@FunctionalInterface
public interface Entries
{
    /**
     * Fills a cursor with the next entries, which are verified. They are valid until the next call.
     *
     * @return false after the last entry.
     * @throws StorageException with the name of the file, if that is damaged or missing.
     */
    boolean next(LogCursor run);

    /**
     * Looks for entries that members have added meanwhile. All readers of the recording then get them.
     *
     * @return the index of the last entry; 0 if the recording does not grow.
     */
    default long extend()
    {
        return 0;
    }
}
