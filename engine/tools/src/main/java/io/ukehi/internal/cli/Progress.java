package io.ukehi.internal.cli;

import java.io.PrintStream;
import java.time.Duration;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemNanoClock;

/**
 * Shows how far a long operation is, and notices when it gets no further. It prints a line every two seconds at most,
 * so a quick operation prints none.
 */
final class Progress
{
    static final Duration INTERVAL = Duration.ofSeconds(2);

    private final long timeoutNs;
    private final NanoClock clock;
    private final PrintStream out;
    private String state = "";
    private long changedNs;
    private long printedNs;

    /** Prints to standard error. The operation has stalled if it makes no progress for the timeout. */
    Progress(final long timeoutNs)
    {
        this(timeoutNs, SystemNanoClock.INSTANCE, System.err);
    }

    Progress(final long timeoutNs, final NanoClock clock, final PrintStream out)
    {
        this.timeoutNs = timeoutNs;
        this.clock = clock;
        this.out = out;
        changedNs = clock.nanoTime();
        printedNs = changedNs;
    }

    /** Any other state than the last one is progress. An empty one is unknown. */
    void onState(final String newState)
    {
        if (!newState.isEmpty() && !newState.equals(state))
        {
            state = newState;
            changedNs = clock.nanoTime();
            if (changedNs - printedNs >= INTERVAL.toNanos())
            {
                printedNs = changedNs;
                out.println(state);
            }
        }
    }

    /** The operation goes on, in steps too small for its state to show. */
    void onAlive()
    {
        changedNs = clock.nanoTime();
    }

    /** The last known state; empty if there is none. */
    String state()
    {
        return state;
    }

    boolean hasStalled()
    {
        return clock.nanoTime() - changedNs >= timeoutNs;
    }
}
