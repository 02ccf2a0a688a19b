package io.ukehi.node;

/** Which Aeron media driver a node uses. */
public enum DriverMode
{
    /** The node launches one, with a thread of its own. */
    EMBEDDED,

    /** The node launches one and runs it within its duty cycle: the whole node is one thread. */
    INVOKER,

    /** Another process runs one; a setting names its directory. */
    EXTERNAL
}
