package io.ukehi.log;

/** How the log passes its entries to the operating system. The files are the same, so any start may change the mode. */
public enum WriteMode
{
    /**
     * The log stores batches into a shared mapping of its segment: all of them without fsyncs, and otherwise those of
     * 64 KiB or more. That is quicker only for short batches without fsyncs. While such a store waits for the file
     * system, the JVM cannot collect garbage, so a stalled or frozen disk may stop all its threads. Mapped pages also
     * count as resident memory, for up to three more segments.
     * <p>
     * Use it only on ext4, XFS or tmpfs. A file system that copies on write may accept a store for which it has no
     * room, and only an fsync reports that loss.
     */
    MAPPED,

    /** The log writes each batch with a system call ({@code pwrite}). This is the default. */
    SYSTEM_CALL
}
