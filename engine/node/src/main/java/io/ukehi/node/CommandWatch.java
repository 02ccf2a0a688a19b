package io.ukehi.node;

import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * Reports a command that keeps the state machine busy for so long that other members assume this one has failed. A
 * leader may lose leadership over it, and nothing else would explain it.
 * <p>
 * Another thread checks from time to time, so the check costs the duty cycle nothing, and it can report a command that
 * is still running. The values that it reads may be a moment old.
 */
final class CommandWatch implements Agent
{
    private static final long LOOK_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(10);

    /** A command that runs for this time is reported before it has ended. */
    private static final long LASTING_NS = TimeUnit.SECONDS.toNanos(10);

    /** Time between two reports. Slow commands in between are counted. */
    private static final long REPORT_INTERVAL_NS = TimeUnit.SECONDS.toNanos(10);

    /** The progress of the duty cycle. */
    public interface Watched
    {
        /** Rises with each cycle. */
        long cycleCount();

        /** Index of the last applied entry. */
        long appliedIndex();

        /** Whether it still loads the snapshot or replays the log with which it has started. */
        boolean isRecovering();
    }

    /** Gets what an operator should know about a slow command, and the index of its entry. */
    public interface Report
    {
        void onSlowCommand(String text, long index);
    }

    private final String name;
    private final Watched watched;
    private final Supplier<Thread> runner;
    private final long thresholdNs;
    private final NanoClock clock;
    private final Report report;
    private long lookNs;
    private long cycle;
    private long index;
    private long sinceNs;
    /** The application's code that runs in the slow command; null if there is none. */
    private String place;
    private boolean isTold;
    private boolean isReported;
    private long reportNs;
    private int untoldCount;

    /**
     * @param name        the name of the member, for messages.
     * @param runner      supplies the thread that runs the duty cycle, or null if there is none.
     * @param thresholdNs the time that a command may take.
     */
    public CommandWatch(
        final String name,
        final Watched watched,
        final Supplier<Thread> runner,
        final long thresholdNs,
        final NanoClock clock,
        final Report report)
    {
        this.name = name;
        this.watched = watched;
        this.runner = runner;
        this.thresholdNs = thresholdNs;
        this.clock = clock;
        this.report = report;
        this.lookNs = clock.nanoTime();
        this.sinceNs = lookNs;
    }

    @Override
    public int doWork()
    {
        final long nowNs = clock.nanoTime();
        final long pauseNs = nowNs - lookNs;
        if (pauseNs < LOOK_INTERVAL_NS)
        {
            return 0;
        }
        lookNs = nowNs;
        final long cycleNow = watched.cycleCount();
        final long indexNow = watched.appliedIndex();
        if (cycleNow != cycle || indexNow != index)
        {
            onEnd(nowNs);
            cycle = cycleNow;
            index = indexNow;
            sinceNs = nowNs;
        }
        else if (pauseNs > thresholdNs)
        {
            // The whole process was paused.
            sinceNs += pauseNs;
        }
        else if (nowNs - sinceNs > thresholdNs)
        {
            onLong(nowNs);
        }
        return 0;
    }

    private void onLong(final long nowNs)
    {
        if (null == place)
        {
            final CycleStack stack = CycleStack.of(runner.get());
            place = stack.isInCommand() ? stack.place() : null;
        }
        else if (!isTold && nowNs - sinceNs > LASTING_NS)
        {
            onLasting(nowNs);
        }
    }

    private void onLasting(final long nowNs)
    {
        isTold = CycleStack.of(runner.get()).isInCommand();
        if (isTold)
        {
            report(nowNs, "has taken " + TimeUnit.NANOSECONDS.toSeconds(nowNs - sinceNs) + " s so far");
        }
        else
        {
            // The command has stopped the node, so no further cycle has come.
            place = null;
        }
    }

    private void onEnd(final long nowNs)
    {
        if (null == place)
        {
            return;
        }
        if (isTold || !isReported || nowNs - reportNs > REPORT_INTERVAL_NS)
        {
            report(nowNs, "took " + TimeUnit.NANOSECONDS.toMillis(nowNs - sinceNs) + " ms");
        }
        else
        {
            untoldCount++;
        }
        place = null;
        isTold = false;
    }

    private void report(final long nowNs, final String what)
    {
        final String others = 0 == untoldCount ? "" : ", and " + untoldCount + " others before it were slow";
        isReported = true;
        reportNs = nowNs;
        untoldCount = 0;
        report.onSlowCommand("the command at index " + (index + 1) + " " + what +
            " in the state machine of " + name + " (" + place + ")" + others +
            ". A member that is busy for longer than an election timeout loses leadership: make commands " +
            "shorter, or raise ukehi.election.timeout.min", index + 1);
    }

    @Override
    public String roleName()
    {
        return "command-watch";
    }
}
