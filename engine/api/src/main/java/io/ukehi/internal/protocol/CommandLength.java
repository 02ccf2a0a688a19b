package io.ukehi.internal.protocol;

/** The limit for a command or a reply, in bytes. */
public final class CommandLength
{
    /**
     * 1 MiB, less room for the headers of a message and of an entry. It must never change, because the store and typed
     * machines refuse longer commands and replies, and members of all releases must refuse the same ones.
     */
    public static final int DEFAULT = 1024 * 1024 - 1024;

    /** Aeron's longest message, for any length of a term buffer. */
    public static final int MAX_MESSAGE = 16 * 1024 * 1024;

    /** The highest limit that can be set: the longest message, less room for the headers. */
    public static final int MAX = MAX_MESSAGE - 1024;

    private CommandLength()
    {
    }
}
