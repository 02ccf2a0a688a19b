package io.ukehi.internal.aeron.driver;

import io.aeron.Aeron;
import io.aeron.Publication;
import io.aeron.Subscription;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClientDriverTest
{
    /** Longer than the test may take: a thread that sleeps so long is woken by a datagram alone. */
    private static final long FOR_EVER_NS = TimeUnit.HOURS.toNanos(1);

    @TempDir
    private Path directory;

    /** Each message is sent, and arrives, although the threads sleep whenever they find nothing to do. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void shouldSendBeforeItSleepsAndWakeForADatagram(final boolean isPolled)
    {
        try (ClientDriver driver = new ClientDriver(directory.resolve("aeron").toString(), isPolled, FOR_EVER_NS);
            Aeron aeron = Aeron.connect(driver.launch().useConductorAgentInvoker(true));
            Subscription subscription = aeron.addSubscription("aeron:udp?endpoint=localhost:0", 1);
            Publication publication = aeron.addPublication("aeron:udp?endpoint=" + resolved(subscription, driver), 1))
        {
            while (!publication.isConnected() || subscription.hasNoImages())
            {
                run(driver);
                aeron.conductorAgentInvoker().invoke();
            }
            exchange(publication, subscription, driver);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void shouldWakeWithoutADatagramWhenTheClientHoldsCommands(final boolean isPolled)
    {
        try (ClientDriver driver = new ClientDriver(directory.resolve("aeron").toString(), isPolled, FOR_EVER_NS))
        {
            driver.onHeld(1);
            driver.clientIdle(null).idle(0);
        }
    }

    private static void run(final ClientDriver driver)
    {
        driver.onWork();
        driver.doWork();
        Thread.yield();
    }

    private static String resolved(final Subscription subscription, final ClientDriver driver)
    {
        String endpoint = subscription.resolvedEndpoint();
        while (null == endpoint)
        {
            run(driver);
            endpoint = subscription.resolvedEndpoint();
        }
        return endpoint;
    }

    private static void exchange(
        final Publication publication, final Subscription subscription, final ClientDriver driver)
    {
        final IdleStrategy idle = driver.clientIdle(null);
        final UnsafeBuffer message = new UnsafeBuffer(new byte[8]);
        for (int i = 0; i < 1000; i++)
        {
            while (publication.offer(message) < 0)
            {
                run(driver);
            }
            driver.onWork();
            int fragments = 0;
            while (0 == fragments)
            {
                idle.idle(0);
                driver.doWork();
                fragments = subscription.poll((buffer, offset, length, header) -> {}, 1);
            }
        }
    }
}
