package io.ukehi.log;

/** How the log passes its entries to the operating system. The files are the same, so any start may change the mode. */
public enum WriteMode
{
    /**
     * The faster mode for the {@link Durability}: {@link #MAPPED} with {@code ASYNC} on ext4, XFS and tmpfs, and
     * otherwise {@link #SYSTEM_CALL}.
     */
    AUTO,

    /**
     * The log stores each batch into a shared mapping of its segment. While such a store waits for the file system, the
     * JVM cannot collect garbage, so a stalled or frozen disk may stop all its threads.
     */
    MAPPED,

    /** The log writes each batch with a system call ({@code pwrite}). */
    SYSTEM_CALL
}
