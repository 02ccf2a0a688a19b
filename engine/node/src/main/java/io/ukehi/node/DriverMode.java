package io.ukehi.node;

/** Which Aeron media driver a node uses. */
public enum DriverMode
{
    /** The node launches its own media driver, which runs on a separate thread. */
    EMBEDDED,

    /** The node launches its own media driver and runs it within the duty cycle, so that both share one thread. */
    INVOKER,

    /** Another process runs the media driver. {@link NodeContext#aeronDirectoryName(String)} names its directory. */
    EXTERNAL
}
