package io.ukehi.internal.thread;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Finds out whether the heap has room, and waits until it has. A state that has filled the heap never gives any back,
 * so this class keeps a reserve for the whole process, and releases it after some seconds without room. Any thread.
 */
final class HeapRoom
{
    /** G1 allocates only in free regions. It divides the heap into at least 1,024 of them, with 1 to 32 MiB each. */
    private static final int RESERVE_LENGTH =
        Math.clamp(Runtime.getRuntime().maxMemory() / 1024, 2 * 1024 * 1024, 64 * 1024 * 1024) - 1024;
    private static final int PROBE_LENGTH = 256 * 1024;
    private static final int MAX_CAUSES = 16;
    private static final long MIN_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(50);
    /** Each look at a full heap costs the program a full collection. */
    private static final long MAX_PAUSE_NS = TimeUnit.SECONDS.toNanos(1);

    /** The class loader allocates when it is first asked for a class, even for one of the JDK. */
    private static final List<Class<?>> LOADED_IN_ADVANCE =
        List.of(OutOfMemoryError.class, Throwable.class, Thread.class, LockSupport.class, Math.class);

    private static volatile byte[] reserve;
    /** A field, because the compiler would remove an allocation that nobody can see. */
    private static volatile byte[] probe;

    private HeapRoom()
    {
    }

    static void keepReserve()
    {
        try
        {
            if (null == reserve)
            {
                reserve = new byte[RESERVE_LENGTH];
            }
        }
        catch (final OutOfMemoryError ignore)
        {
            // The next node or client tries again.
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
     */
    static void await()
    {
        boolean isInterrupted = false;
        boolean hadRoom = false;
        long pauseNs = MIN_PAUSE_NS;
        for (boolean hasRoom = isThere(); !(hadRoom && hasRoom); hasRoom = isThere())
        {
            if (!hasRoom)
            {
                pauseNs = Math.min(2 * pauseNs, MAX_PAUSE_NS);
                if (MAX_PAUSE_NS == pauseNs)
                {
                    // Not earlier, because the thread that has filled the heap may not have got its error yet.
                    reserve = null;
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
