package io.ukehi.internal.protocol;

/** The limit for a command, a query or a reply, in bytes. */
public final class CommandLength
{
    /**
     * 1 MiB, less room for the headers of a message and of an entry. It must never change, because the store and typed
     * machines refuse longer commands and replies, and members of all releases must refuse the same ones.
     */
    public static final int DEFAULT = 1024 * 1024 - 1024;

    private CommandLength()
    {
    }
}
