package io.ukehi.bridge;

import io.aeron.archive.Archive;
import io.aeron.archive.ArchiveThreadingMode;
import io.aeron.archive.client.AeronArchive;
import io.aeron.cluster.ClusterControl;
import io.aeron.cluster.ClusteredMediaDriver;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.protocol.DataHeaderFlyweight;
import io.ukehi.Child;
import io.ukehi.bridge.BridgedCluster.Client;
import io.ukehi.cli.UkehiTool;
import io.ukehi.internal.cli.offline.ClusterRestore;
import io.ukehi.internal.os.FreePorts;
import io.ukehi.internal.os.Jvm;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Imports what a real Aeron Cluster has written. */
@Timeout(90)
@Tag("long")
class ClusterImportTest
{
    @TempDir
    Path directory;

    private BridgedCluster cluster;
    private Path old;

    @AfterEach
    void close()
    {
        CloseHelper.close(cluster);
    }

    private ClusterImport.Summary importOld(final boolean mayDiscardLog) throws IOException
    {
        return ClusterImport.toBackup(
            old.resolve("cluster"), old.resolve("archive"), directory.resolve("backup"), 1, mayDiscardLog);
    }

    private void assertRefused(final String reason, final boolean mayDiscardLog)
    {
        final String text = assertThrows(IllegalStateException.class, () -> importOld(mayDiscardLog)).getMessage();
        assertTrue(text.contains(reason), text);
    }

    /** Aeron's own needs an option of the JVM. */
    private static int crc32c(final long address, final int offset, final int length)
    {
        final byte[] bytes = new byte[length];
        new UnsafeBuffer(address + offset, length).getBytes(0, bytes);
        final CRC32C crc = new CRC32C();
        crc.update(bytes);
        return (int)crc.getValue();
    }

    /** Runs a cluster of one member at the gateway's port, until it has taken a snapshot and stopped. */
    private Client runOld(final ScriptedService service, final boolean isLogLonger)
    {
        cluster = new BridgedCluster(directory, 1);
        old = directory.resolve("old");
        final String aeron = old.resolve("driver").toString();
        final int[] ports = FreePorts.pick(4);
        final AeronArchive.Context archive = new AeronArchive.Context()
            .controlRequestChannel("aeron:ipc?term-length=64k").controlResponseChannel("aeron:ipc?term-length=64k");
        try (ClusteredMediaDriver member = ClusteredMediaDriver.launch(
            new MediaDriver.Context().aeronDirectoryName(aeron).threadingMode(ThreadingMode.SHARED)
            .publicationTermBufferLength(64 * 1024).ipcTermBufferLength(64 * 1024),
            new Archive.Context().archiveDir(old.resolve("archive").toFile()).segmentFileLength(128 * 1024)
            .threadingMode(ArchiveThreadingMode.SHARED).recordChecksum(ClusterImportTest::crc32c)
            .controlChannel("aeron:udp?endpoint=localhost:" + ports[3])
            .replicationChannel("aeron:udp?endpoint=localhost:0"),
            new ConsensusModule.Context().clusterDir(old.resolve("cluster").toFile()).archiveContext(archive.clone())
            .ingressChannel("aeron:udp").logChannel("aeron:udp?term-length=64k").terminationHook(() -> {})
            .replicationChannel("aeron:udp?endpoint=localhost:0").errorHandler(cluster.errors::add)
            .clusterMembers("0,localhost:" + cluster.ingressPorts[0] +
            IntStream.of(ports).mapToObj(port -> ",localhost:" + port).collect(Collectors.joining())));
            ClusteredServiceContainer container = ClusteredServiceContainer.launch(
                new ClusteredServiceContainer.Context().aeronDirectoryName(aeron).clusteredService(service)
                .clusterDir(old.resolve("cluster").toFile()).archiveContext(archive.clone()).terminationHook(() -> {})
                .errorHandler(cluster.errors::add)))
        {
            final Client client = cluster.connect(cluster.toGateway());
            IntStream.range(0, 100).forEach(i -> client.send("keep " + "x".repeat(i * 50)));
            Stream.of("timer 1 3600000", "timer 2 4000", "loop 1", "count").forEach(client::send);
            cluster.await(() -> client.received.contains("count 103"));
            assertRefused("has no snapshot of a service, and its member runs or was killed. Stop the running", true);
            final ConsensusModule.Context module = member.consensusModule().context();
            assertTrue((isLogLonger ? ClusterControl.ToggleState.SNAPSHOT : ClusterControl.ToggleState.SHUTDOWN)
                .toggle(module.controlToggleCounter()));
            cluster.await(() -> isLogLonger ? 1 == module.snapshotCounter().get() : service.isTerminated);
            if (isLogLonger)
            {
                assertRefused("the member runs", false);
                client.send("count");
                cluster.await(() -> client.received.contains("count 104"));
            }
            assertSame(service, container.context().clusteredService());
            return client;
        }
    }

    @Test
    void shouldContinueWithStateTimersMessagesAndTheRunningClient() throws IOException
    {
        final ScriptedService before = new ScriptedService();
        final Client client = runOld(before, false);
        final ClusterImport.Summary summary = importOld(false);
        assertEquals(1, summary.sessions());
        assertEquals(before.cluster.logPosition(), summary.logPosition());
        assertTrue(summary.stateLength() > 128 * 1024, "the snapshot has several segments");
        ClusterRestore.prepare(directory.resolve("backup"), cluster.members, 0).restore(1, directory.resolve("node-1"));
        cluster.options = ServiceBridge::keepSessions;
        // The imported timers come along even if they are more than the limit.
        cluster.start(context -> context.timerLimit(1));
        cluster.gateway(cluster.gatewayContext(0));
        cluster.await(() -> client.received.contains("new leader 0"));
        client.send("count");
        cluster.await(() -> client.received.contains("count 104"));
        final ScriptedService after = cluster.services[1];
        assertEquals(before.events, after.events.subList(0, before.events.size()));
        assertEquals(1, summary.messages());
        assertEquals(before.lastLoop + 1, after.firstLoop);
        assertTrue(after.cluster.logPosition() > summary.logPosition());
        assertEquals(
            client.cluster.clusterSessionId() + 1, cluster.connect(cluster.toGateway()).cluster.clusterSessionId());
        cluster.await(() -> after.events.contains("timer 2"));
        assertEquals(1, after.events.stream().filter(event -> event.startsWith("timer")).count());
    }

    @Test
    void shouldTellAClientOfTheLeaderWhenARestoreHasTakenTheLogBack() throws IOException
    {
        final Client client = runOld(new ScriptedService(), false);
        importOld(false);
        final ClusterRestore restore = ClusterRestore.prepare(directory.resolve("backup"), cluster.members, 0);
        restore.restore(1, directory.resolve("node-1"));
        cluster.options = ServiceBridge::keepSessions;
        cluster.start(context -> context);
        final ClusterGateway first = cluster.gateway(cluster.gatewayContext(0));
        cluster.await(() -> client.received.contains("new leader 0"));
        IntStream.range(0, 20_000).forEach(i -> client.send("echo"));
        client.send("count");
        cluster.await(() -> client.received.contains("count 20104"));
        first.close();
        cluster.gateway(cluster.gatewayContext(0));
        cluster.await(() -> client.cluster.leadershipTermId() > 20_000);
        final long oldTerm = client.cluster.leadershipTermId();

        cluster.nodes[1].close();
        restore.restore(1, directory.resolve("again"));
        cluster.start(context -> context.dataDirectory(directory.resolve("again")));
        cluster.await(() -> oldTerm != client.cluster.leadershipTermId());
        client.received.clear();
        cluster.await(() -> client.cluster.offer(ScriptedService.ascii("echo"), 0, 4) > 0 &&
            client.received.contains("echo"));
    }

    @Test
    void shouldEndTheImportedSessionsAsAeronClusterDoesAtItsStart() throws IOException
    {
        final Client client = runOld(new ScriptedService(), false);
        importOld(false);
        ClusterRestore.prepare(directory.resolve("backup"), cluster.members, 0).restore(1, directory.resolve("node-1"));
        cluster.start(context -> context);
        cluster.awaitLeader();
        // Well before the 20 s for which a session waits for a gateway.
        final long startNs = System.nanoTime();
        cluster.await(() -> cluster.services[1].events.contains("close 1 TIMEOUT") ||
            System.nanoTime() - startNs > TimeUnit.SECONDS.toNanos(15));
        assertTrue(cluster.services[1].events.contains("close 1 TIMEOUT"));
        cluster.gateway(cluster.gatewayContext(0));
        cluster.await(client.cluster::isClosed);
        assertTrue(client.received.contains("CLOSED TIMEOUT"), "the client has waited for its own timeout");
    }

    @Test
    void shouldAskForAStartWhenAStoppedMemberHasNoSnapshot() throws IOException
    {
        old = directory;
        Files.createFile(Files.createDirectory(old.resolve("cluster")).resolve("recording.log"));
        Files.createFile(Files.createDirectory(old.resolve("archive")).resolve("archive.catalog"));
        assertRefused("has no snapshot of a service: start the cluster", true);
    }

    @Test
    void shouldPrintAbsolutePathsWhenTheDirectoryIsRelative() throws IOException, InterruptedException
    {
        runOld(new ScriptedService(), false);
        final String printed = Child.run(0, Jvm.brief().program(UkehiTool.class,
            "bridge", "import", "old/cluster", "old/archive", "--members", cluster.members).directory(
                directory.toFile()));
        assertTrue(printed.contains("member 1: " + directory.toRealPath().resolve("ukehi-data/node-1")), printed);
    }

    @Test
    void shouldRefuseToLoseTheRestOfTheLogAndToReadDamage() throws IOException
    {
        runOld(new ScriptedService(), true);
        assertRefused("bytes after the newest snapshot", false);
        assertTrue(importOld(true).discardedBytes() > 0);
        assertThrows(IllegalArgumentException.class, () -> ClusterImport.toBackup(
            old.resolve("archive"), old.resolve("cluster"), directory.resolve("backup"), 1, true));
        final Path segment = old.resolve("archive").resolve("1-131072.rec");
        final byte[] bytes = Files.readAllBytes(segment);
        Files.write(segment, Arrays.copyOf(bytes, 1000));
        assertRefused("too short", true);
        bytes[DataHeaderFlyweight.HEADER_LENGTH + 20] ^= 1;
        Files.write(segment, bytes);
        assertRefused("checksum", true);
    }
}
