package io.ukehi.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.CncFileDescriptor;
import io.aeron.CommonContext;
import io.aeron.driver.MediaDriver;
import io.ukehi.codecs.client.QueryCode;
import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.internal.aeron.TestDrivers;
import io.ukehi.internal.os.Jvm;
import io.ukehi.raft.ReadConsistency;
import java.io.File;
import java.io.IOException;
import java.nio.MappedByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.ManyToOneRingBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The media driver that a client shares with others ends, and another one is started in its place. */
@Timeout(60)
class DriverRestartTest
{
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[64]);
    private final Ends ends = new Ends();
    private final String directory = CommonContext.generateRandomDirName();
    private FakeCluster cluster;
    private MediaDriver driver;
    private Process process;

    @BeforeEach
    void launch()
    {
        cluster = new FakeCluster();
        cluster.lead(2, 5);
    }

    @AfterEach
    void close() throws InterruptedException
    {
        cluster.close();
        CloseHelper.close(driver);
        if (null != process)
        {
            process.destroyForcibly().waitFor();
        }
        IoUtil.delete(new File(directory), true);
    }

    private Process startDriver() throws IOException
    {
        return Jvm.with("-Daeron.dir=" + directory, "-Daeron.threading.mode=SHARED",
            "-Daeron.dir.delete.on.start=true").program(MediaDriver.class).inheritIO().start();
    }

    private ClientContext context()
    {
        // Without an error handler: Aeron's own would end this process when the driver is gone.
        return cluster.context().aeronDirectoryName(directory);
    }

    private long offer(final UkehiClient client)
    {
        return client.offer(buffer, 0, buffer.capacity());
    }

    @Tag("long")
    @Test
    void shouldGoOnWithItsSessionWhenTheDriverIsStartedAgain()
    {
        driver = TestDrivers.launch(directory);
        final UkehiClient client = cluster.connect(context());
        final long sessionId = client.sessionId();
        final long first = offer(client);
        cluster.await(client, ends, "a reply", () -> ends.has(first));
        cluster.node(2).handler = FakeNode.SILENT;
        final long second = offer(client);
        cluster.await(client, ends, "the command", () -> 2 == cluster.node(2).commands.size());
        driver.close();
        cluster.await(client, ends, "the loss", () -> UkehiClient.State.CONNECTING == client.state());
        cluster.run(client, ends, 300);
        assertEquals(UkehiClient.NOT_CONNECTED, offer(client));
        cluster.node(2).handler = FakeNode.ECHO;
        driver = TestDrivers.launch(directory);
        cluster.await(client, ends, "the reply to what was in flight", () -> ends.has(second));
        assertEquals(Outcome.COMMITTED, ends.of(second).outcome());
        assertEquals(sessionId, client.sessionId());
        assertEquals(1, client.stats().driversLost());
        assertEquals(0, client.stats().sessionsLost());
        final long third = offer(client);
        assertEquals(3, third);
        cluster.await(client, ends, "the third", () -> ends.has(third));
    }

    @Tag("long")
    @Test
    void shouldNotWaitForTheTimeoutOfADriverThatWasKilledAndStartedAgain() throws Exception
    {
        process = startDriver();
        final UkehiClient client = cluster.connect(context().connectTimeoutNs(TimeUnit.SECONDS.toNanos(30)));
        final long first = offer(client);
        cluster.await(client, ends, "a reply", () -> ends.has(first));
        process.destroyForcibly().waitFor();
        postponeDriverTimeout();
        process = startDriver();
        cluster.node(2).handler = FakeNode.ECHO;
        cluster.await(client, ends, "the leader, through another driver",
            () -> 1 == client.stats().driversLost() && UkehiClient.State.CONNECTED == client.state());
        final long second = offer(client);
        cluster.await(client, ends, "a reply", () -> ends.has(second));
        assertEquals(ReplyCode.COMMITTED, ends.of(second).code());
    }

    /** Dates the last heartbeat of the dead driver an hour ahead, so that no timeout can reveal its end. */
    private void postponeDriverTimeout()
    {
        final MappedByteBuffer cnc = IoUtil.mapExistingFile(CommonContext.newCncFile(directory), "cnc");
        try
        {
            final UnsafeBuffer metaData = CncFileDescriptor.createMetaDataBuffer(cnc);
            new ManyToOneRingBuffer(CncFileDescriptor.createToDriverBuffer(cnc, metaData))
                .consumerHeartbeatTime(System.currentTimeMillis() + TimeUnit.HOURS.toMillis(1));
        }
        finally
        {
            IoUtil.unmap(cnc);
        }
    }

    @Test
    void shouldEndQueriesThatWentDownWithTheDriver()
    {
        driver = TestDrivers.launch(directory);
        final UkehiClient client = cluster.connect(context());
        for (final FakeNode node : cluster.nodes)
        {
            node.queryHandler = (same, id, bytes, offset, length) ->
            {
            };
        }
        final long id = client.offerQuery(ReadConsistency.LINEARIZABLE, UkehiClient.ANY_MEMBER, buffer, 0, 8);
        assertTrue(id > 0);
        driver.close();
        driver = TestDrivers.launch(directory);
        final List<QueryCode> codes = new ArrayList<>();
        final long startNs = System.nanoTime();
        while (codes.isEmpty() && System.nanoTime() - startNs < TimeUnit.SECONDS.toNanos(20))
        {
            cluster.idle(client.poll(ends, (queryId, code, member, index, bytes, offset, length) -> codes.add(code)));
        }
        assertEquals(List.of(QueryCode.NULL_VAL), codes);
    }

    /** As systemd does when the last session of a user ends. */
    @Test
    void shouldReachAnotherLeaderAfterItsSharedMemoryWasRemoved()
    {
        final UkehiClient client = cluster.connect(context().embeddedDriver(true));
        final long first = offer(client);
        cluster.await(client, ends, "a reply", () -> ends.has(first));
        IoUtil.delete(new File(directory), false);
        cluster.restart(2);
        cluster.lead(2, 6);
        cluster.await(client, ends, "another driver", () -> 1 == client.stats().driversLost());
        cluster.await(client, ends, "the leader", () -> UkehiClient.State.CONNECTED == client.state());
        final long second = offer(client);
        cluster.await(client, ends, "a reply", () -> ends.has(second));
        assertEquals(Outcome.COMMITTED, ends.of(second).outcome());
    }

    @Test
    @Tag("long")
    void shouldLaunchAnotherDriverWhenTheThreadOfItsOwnHasEnded()
    {
        final Set<Thread> others = Thread.getAllStackTraces().keySet();
        final UkehiClient client = cluster.connect(context().embeddedDriver(true));
        Thread.getAllStackTraces().keySet().stream()
            .filter(thread -> !others.contains(thread) && "ukehi-client-driver".equals(thread.getName()))
            .forEach(Thread::interrupt);
        cluster.await(client, ends, "another driver", () -> 1 == client.stats().driversLost());
        cluster.await(client, ends, "the leader", () -> UkehiClient.State.CONNECTED == client.state());
        final long id = offer(client);
        cluster.await(client, ends, "a reply", () -> ends.has(id));
        assertEquals(Outcome.COMMITTED, ends.of(id).outcome());
    }

    @Test
    void shouldNotDeleteTheFilesOfARunningDriver()
    {
        driver = TestDrivers.launch(directory);
        assertRefused("a media driver runs in " + directory + " already");
        assertTrue(CommonContext.newCncFile(directory).exists());
    }

    @Test
    void shouldNotDeleteFilesThatNoDriverHasWritten()
    {
        final File other = new File(directory, "letters");
        assertTrue(other.mkdirs());
        assertRefused("a media driver would delete the files in " + directory);
        assertTrue(other.exists());
    }

    private void assertRefused(final String reason)
    {
        final String message = assertThrows(
            UkehiClientException.class, () -> cluster.connect(context().embeddedDriver(true))).getMessage();
        assertTrue(message.contains(reason), message);
    }

    @Test
    @Tag("long")
    void shouldBeClosedWithoutADriverAsWithOne()
    {
        driver = TestDrivers.launch(directory);
        final UkehiClient client = cluster.connect(context());
        driver.close();
        cluster.await(client, ends, "the loss", () -> UkehiClient.State.CONNECTING == client.state());
        cluster.run(client, ends, 300);
        client.close();
        assertEquals(UkehiClient.CLOSED, offer(client));
        assertEquals(UkehiClient.State.CLOSED, client.state());
    }
}
