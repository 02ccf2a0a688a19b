package io.ukehi.benchmarks.cluster;

import io.aeron.Aeron;
import io.aeron.Publication;
import io.aeron.Subscription;
import io.ukehi.internal.aeron.driver.ClientDriver;
import org.agrona.CloseHelper;
import org.agrona.concurrent.IdleStrategy;

/**
 * The streams of a member of the {@link FloorSystem}, or of its client, which is number 0. As in Ukehi, the owner's
 * thread runs the media driver, and sleeps until a datagram arrives. A stream's id follows from its sender.
 */
final class FloorLinks implements AutoCloseable
{
    private static final int FIRST_STREAM = 3000;

    private final ClusterSettings settings;
    private final int ownId;
    private final ClientDriver driver;
    private final Aeron aeron;

    FloorLinks(final ClusterSettings settings, final int ownId)
    {
        this.settings = settings;
        this.ownId = ownId;
        driver = new ClientDriver(settings.driverDirectory(ownId), true);
        aeron = Aeron.connect(driver.launch());
    }

    Publication to(final int id)
    {
        return aeron.addExclusivePublication(channel(id), FIRST_STREAM + ownId);
    }

    Subscription from(final int id)
    {
        return aeron.addSubscription(channel(ownId), FIRST_STREAM + id);
    }

    private String channel(final int id)
    {
        return "aeron:udp?term-length=4m|endpoint=localhost:" + settings.port(id, 0);
    }

    int invoke()
    {
        return driver.doWork() + aeron.conductorAgentInvoker().invoke();
    }

    IdleStrategy idleStrategy()
    {
        return driver.clientIdle(settings.newIdleStrategy());
    }

    /** Any thread may end the sleep of the owner's. */
    void wake()
    {
        driver.wakeClient();
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(aeron, driver);
    }
}
