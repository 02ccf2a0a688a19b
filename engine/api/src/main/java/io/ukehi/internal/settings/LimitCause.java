package io.ukehi.internal.settings;

/**
 * What sets a member's capacity, and what would raise it. Members tell clients the cause of an agreed limit as a
 * <b>code</b>, which also has the member's id. The code 0 means that the cause is not known.
 */
public enum LimitCause
{
    DISK("disk", "enlarge the data directory's volume"),
    STATE_MEMORY("memory", "raise -XX:MaxDirectMemorySize (or the capacity that the program sets)"),
    HEAP("heap", "raise -Xmx"),
    MEMORY("memory", "add memory or set ukehi.keys.limit"),
    TIMER_SETTING("ukehi.timer.limit", "raise that setting"),
    KEYS_SETTING("ukehi.keys.limit", "raise that setting"),
    /** The leader does not know the member's capacity. */
    ABSENCE("absence", "start or remove that member");

    private static final LimitCause[] ALL = values();

    /** What to do at a member to raise its capacity. */
    public final String remedy;
    private final String resource;

    LimitCause(final String resource, final String remedy)
    {
        this.resource = resource;
        this.remedy = remedy;
    }

    /** The code for this cause at a member. */
    public long at(final int memberId)
    {
        return (long)memberId << Byte.SIZE | ordinal();
    }

    /** Returns words such as "the disk of member 2". */
    public static String name(final long code)
    {
        return "the " + of(code).resource + " of member " + (code >> Byte.SIZE);
    }

    /** Returns sentences that say what sets a limit, and what would raise it. Any code will do. */
    public static String explain(final long code)
    {
        if (code >> Byte.SIZE <= 0 || (code & 0xFF) >= ALL.length)
        {
            return "A voter's memory, disk or settings set the limit, and \"ukehi status\" says which";
        }
        return "The limit is set by " + name(code) + ". To raise it, " + of(code).remedy +
            (ABSENCE == of(code) ? "" : " on each voter that has no more room");
    }

    private static LimitCause of(final long code)
    {
        return ALL[(int)(code & 0xFF)];
    }
}
