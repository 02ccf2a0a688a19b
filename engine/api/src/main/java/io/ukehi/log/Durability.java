package io.ukehi.log;

/** When an appended entry counts as durable. The node always fsyncs its term and vote, at every level. */
public enum Durability
{
    /**
     * An entry counts as durable at once, and the operating system writes it to the disk later. It survives a crash of
     * the process, but not a crash of the machine.
     */
    ASYNC,

    /**
     * An entry is durable when an fsync has covered it. A flusher continuously fsyncs the entries that have
     * accumulated, so the duty cycle never waits.
     */
    BATCH,

    /** An entry is durable when the append returns. The duty cycle fsyncs each batch before it continues. */
    EVERY
}
