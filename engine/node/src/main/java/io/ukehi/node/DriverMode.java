package io.ukehi.node;

/**
 * Which Aeron media driver a node uses.
 * <p>
 * With Aeron 1.52, the driver keeps a core busy and opens no new stream while it waits for a slow name server. Open
 * streams go on. The range of Aeron versions that Ukehi supports applies only to the jars in Ukehi's own process.
 */
public enum DriverMode
{
    /** The node launches its own media driver, which runs on a separate thread. */
    EMBEDDED,

    /** The node launches its own media driver and runs it within the duty cycle, so that both share one thread. */
    INVOKER,

    /** Another process runs the media driver. {@link NodeContext#aeronDirectoryName(String)} names its directory. */
    EXTERNAL
}
