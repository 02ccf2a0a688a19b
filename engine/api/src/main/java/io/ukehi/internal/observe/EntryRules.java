package io.ukehi.internal.observe;

/**
 * Tells a machine with tables the rules of the present entry: how far its unique ids must have jumped, and whether
 * the log is an old one. A member or a mirror says that through the thread of a callback, because a user's wrapper
 * may replace the services, and must not change the state by that.
 * <p>
 * The rules are a sum of flags. Notes of snapshots and the records for mirrors have them, so they never change.
 */
public final class EntryRules
{
    /** The term shows the number of restores and recoveries of the quorum, and unique ids jump by that count. */
    public static final int ID_JUMPS = 1;
    /** The term follows the time of day, and takes the place of the count. Only an old log goes by the count. */
    public static final int TIMED_TERM = 2;
    /** In an old log a refused timer did not fire again, and the refusal at the state's limit had other words. */
    public static final int OLD_LOG = 4;

    /** A procedure skips at least so many timed terms, or so many other ones. They must never change. */
    public static final long TIMED_SKIP = 8;
    public static final long COUNTED_SKIP = 1 << 20;

    /** An array, so that setting allocates nothing, and a thread keeps no class of Ukehi. */
    private static final ThreadLocal<long[]> OF_THREAD = ThreadLocal.withInitial(() -> new long[2]);

    private EntryRules()
    {
    }

    /** A callback begins. Most entries have none of the flags, and then this costs nothing. */
    public static void enter(final int rules, final long term)
    {
        if (0 != rules)
        {
            final long[] values = OF_THREAD.get();
            values[0] = rules;
            values[1] = term;
        }
    }

    /** The callback with these rules has ended. */
    public static void leave(final int rules)
    {
        if (0 != rules)
        {
            OF_THREAD.get()[0] = 0;
        }
    }

    /** The count for {@link #ID_JUMPS}, or 0. A restore from an archive also counts those that it replaces. */
    public static long restoreCount()
    {
        return termIf(ID_JUMPS) / COUNTED_SKIP;
    }

    /** The term for {@link #TIMED_TERM}, or 0. */
    public static long timedTerm()
    {
        return termIf(TIMED_TERM);
    }

    public static boolean isOldLog()
    {
        return 0 != (OF_THREAD.get()[0] & OLD_LOG);
    }

    private static long termIf(final int flag)
    {
        final long[] values = OF_THREAD.get();
        return 0 == (values[0] & flag) ? 0 : values[1];
    }
}
