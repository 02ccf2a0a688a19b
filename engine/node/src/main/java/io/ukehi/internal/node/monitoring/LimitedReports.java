package io.ukehi.internal.node.monitoring;

import io.ukehi.internal.report.ErrorLog;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.agrona.concurrent.NanoClock;

/**
 * Reports a kind of error that others can cause at any rate. It counts every error. The error handler gets the first
 * ten at once, and then one in ten seconds, so that a flood neither fills the log nor delays the duty cycle. Only one
 * thread may use an instance.
 */
public final class LimitedReports
{
    public static final int BURST = 10;
    static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(10);

    private final ErrorLog errors;
    private final NanoClock clock;
    /** Each report moves this time on by an interval. A report is allowed for each whole interval since then. */
    private long spentNs;

    public LimitedReports(final ErrorLog errors, final NanoClock clock)
    {
        this.errors = errors;
        this.clock = clock;
        spentNs = clock.nanoTime() - BURST * INTERVAL_NS;
    }

    /** @param error makes the exception, and is called only if the error handler gets it. */
    public void report(final Class<? extends Throwable> kind, final Supplier<Throwable> error)
    {
        final long nowNs = clock.nanoTime();
        final long savedNs = Math.min(nowNs - spentNs, BURST * INTERVAL_NS);
        if (savedNs < INTERVAL_NS)
        {
            errors.add(kind);
            return;
        }
        spentNs = nowNs - savedNs + INTERVAL_NS;
        errors.onError(error.get());
    }
}
