package io.ukehi.internal.thread;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Finds out whether the heap has room, and waits until it has. A state that has filled the heap never gives any back,
 * so this class keeps reserves for the last steps of threads. Any thread.
 */
final class HeapRoom
{
    /** G1 allocates only in free regions. They have 1 to 32 MiB, and beyond 1 MiB at most this part of the heap. */
    private static final long REGION_LENGTH =
        Math.clamp(Runtime.getRuntime().maxMemory() / 1024, 1024 * 1024, 32 * 1024 * 1024);

    /** For any thread that ends. */
    static final Reserve COMMON = new Reserve(2);
    /** A state that still grows takes the common reserve if another thread meets the full heap first. */
    static final Reserve OF_DUTY_CYCLES = new Reserve(4);

    private static final int PROBE_LENGTH = 256 * 1024;
    private static final int MAX_CAUSES = 16;
    private static final long MIN_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(50);
    /** Each look at a full heap costs the program a full collection. */
    private static final long MAX_PAUSE_NS = TimeUnit.SECONDS.toNanos(1);

    /** The class loader allocates when it is first asked for a class, even for one of the JDK. */
    private static final List<Class<?>> LOADED_IN_ADVANCE =
        List.of(OutOfMemoryError.class, Throwable.class, Thread.class, LockSupport.class, Math.class);

    /** A field, because the compiler would remove an allocation that nobody can see. */
    private static volatile byte[] probe;

    private HeapRoom()
    {
    }

    /** Memory that the whole process shares. */
    static final class Reserve
    {
        /** A released reserve is taken again only if so many times its length have become free. */
        private static final int ROOM_FACTOR = 4;

        private final int length;
        private volatile byte[] bytes;
        /** A full heap may show free bytes that nobody can use, and a vain attempt costs a full collection. */
        private volatile long neededLength;

        private Reserve(final int regionCount)
        {
            // The array's header must not begin another region.
            length = (int)Math.min(regionCount * REGION_LENGTH, Runtime.getRuntime().maxMemory() / 16) - 1024;
        }

        /** Takes the memory unless it has it, or last steps may still need it. */
        void keep()
        {
            try
            {
                if (null == bytes && freeLength() >= neededLength)
                {
                    bytes = new byte[length];
                }
            }
            catch (final OutOfMemoryError ignore)
            {
                release();
            }
        }

        private void release()
        {
            neededLength = Math.min(freeLength() + (long)ROOM_FACTOR * length, Runtime.getRuntime().maxMemory() / 2);
            bytes = null;
        }

        private static long freeLength()
        {
            final Runtime runtime = Runtime.getRuntime();
            return runtime.maxMemory() - runtime.totalMemory() + runtime.freeMemory();
        }
    }

    /** Whether an error or one of its causes is a lack of memory. That may also be direct memory, or a thread. */
    static boolean mayLack(final Throwable thrown)
    {
        Throwable cause = thrown;
        for (int i = 0; i < MAX_CAUSES && null != cause && !(cause instanceof OutOfMemoryError); i++)
        {
            cause = cause.getCause();
        }
        return cause instanceof OutOfMemoryError;
    }

    static boolean isThere()
    {
        try
        {
            probe = new byte[PROBE_LENGTH];
            probe = null;
            return true;
        }
        catch (final OutOfMemoryError ignore)
        {
            return false;
        }
    }

    /**
     * Returns when two looks in a row have found room. One is not enough, because a thread that still fills the heap
     * takes the reserve within a moment, and a class that fails to initialize then is unusable for ever. Keeps the
     * interrupt flag.
     *
     * @param reserve is released with the common one after a second without room; null if the caller can wait.
     */
    static void await(final Reserve reserve)
    {
        boolean isInterrupted = false;
        boolean hadRoom = false;
        long pauseNs = MIN_PAUSE_NS;
        for (boolean hasRoom = isThere(); !(hadRoom && hasRoom); hasRoom = isThere())
        {
            if (!hasRoom)
            {
                pauseNs = Math.min(2 * pauseNs, MAX_PAUSE_NS);
                if (MAX_PAUSE_NS == pauseNs && null != reserve)
                {
                    // Not earlier, because the thread that has filled the heap may not have got its error yet.
                    COMMON.release();
                    reserve.release();
                }
            }
            hadRoom = hasRoom;
            isInterrupted |= Thread.interrupted();
            LockSupport.parkNanos(hasRoom ? MIN_PAUSE_NS : pauseNs);
        }
        if (isInterrupted)
        {
            Thread.currentThread().interrupt();
        }
    }
}
