package io.ukehi.internal.raft;

import java.util.concurrent.TimeUnit;

/**
 * A needed entry is damaged, and no peer could repair it. The node stops, and its next start follows the corruption
 * policy.
 */
public final class DamagedEntryException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    public DamagedEntryException(final long index, final long timeoutNs)
    {
        super("entry " + index + " of the log is damaged and is needed, and no other member has given it within " +
            TimeUnit.NANOSECONDS.toMillis(timeoutNs) + " ms. The node stops. At its next start it follows " +
            "ukehi.corruption.policy");
    }
}
