package io.ukehi.internal.protocol;

/** The limit for a command, a query or a reply, in bytes. */
public final class CommandLength
{
    /** 1 MiB, less room for the headers of a message and of an entry. */
    public static final int DEFAULT = 1024 * 1024 - 1024;

    private CommandLength()
    {
    }
}
