package io.ukehi.internal.observe;

/** The messages of a state machine that only a log subscriber feeds. */
public final class Unsent
{
    /** Its services give each message this number. Unlike their class, that shows through a user's wrapper. */
    public static final long NUMBER = Long.MAX_VALUE;

    private Unsent()
    {
    }
}
