package io.ukehi.node;

import io.aeron.driver.MediaDriver;
import io.ukehi.internal.aeron.version.AeronVersions;

/**
 * Makes a media driver read silent sockets less often. Each node does this with its own driver. An application can do
 * it with the driver of its client, above all if it invokes that driver itself. Use one instance for each driver:
 * <pre>{@code
 * DriverSockets sockets = new DriverSockets();
 * MediaDriver driver = MediaDriver.launch(sockets.applyTo(
 *     new MediaDriver.Context().threadingMode(ThreadingMode.INVOKER)));
 * InvokedDriver invoked = new InvokedDriver(driver.sharedAgentInvoker(), sockets);
 * }</pre>
 */
public final class DriverSockets
{
    final io.ukehi.internal.aeron.socket.DriverSockets sockets = new io.ukehi.internal.aeron.socket.DriverSockets();

    /**
     * Sets up a driver's context before the driver is launched. If Aeron's own system properties supply the channel
     * endpoints, this method leaves those in place.
     *
     * @return the same context.
     */
    public MediaDriver.Context applyTo(final MediaDriver.Context context)
    {
        AeronVersions.check();
        return sockets.applyTo(context);
    }
}
