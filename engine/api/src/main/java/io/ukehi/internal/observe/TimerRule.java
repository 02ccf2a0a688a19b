package io.ukehi.internal.observe;

/**
 * Tells a machine with tables that a timer is of an old log, in which a refused timer did not fire again. As with
 * {@link RestoreCount}, the engine says that through the thread of the callback.
 */
public final class TimerRule
{
    private static final ThreadLocal<boolean[]> OF_THREAD = ThreadLocal.withInitial(() -> new boolean[1]);

    private TimerRule()
    {
    }

    /** Whether the callback that this thread is in has the old rule. */
    public static boolean isOld()
    {
        return OF_THREAD.get()[0];
    }

    public static void isOld(final boolean isOld)
    {
        OF_THREAD.get()[0] = isOld;
    }
}
