package io.ukehi.internal.protocol;

/** The limit for a query, in bytes. */
public final class QueryLength
{
    /** The longest record in a member's queue of queries, less its header. Members of all releases have this limit. */
    public static final int MAX = 128 * 1024 - 24;

    /** The limit and the remedy, for the end of a refusal. */
    public static final String RULE = "a query may have at most " + MAX + " bytes: split it into several";

    private QueryLength()
    {
    }
}
