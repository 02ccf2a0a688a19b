package io.ukehi.internal.thread;

import io.ukehi.internal.os.Platform;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.concurrent.NanoClock;

/**
 * Runs the code that a failover will need on a thread of its own, so that the JVM has compiled it by then. A process
 * plays each kind of scene once, because all its members and clients share the compiled code.
 * <p>
 * It takes only spare time. Java cannot lower the priority of a thread on Linux. So the thread offers its CPU after
 * each step, and then pauses for as long as others have used it. A container's quota does not show that way, so
 * the thread also pauses for at least as long as it has worked.
 */
public final class Rehearsal implements AutoCloseable
{
    /** What is rehearsed. Only the rehearsal's thread calls it. */
    public interface Scene extends AutoCloseable
    {
        /** Asked before the first step, and then several times a second. */
        Need need();

        /** Does a short step, and returns whether that has run the code which is rehearsed. */
        boolean play() throws IOException;

        /** All rounds are played. */
        default void onDone()
        {
        }

        /** Also called after an error, and if no step was played. */
        @Override
        void close();
    }

    /** When a scene should be played. */
    public enum Need
    {
        NOW, LATER, NEVER
    }

    public static final String THREAD_NAME = "ukehi-warm-up";

    /** The JVM's second compiler takes a method after 5,000 calls, and after more while its queue is long. */
    private static final int ROUNDS = 15_000;
    /** That compiler needs some seconds, and drops the methods from its queue that no longer run. */
    private static final long STEP_NS = TimeUnit.MICROSECONDS.toNanos(400);
    /** The compilers are busy with the start for so long, and a program that ends sooner needs no rehearsal. */
    private static final long DELAY_NS = TimeUnit.SECONDS.toNanos(6);
    private static final long MAX_DURATION_NS = TimeUnit.MINUTES.toNanos(3);
    /** Also the longest pause, which must be shorter than the timeouts of a scene. */
    private static final long ASK_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long SLICE_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long CLOSE_TIMEOUT_MS = 10_000;

    private static final Set<Class<?>> TAKEN = ConcurrentHashMap.newKeySet();

    private final Scene scene;
    private final NanoClock clock;
    private final Thread thread = new NodeThread(this::run, THREAD_NAME);
    private volatile boolean isClosed;
    private int roundCount;

    public Rehearsal(final Scene scene, final NanoClock clock)
    {
        this.scene = scene;
        this.clock = clock;
    }

    /**
     * Does nothing if the process has had a rehearsal of this kind, or if its JVM uses only the first compiler, which
     * is quick.
     */
    public void start()
    {
        try
        {
            if (Platform.HAS_SECOND_COMPILER && TAKEN.add(scene.getClass()))
            {
                thread.start();
            }
        }
        catch (final OutOfMemoryError ignore)
        {
            // The system has no thread to spare.
        }
    }

    private void run()
    {
        pause(DELAY_NS);
        perform(ROUNDS);
        if (isClosed)
        {
            // The next member or client tries again.
            TAKEN.remove(scene.getClass());
        }
    }

    void perform(final int rounds)
    {
        final long endNs = clock.nanoTime() + MAX_DURATION_NS;
        try (scene)
        {
            Need need = Need.NOW;
            while (!isClosed && Need.NEVER != need && roundCount < rounds && clock.nanoTime() - endNs < 0)
            {
                need = scene.need();
                if (Need.NOW == need)
                {
                    playUntil(clock.nanoTime() + ASK_INTERVAL_NS);
                }
                pause(Need.LATER == need ? ASK_INTERVAL_NS : 0);
            }
            if (roundCount >= rounds)
            {
                scene.onDone();
            }
        }
        catch (final Throwable thrown)
        {
            // Everything works without a rehearsal, only more slowly in the first seconds after a failover.
            System.getLogger("io.ukehi").log(System.Logger.Level.DEBUG, "the warm-up has ended early", thrown);
        }
    }

    private void playUntil(final long endNs) throws IOException
    {
        for (long beganNs = clock.nanoTime(); beganNs - endNs < 0 && !isClosed; beganNs = clock.nanoTime())
        {
            long nowNs = beganNs;
            long givenNs = 0;
            long dueNs = beganNs;
            while (nowNs - beganNs < SLICE_NS && dueNs - beganNs < 2 * SLICE_NS)
            {
                roundCount += scene.play() ? 1 : 0;
                dueNs += STEP_NS;
                final long playedNs = clock.nanoTime();
                Thread.yield();
                nowNs = clock.nanoTime();
                givenNs += nowNs - playedNs;
            }
            pause(Math.min(ASK_INTERVAL_NS, Math.max(Math.max(givenNs, nowNs - beganNs - givenNs), dueNs - nowNs)));
        }
    }

    private void pause(final long pauseNs)
    {
        final long endNs = clock.nanoTime() + pauseNs;
        for (long leftNs = pauseNs; leftNs > 0 && !isClosed; leftNs = endNs - clock.nanoTime())
        {
            LockSupport.parkNanos(leftNs);
        }
    }

    /** Ends the rehearsal, and waits until the scene is closed. */
    @Override
    public void close()
    {
        isClosed = true;
        LockSupport.unpark(thread);
        try
        {
            thread.join(CLOSE_TIMEOUT_MS);
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();
        }
    }
}
