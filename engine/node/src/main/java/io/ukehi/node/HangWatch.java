package io.ukehi.node;

import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * Notices a duty cycle that hangs, so that a supervisor restarts the member. A helper thread looks from time to time.
 * So does each thread that asks, because the helper may wait for the same lock or disk as the duty cycle.
 * <p>
 * A snapshot never counts, however long it takes, and neither does the start: loading the state, and applying the
 * entries that the log had then. Their time grows with the state, and a restart would only repeat them. So a command
 * that needs minutes costs one restart, and not one after the other.
 */
final class HangWatch implements Agent
{
    /** As long as the watchdog of the package's service allows. */
    static final long LIMIT_NS = TimeUnit.SECONDS.toNanos(60);

    /** A longer time between two looks may have been a pause of the whole process. */
    private static final long MAX_STEP_NS = TimeUnit.SECONDS.toNanos(10);
    private static final String WHAT = "has made no progress for " + TimeUnit.NANOSECONDS.toSeconds(LIMIT_NS) + " s";

    private final String name;
    private final CommandWatch.Watched watched;
    private final long startIndex;
    private final Supplier<CycleStack> stacks;
    private final NanoClock clock;
    private final ErrorHandler errors;
    private long lookNs;
    private long cycle;
    private long index;
    private long stillNs;
    /** Where the duty cycle hangs; null while it moves. */
    private String place;
    /** Helper thread. */
    private boolean isReported;

    /**
     * @param name       of the member, for messages.
     * @param startIndex the last index of the log at the start.
     * @param stacks     supplies null while no thread is to run the cycle.
     */
    HangWatch(
        final String name,
        final CommandWatch.Watched watched,
        final long startIndex,
        final Supplier<CycleStack> stacks,
        final NanoClock clock,
        final ErrorHandler errors)
    {
        this.name = name;
        this.watched = watched;
        this.startIndex = Math.max(1, startIndex);
        this.stacks = stacks;
        this.clock = clock;
        this.errors = errors;
        lookNs = clock.nanoTime();
    }

    /** Why the member is not live; null while its duty cycle moves. Any thread. */
    String problem()
    {
        // Anybody can ask for the health, so only the log names the application's code.
        return null == look() ? null : "the member hangs: it " + WHAT;
    }

    @Override
    public int doWork()
    {
        final String found = look();
        if (null != found && !isReported)
        {
            errors.onError(new IllegalStateException(name + " " + WHAT + " (" + found + "), and is no longer live. A " +
                "state machine and its listeners must not wait for locks or for other services: restart the member, " +
                "and correct that"));
        }
        isReported = null != found;
        return 0;
    }

    private synchronized String look()
    {
        final long nowNs = clock.nanoTime();
        stillNs += Math.min(nowNs - lookNs, MAX_STEP_NS);
        lookNs = nowNs;
        if (watched.cycleCount() != cycle || watched.appliedIndex() != index)
        {
            cycle = watched.cycleCount();
            index = watched.appliedIndex();
            stillNs = 0;
            place = null;
        }
        else if (stillNs >= LIMIT_NS && null == place)
        {
            final CycleStack stack = watched.isRecovering() ? null : stacks.get();
            final boolean isExcused = null == stack || stack.isInSnapshot() || index < startIndex && stack.isAtState();
            place = isExcused ? null : stack.place();
            stillNs = 0;
        }
        return place;
    }

    @Override
    public String roleName()
    {
        return "hang-watch";
    }
}
