package io.ukehi.internal.storage;

import io.ukehi.log.StorageException;

/** Refuses intact data of a later release, which no reader may take for damage. */
public final class LaterFormat
{
    private LaterFormat()
    {
    }

    /** @param what names the data for a person. */
    public static StorageException refusal(final String what, final int version, final int highestKnown)
    {
        return new StorageException(what + " has version " + version + ", and this release of Ukehi reads up to " +
            "version " + highestKnown + ". It is not damaged: use the release that has written it, or a later one");
    }
}
