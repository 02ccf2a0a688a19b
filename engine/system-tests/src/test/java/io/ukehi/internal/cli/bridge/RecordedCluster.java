package io.ukehi.internal.cli.bridge;

import io.aeron.archive.Archive;
import io.aeron.archive.ArchiveThreadingMode;
import io.aeron.archive.client.AeronArchive;
import io.aeron.cluster.ClusterControl;
import io.aeron.cluster.ClusteredMediaDriver;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.security.Authenticator;
import io.aeron.security.SessionProxy;
import io.ukehi.Await;
import io.ukehi.internal.os.FreePorts;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Lets a real Aeron Cluster of one member write a log of several segments. One session lasts throughout, and sends most
 * messages. The cluster takes a snapshot after each third of them.
 */
final class RecordedCluster
{
    static final int MESSAGE_COUNT = 180;
    static final String PRINCIPAL = "alice";

    private static final int SEGMENT_LENGTH = 128 * 1024;
    private static final String IPC = "aeron:ipc?term-length=64k";

    private final AtomicInteger answerCount = new AtomicInteger();
    private final Path directory;
    private final String aeron;
    private int sentCount;

    private RecordedCluster(final Path directory)
    {
        this.directory = directory;
        aeron = directory.resolve("driver").toString();
    }

    /** Writes the directories {@code cluster} and {@code archive}. If it purges, the log's first segment is gone. */
    static void record(final Path directory, final boolean isPurging)
    {
        Tally.count = 0;
        new RecordedCluster(directory).run(isPurging);
    }

    private void run(final boolean isPurging)
    {
        final int[] ports = FreePorts.pick(5);
        final AeronArchive.Context archive = new AeronArchive.Context().aeronDirectoryName(aeron)
            .controlRequestChannel(IPC).controlResponseChannel(IPC);
        try (ClusteredMediaDriver member = ClusteredMediaDriver.launch(
            new MediaDriver.Context().aeronDirectoryName(aeron).threadingMode(ThreadingMode.SHARED)
            .publicationTermBufferLength(64 * 1024).ipcTermBufferLength(64 * 1024).dirDeleteOnShutdown(true),
            new Archive.Context().archiveDir(directory.resolve("archive").toFile()).segmentFileLength(SEGMENT_LENGTH)
            .threadingMode(ArchiveThreadingMode.SHARED).controlChannel("aeron:udp?endpoint=localhost:" + ports[4])
            .replicationChannel("aeron:udp?endpoint=localhost:0"),
            new ConsensusModule.Context().clusterDir(directory.resolve("cluster").toFile())
            .archiveContext(archive.clone()).ingressChannel(IPC).logChannel("aeron:udp?term-length=64k")
            .terminationHook(() -> {}).replicationChannel("aeron:udp?endpoint=localhost:0")
            .authenticatorSupplier(Naming::new).clusterMembers(
            "0" + IntStream.of(ports).mapToObj(port -> ",localhost:" + port).collect(Collectors.joining())));
            ClusteredServiceContainer container = ClusteredServiceContainer.launch(
                new ClusteredServiceContainer.Context().aeronDirectoryName(aeron).clusteredService(new Tally())
                .clusterDir(directory.resolve("cluster").toFile()).archiveContext(archive.clone())
                .terminationHook(() -> {}));
            AeronCluster lasting = connect())
        {
            final ConsensusModule.Context module = member.consensusModule().context();
            for (int third = 1; third <= 3; third++)
            {
                try (AeronCluster brief = connect())
                {
                    send(brief, 10);
                }
                send(lasting, MESSAGE_COUNT / 3 - 10);
                assertTrue(ClusterControl.ToggleState.SNAPSHOT.toggle(module.controlToggleCounter()));
                final int wanted = third;
                Await.await(() -> wanted == module.snapshotCounter().get() && ClusterControl.ToggleState.NEUTRAL ==
                    ClusterControl.ToggleState.get(module.controlToggleCounter()));
            }
            if (isPurging)
            {
                try (AeronArchive client = AeronArchive.connect(archive.clone()))
                {
                    client.purgeSegments(0, SEGMENT_LENGTH);
                }
            }
            assertTrue(0 == container.context().errorCounter().get(), "the recorded service has thrown nothing");
        }
    }

    private AeronCluster connect()
    {
        return AeronCluster.connect(new AeronCluster.Context().aeronDirectoryName(aeron).ingressChannel(IPC)
            .egressChannel(IPC).messageTimeoutNs(30_000_000_000L)
            .egressListener((session, time, buffer, offset, length, header) -> answerCount.incrementAndGet()));
    }

    /** Each message has several frames. */
    private void send(final AeronCluster client, final int count)
    {
        final String text = "x".repeat(3000);
        for (int i = 0; i < count; i++, sentCount++)
        {
            Await.await(() -> client.offer(Tally.ascii(text), 0, text.length()) > 0);
        }
        Await.await(() -> client.pollEgress() >= 0 && answerCount.get() == sentCount);
    }

    private static final class Naming implements Authenticator
    {
        @Override
        public void onConnectRequest(final long sessionId, final byte[] credentials, final long nowMs)
        {
        }

        @Override
        public void onChallengeResponse(final long sessionId, final byte[] credentials, final long nowMs)
        {
        }

        @Override
        public void onConnectedSession(final SessionProxy session, final long nowMs)
        {
            session.authenticate(PRINCIPAL.getBytes(StandardCharsets.US_ASCII));
        }

        @Override
        public void onChallengedSession(final SessionProxy session, final long nowMs)
        {
        }
    }
}
