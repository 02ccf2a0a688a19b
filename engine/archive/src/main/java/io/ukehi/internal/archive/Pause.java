package io.ukehi.internal.archive;

import java.util.concurrent.TimeUnit;

/** The pause after a task has failed. It doubles with each further failure, up to ten minutes. */
final class Pause
{
    private static final long FIRST_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long LONGEST_NS = TimeUnit.MINUTES.toNanos(10);

    private long lengthNs;
    private long failedNs;

    void onFailure(final long nowNs)
    {
        lengthNs = Math.clamp(2 * lengthNs, FIRST_NS, LONGEST_NS);
        failedNs = nowNs;
    }

    void onSuccess()
    {
        lengthNs = 0;
    }

    boolean isOver(final long nowNs)
    {
        return 0 == lengthNs || nowNs - failedNs > lengthNs;
    }
}
