package io.ukehi.internal.cli;

import io.aeron.CncFileDescriptor;
import io.aeron.CommonContext;
import io.aeron.driver.MediaDriver;
import io.ukehi.client.ClientContext;
import io.ukehi.client.MemberStatus;
import io.ukehi.client.Outcome;
import io.ukehi.client.UkehiClient;
import io.ukehi.client.UkehiClientException;
import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.internal.aeron.TestDrivers;
import io.ukehi.internal.cli.trial.DemoLoad;
import io.ukehi.internal.cli.trial.TrialCluster;
import io.ukehi.kv.KvCodec;
import io.ukehi.log.Durability;
import io.ukehi.node.NodeCounters;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.MappedByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.IoUtil;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.CountersReader;

/**
 * Three members as processes of their own, a client that loads them, and what can be seen of their snapshots from
 * outside: counters, also of a member that was killed, and files.
 */
final class SnapshotWorkbench implements AutoCloseable
{
    static final int SIZE = 3;
    private static final int MAX_LENGTH = 64 * 1024;
    private static final int MAX_OUTSTANDING = 512;

    final TrialCluster cluster;
    private final Path directory;
    private final MediaDriver driver;
    private final IdleStrategy idle = new BackoffIdleStrategy(100, 100, 1_000, 50_000);
    private final UnsafeBuffer key = new UnsafeBuffer(new byte[DemoLoad.KEY_LENGTH]);
    private final UnsafeBuffer value = new UnsafeBuffer(new byte[MAX_LENGTH]);
    private final UnsafeBuffer command = new UnsafeBuffer(
        new byte[KvCodec.putLength(DemoLoad.KEY_LENGTH, MAX_LENGTH)]);
    private UkehiClient client;
    private long sent;
    private long ended;

    SnapshotWorkbench(final Path directory) throws IOException
    {
        this.directory = directory;
        final String driverDirectory = CommonContext.generateRandomDirName();
        driver = MediaDriver.launch(TestDrivers.context(driverDirectory)
            .sharedIdleStrategy(new BackoffIdleStrategy(20, 50, 1_000, 100_000)));
        cluster = new TrialCluster(SIZE, directory, driverDirectory, Durability.BATCH, null)
            .setting("ukehi.max.command.length", MAX_LENGTH + 1024)
            .setting("ukehi.snapshot.transfer.rate", 32 << 20);
    }

    void startAll() throws IOException
    {
        for (int id = 1; id <= SIZE; id++)
        {
            cluster.start(id);
        }
        connect();
        for (int id = 1; id <= SIZE; id++)
        {
            // One that has nothing yet does not vote for who has something: without it, no other may be missing.
            final int member = id;
            await(60, "a vote of member " + id, () -> 0 == status(member).doubtfulTo());
        }
    }

    void connect()
    {
        CloseHelper.close(client);
        client = UkehiClient.connect(new ClientContext()
            .aeronDirectoryName(driver.aeronDirectoryName())
            .endpoints(cluster.endpoints())
            .responseChannel(cluster.responseChannel())
            .connectTimeoutNs(TimeUnit.SECONDS.toNanos(120))
            .messageTimeoutNs(TimeUnit.SECONDS.toNanos(20)));
    }

    UkehiClient client()
    {
        return client;
    }

    int leaderId()
    {
        return client.leaderId();
    }

    /** Any member's but this one's, which does not lead. */
    int followerOtherThan(final int id)
    {
        int follower = 1;
        while (follower == id || follower == leaderId())
        {
            follower++;
        }
        return follower;
    }

    /** As fast as can be, with so many outstanding, keys from a number of them. */
    void fill(final long count, final long keys, final int valueLength)
    {
        final long end = sent + count;
        while (sent < end || ended < sent)
        {
            boolean isWorking = false;
            while (sent < end && sent - ended < MAX_OUTSTANDING && offer(keys, valueLength))
            {
                isWorking = true;
            }
            idle.idle((isWorking ? 1 : 0) + client.poll(this::onReply));
        }
    }

    private boolean offer(final long keys, final int valueLength)
    {
        DemoLoad.putKey(key, sent % keys);
        value.putLong(0, sent);
        final int length = KvCodec.encodePut(command, 0, key, 0, DemoLoad.KEY_LENGTH, value, 0, valueLength);
        final long id = client.offer(command, 0, length);
        if (id < 0)
        {
            return false;
        }
        sent++;
        return true;
    }

    private void onReply(
        final long correlationId, final Outcome outcome, final ReplyCode code, final long index, final long token,
        final DirectBuffer buffer, final int offset, final int length)
    {
        ended++;
    }

    MemberStatus status(final int id)
    {
        return client.status(id, Duration.ofSeconds(5));
    }

    /** Waits for something. */
    static void await(final double seconds, final String what, final BooleanSupplier condition)
    {
        final long beganNs = System.nanoTime();
        while (!quietly(condition))
        {
            if (System.nanoTime() - beganNs > seconds * 1e9)
            {
                throw new IllegalStateException("not within " + seconds + " s: " + what);
            }
            sleep(20);
        }
    }

    private static boolean quietly(final BooleanSupplier condition)
    {
        try
        {
            return condition.getAsBoolean();
        }
        catch (final UkehiClientException ex)
        {
            return false;
        }
    }

    private static void sleep(final long millis)
    {
        try
        {
            Thread.sleep(millis);
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted");
        }
    }

    /** A counter of a member, as its media driver's file has it; -1 if there is none. Of a killed member the last. */
    long counter(final int id, final NodeCounters.Kind kind)
    {
        final File file = new File(cluster.aeronDirectory(id), CncFileDescriptor.CNC_FILE);
        if (!file.exists() || 0 == file.length())
        {
            return -1;
        }
        final MappedByteBuffer mapped = IoUtil.mapExistingFile(file, "counters");
        try
        {
            final UnsafeBuffer metaData = CncFileDescriptor.createMetaDataBuffer(mapped);
            final CountersReader counters = new CountersReader(
                CncFileDescriptor.createCountersMetaDataBuffer(mapped, metaData),
                CncFileDescriptor.createCountersValuesBuffer(mapped, metaData));
            final long[] found = {-1};
            counters.forEach((counterId, typeId, keyBuffer, label) ->
            {
                if (typeId == NodeCounters.TYPE_ID_BASE + kind.ordinal())
                {
                    found[0] = counters.getCounterValue(counterId);
                }
            });
            return found[0];
        }
        finally
        {
            IoUtil.unmap(mapped);
        }
    }

    /** Bytes of files of a member, by what their names contain. */
    long bytesOf(final int id, final String part)
    {
        try (Stream<Path> files = Files.walk(directory.resolve("node-" + id)))
        {
            return files.filter(file -> file.getFileName().toString().contains(part)).mapToLong(
                file -> file.toFile().isFile() ? file.toFile().length() : 0).sum();
        }
        catch (final IOException | UncheckedIOException ex)
        {
            // A file went while the directory was walked.
            return 0;
        }
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(client, cluster, driver);
    }
}
