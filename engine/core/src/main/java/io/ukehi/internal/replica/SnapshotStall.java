package io.ukehi.internal.replica;

import io.ukehi.internal.statemachine.DelegatedTask;
import io.ukehi.statemachine.SnapshotTask;
import java.util.concurrent.TimeUnit;
import org.agrona.ErrorHandler;

/**
 * Reports a snapshot task that neither writes nor ends. The duty cycle keeps running then, so no other watch notices
 * it. Duty-cycle thread.
 */
final class SnapshotStall
{
    private static final long LIMIT_SECONDS = 60;
    private static final long LIMIT_NS = TimeUnit.SECONDS.toNanos(LIMIT_SECONDS);
    /** A longer time between two calls was a pause of the process, or a wait for the snapshot's turn. */
    private static final long MAX_STEP_NS = TimeUnit.SECONDS.toNanos(10);

    private final SnapshotTask task;
    private final ErrorHandler reports;
    private long callNs;
    private long stillNs;
    private long progress;

    SnapshotStall(final SnapshotTask task, final ErrorHandler reports, final long nowNs)
    {
        this.task = task;
        this.reports = reports;
        callNs = nowNs;
    }

    /** @param isInVain whether the task has written nothing in a call, although the writer had room. */
    void onCall(final boolean isInVain, final boolean areCommandsWaiting, final long nowNs)
    {
        final long beforeNs = stillNs;
        final long progressBefore = progress;
        progress = task instanceof final DelegatedTask delegated ? delegated.progress() : 0;
        stillNs = isInVain && progress == progressBefore ? stillNs + Math.min(nowNs - callNs, MAX_STEP_NS) : 0;
        callNs = nowNs;
        if (beforeNs < LIMIT_NS && stillNs >= LIMIT_NS)
        {
            reports.onError(new IllegalStateException("the snapshot task " + task.getClass().getName() +
                " has written nothing for " + LIMIT_SECONDS + " s, and has not ended" +
                (task instanceof final DelegatedTask delegated ? " (" + delegated.place() + "). " : ". ") +
                (areCommandsWaiting ? "Commands wait" : "The log grows") + " until its doWork returns true. If it " +
                "does not end, restart the member, and correct that code"));
        }
    }
}
