package io.ukehi.node;

import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * Notices a duty cycle that hangs, so that a supervisor restarts the member. Another thread looks from time to time.
 * <p>
 * A snapshot and the replay at the start never count, however long they take. Their time grows with the state, and a
 * restart would only repeat them, so that the member might never come back.
 */
final class HangWatch implements Agent
{
    /** As long as the watchdog of the package's service allows. */
    static final long LIMIT_NS = TimeUnit.SECONDS.toNanos(60);

    /** The thread looks at least once a second. A longer time between two looks was a pause of the whole process. */
    private static final long MAX_STEP_NS = TimeUnit.SECONDS.toNanos(2);

    private final String name;
    private final CommandWatch.Watched watched;
    private final Supplier<CycleStack> stacks;
    private final NanoClock clock;
    private final ErrorHandler errors;
    private long lookNs;
    private long cycle;
    private long index;
    private long stillNs;
    private volatile String problem;

    /** @param name of the member, for messages. */
    HangWatch(
        final String name,
        final CommandWatch.Watched watched,
        final Supplier<CycleStack> stacks,
        final NanoClock clock,
        final ErrorHandler errors)
    {
        this.name = name;
        this.watched = watched;
        this.stacks = stacks;
        this.clock = clock;
        this.errors = errors;
        lookNs = clock.nanoTime();
    }

    /** Why the member is not live; null while its duty cycle moves. Any thread. */
    String problem()
    {
        return problem;
    }

    @Override
    public int doWork()
    {
        final long nowNs = clock.nanoTime();
        stillNs += Math.min(nowNs - lookNs, MAX_STEP_NS);
        lookNs = nowNs;
        if (watched.cycleCount() != cycle || watched.appliedIndex() != index)
        {
            cycle = watched.cycleCount();
            index = watched.appliedIndex();
            stillNs = 0;
            problem = null;
        }
        else if (stillNs >= LIMIT_NS && null == problem)
        {
            judge(stacks.get());
        }
        return 0;
    }

    private void judge(final CycleStack stack)
    {
        if (stack.frames().isEmpty() || stack.isInSnapshot() || watched.isRecovering())
        {
            stillNs = 0;
            return;
        }
        final String what = "has made no progress for " + TimeUnit.NANOSECONDS.toSeconds(LIMIT_NS) + " s";
        // Anybody can ask for the health, so only the log names the application's code.
        problem = "the member hangs: it " + what;
        errors.onError(new IllegalStateException(name + " " + what + " (" + stack.place() + "), and is no longer " +
            "live. A state machine and its listeners must not wait for locks or for other services: restart the " +
            "member, and correct that"));
    }

    @Override
    public String roleName()
    {
        return "hang-watch";
    }
}
