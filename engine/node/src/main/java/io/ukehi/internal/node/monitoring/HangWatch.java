package io.ukehi.internal.node.monitoring;

import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * Notices a duty cycle that hangs, so that a supervisor restarts the member. A helper thread looks from time to time.
 * So does each thread that asks, because the helper may wait for the same lock or disk as the duty cycle.
 * <p>
 * The log always names the place at which a cycle has stayed for a minute. The time of some work grows with the state,
 * and a restart would only repeat it: taking or loading a snapshot, and applying the entries that the log had at the
 * start. The member stays live in such work while its thread computes or moves on. If the thread waits at one place,
 * the member hangs. While it loads or replays, that takes ten minutes, because each of many records or commands may
 * wait for another service at the same place.
 */
public final class HangWatch implements Agent
{
    /** As long as the watchdog of the package's service allows. */
    static final long LIMIT_NS = TimeUnit.SECONDS.toNanos(60);

    static final long LOADING_LIMIT_NS = 10 * LIMIT_NS;

    private static final long STACK_INTERVAL_NS = TimeUnit.SECONDS.toNanos(5);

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
    /** The time since the last cycle or entry, and its values at the last look at the stack and at the last move. */
    private long stillNs;
    private long stackNs;
    private long movedNs;
    /** Null while the duty cycle moves, or no thread is to run it. */
    private CycleStack stack;
    private State state = State.MOVING;
    /** The place in that stack, and the value of {@link #stillNs} at which the thread came there. */
    private String place;
    private long placeNs;
    /** Helper thread. Null if the present standstill is not reported. */
    private News reported;

    private record News(State state, String place, String text)
    {
    }

    private enum State
    {
        MOVING, EXCUSED, HANGING
    }

    /**
     * @param name       of the member, for messages.
     * @param startIndex the last index of the log at the start.
     * @param stacks     supplies null while no thread is to run the cycle.
     */
    public HangWatch(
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
    public String problem()
    {
        // Anybody can ask for the health, so only the log names the application's code.
        return State.HANGING == look() ? "the member hangs: it " + WHAT : null;
    }

    @Override
    public int doWork()
    {
        final News news = news();
        if (null != news)
        {
            errors.onError(new IllegalStateException(news.text));
            // Only now, because the report may lack memory.
            reported = news;
        }
        return 0;
    }

    /** What the log does not say yet; null if there is nothing. */
    private synchronized News news()
    {
        if (State.MOVING == look())
        {
            reported = null;
            return null;
        }
        // A step that is excused may get stuck later, in a call that the JVM shows as running.
        final boolean isAtNewPlace = null != reported && State.EXCUSED == state && stillNs - placeNs >= LIMIT_NS &&
            !place.equals(reported.place);
        if (null != reported && state == reported.state && !isAtNewPlace)
        {
            return null;
        }
        return new News(state, place, State.HANGING == state ?
            name + " " + WHAT + " (" + place + "), and is no longer live. A state machine and its " +
            "listeners must not wait for locks or for other services: restart the member, and remove that wait" :
            name + " has been in one step of a snapshot or of its start for " +
            TimeUnit.NANOSECONDS.toSeconds(stillNs) + " s (" + place + "), and does nothing else meanwhile. " +
            "It still counts as live. If the step does not end, restart the member, and correct that code");
    }

    private synchronized State look()
    {
        final long nowNs = clock.nanoTime();
        stillNs += Math.min(nowNs - lookNs, MAX_STEP_NS);
        lookNs = nowNs;
        if (watched.cycleCount() != cycle || watched.appliedIndex() != index)
        {
            cycle = watched.cycleCount();
            index = watched.appliedIndex();
            reset();
        }
        else if (stillNs - stackNs >= STACK_INTERVAL_NS)
        {
            onStack(stacks.get());
        }
        return state;
    }

    private void reset()
    {
        stillNs = 0;
        stackNs = 0;
        movedNs = 0;
        stack = null;
        place = null;
        state = State.MOVING;
    }

    private void onStack(final CycleStack present)
    {
        if (null == present)
        {
            reset();
            return;
        }
        movedNs = null != stack && present.hasMovedSince(stack) ? stillNs : movedNs;
        final String presentPlace = present.place();
        placeNs = presentPlace.equals(place) ? placeNs : stillNs;
        place = presentPlace;
        stack = present;
        stackNs = stillNs;
        // Only a new cycle or entry ends a hang, so that a loop around a wait is reported once.
        if (stillNs >= LIMIT_NS && State.HANGING != state)
        {
            state = isExcused() ? State.EXCUSED : State.HANGING;
        }
    }

    private boolean isExcused()
    {
        final long waitedNs = stillNs - movedNs;
        if (watched.isRecovering() || stack.isLoading() || index < startIndex && stack.isAtState())
        {
            return waitedNs < LOADING_LIMIT_NS;
        }
        return stack.isInSnapshot() && waitedNs < LIMIT_NS;
    }

    @Override
    public String roleName()
    {
        return "hang-watch";
    }
}
