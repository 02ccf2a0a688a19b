package io.ukehi.internal.thread;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;

/**
 * Lets a busy duty cycle poll for a moment before it sleeps. Waking a thread takes longer than a member needs for a
 * command, and under load the next message comes soon.
 * <p>
 * It polls only while the pauses between work are short, so heartbeats alone cause no polling. It takes a break from
 * polling if that has found nothing several times in a row.
 * <p>
 * It also polls while a command waits for the disk or for followers, because that work is sure to come. It does so only
 * if that wait is usually shorter than a millisecond, and the command closely follows the one before. Waking is a small
 * part of a longer wait, and rare commands would lose the CPU too often.
 * <p>
 * It yields between two polls, because the thread that it waits for may need this CPU. A thread that does not yield in
 * turn, such as the JVM's compiler, then keeps the CPU for milliseconds. That also causes a break, because the
 * scheduler prefers a woken thread to one that has yielded. The breaks grow while that thread stays.
 * <p>
 * Each thread needs its own instance. Times are in nanoseconds.
 */
public final class PollFirst implements ResetByWork
{
    /** Longest time of polling after work. */
    static final long POLL_NS = TimeUnit.MICROSECONDS.toNanos(100);

    /** Longest polling for a command, longest mean wait of such commands, and longest gap before one. */
    public static final long COMMAND_NS = TimeUnit.MILLISECONDS.toNanos(1);

    /** A longer yield has lost the CPU to a thread that keeps it. */
    static final long LONG_YIELD_NS = TimeUnit.MILLISECONDS.toNanos(1);

    /** Shortest and longest time without polling. */
    static final long BREAK_NS = TimeUnit.MILLISECONDS.toNanos(100);
    static final long MAX_BREAK_NS = 32 * BREAK_NS;

    /** So many pauses in a row that outlast the polling cause a break. */
    static final int MAX_MISSES = 8;

    /** A long yield this soon after a break shows that the other thread is still there. */
    private static final long REPETITION_NS = TimeUnit.MILLISECONDS.toNanos(10);

    /** Pauses include the time to wake the thread, which polling saves. So they may be longer than the polling. */
    private static final long SHORT_PAUSE_NS = 2 * POLL_NS;

    /**
     * The mean is capped, so that about fifteen short pauses start the polling, however long the node was idle before.
     */
    private static final long MAX_MEAN_PAUSE_NS = 10 * POLL_NS;

    /** A longer command counts as this, so that one hiccup of the disk does not end the polling. */
    private static final long MAX_COMMAND_NS = 2 * COMMAND_NS;

    /** The latest pause or command has a weight of one in this many in its moving average. */
    private static final int MEAN_COUNT = 8;

    private final IdleStrategy sleeping;
    private final Runnable yielding;
    private final BooleanSupplier isInFlight;
    private final NanoClock clock;
    private boolean isPausing;
    private long pauseBeganNs;
    private long meanPauseNs = MAX_MEAN_PAUSE_NS;
    private long breakEndNs;
    private long breakNs;
    /** Whether the last wait of this pause was a poll, and whether any was. */
    private boolean isPolling;
    private boolean hasPolled;
    private int missCount;
    /** Commands that overlap count as one. */
    private boolean isInCommand;
    private boolean isCommandClose;
    private long commandBeganNs;
    private long commandEndedNs;
    private long meanCommandNs = MAX_COMMAND_NS;

    /**
     * @param sleeping   waits when this strategy does not poll.
     * @param yielding   lets other threads run between two polls.
     * @param isInFlight whether a command waits for the disk or for followers.
     */
    public PollFirst(
        final IdleStrategy sleeping, final Runnable yielding, final BooleanSupplier isInFlight, final NanoClock clock)
    {
        this.sleeping = sleeping;
        this.yielding = yielding;
        this.isInFlight = isInFlight;
        this.clock = clock;
        breakEndNs = clock.nanoTime();
        commandEndedNs = breakEndNs;
    }

    @Override
    public void idle()
    {
        final long nowNs = clock.nanoTime();
        if (!isPausing)
        {
            beginPause(nowNs);
        }
        final boolean isBusy = meanPauseNs <= SHORT_PAUSE_NS && nowNs - pauseBeganNs < POLL_NS;
        final boolean isEndNear =
            isInCommand && isCommandClose && meanCommandNs <= COMMAND_NS && nowNs - commandBeganNs < COMMAND_NS;
        isPolling = (isBusy || isEndNear) && nowNs - breakEndNs >= 0;
        if (!isPolling)
        {
            sleeping.idle();
            return;
        }
        hasPolled = true;
        yielding.run();
        final long backNs = clock.nanoTime();
        if (backNs - nowNs > LONG_YIELD_NS)
        {
            breakNs = nowNs - breakEndNs < REPETITION_NS ? Math.clamp(2 * breakNs, BREAK_NS, MAX_BREAK_NS) : BREAK_NS;
            breakEndNs = backNs + breakNs;
        }
    }

    @Override
    public void reset()
    {
        if (isPausing)
        {
            endPause(clock.nanoTime());
        }
        sleeping.reset();
    }

    private void beginPause(final long nowNs)
    {
        isPausing = true;
        pauseBeganNs = nowNs;
        final boolean wasInCommand = isInCommand;
        isInCommand = isInFlight.getAsBoolean();
        if (isInCommand && !wasInCommand)
        {
            commandBeganNs = nowNs;
            isCommandClose = nowNs - commandEndedNs <= COMMAND_NS;
        }
        else if (wasInCommand && !isInCommand)
        {
            commandEndedNs = nowNs;
            meanCommandNs += (Math.min(nowNs - commandBeganNs, MAX_COMMAND_NS) - meanCommandNs) / MEAN_COUNT;
        }
    }

    private void endPause(final long nowNs)
    {
        meanPauseNs = Math.min(meanPauseNs + (nowNs - pauseBeganNs - meanPauseNs) / MEAN_COUNT, MAX_MEAN_PAUSE_NS);
        if (isPolling)
        {
            missCount = 0;
        }
        else if (hasPolled && ++missCount >= MAX_MISSES && nowNs - breakEndNs >= 0)
        {
            missCount = 0;
            breakEndNs = nowNs + BREAK_NS;
        }
        isPausing = false;
        hasPolled = false;
    }
}
