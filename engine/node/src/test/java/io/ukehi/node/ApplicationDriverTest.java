package io.ukehi.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.aeron.Aeron;
import io.aeron.Publication;
import io.aeron.Subscription;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.ukehi.internal.os.FreePorts;
import java.nio.file.Path;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The driver of an application, as the Javadoc of {@link DriverSockets} shows it. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ApplicationDriverTest
{
    private static final int STREAM = 7;

    @TempDir
    private Path directory;

    @Test
    void shouldCarryAMessageWhenTheApplicationInvokesIt()
    {
        final String channel = "aeron:udp?endpoint=localhost:" + FreePorts.pick();
        final DriverSockets sockets = new DriverSockets();
        try (MediaDriver driver = MediaDriver.launch(sockets.applyTo(new MediaDriver.Context()
            .aeronDirectoryName(directory.resolve("driver").toString()).threadingMode(ThreadingMode.INVOKER)));
            Aeron aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(driver.aeronDirectoryName())
                .useConductorAgentInvoker(true).driverAgentInvoker(driver.sharedAgentInvoker()));
            Subscription subscription = aeron.addSubscription(channel, STREAM);
            Publication publication = aeron.addPublication(channel, STREAM))
        {
            final InvokedDriver invoked = new InvokedDriver(driver.sharedAgentInvoker(), sockets);
            final UnsafeBuffer message = new UnsafeBuffer(new byte[Long.BYTES]);
            while (publication.offer(message) < 0)
            {
                invoked.invoke();
                aeron.conductorAgentInvoker().invoke();
            }
            invoked.flush();
            final int[] length = new int[1];
            while (0 == subscription.poll((buffer, offset, size, header) -> length[0] = size, 1))
            {
                invoked.invoke();
            }
            assertEquals(Long.BYTES, length[0]);
        }
    }
}
