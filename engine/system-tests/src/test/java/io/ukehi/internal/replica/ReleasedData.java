package io.ukehi.internal.replica;

import io.aeron.ExclusivePublication;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredService;
import io.ukehi.Await;
import io.ukehi.Repository;
import io.ukehi.client.ClientContext;
import io.ukehi.client.MemberStatus;
import io.ukehi.client.UkehiClient;
import io.ukehi.internal.cli.offline.ReaddressCommand;
import io.ukehi.internal.cli.offline.RestoreCommand;
import io.ukehi.internal.log.ClusterFile;
import io.ukehi.internal.os.FreePorts;
import io.ukehi.internal.storage.FileStorage;
import io.ukehi.internal.storage.Origin;
import io.ukehi.internal.storage.Seal;
import io.ukehi.node.NodeContext;
import io.ukehi.node.NodeCounters;
import io.ukehi.node.UkehiNode;
import io.ukehi.statemachine.StateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

/** Unpacks and starts the directories that released versions have written. */
abstract class ReleasedData
{
    static final int SEGMENT_LENGTH = 1024 * 1024;
    private static final Path DATA = Repository.ROOT.resolve("engine/system-tests/src/test/resources/released");

    @TempDir
    Path directory;

    /** Unpacks a folder of a release. The first release has only the content of {@code released}, without a folder. */
    void copy(final String release, final String folder) throws IOException
    {
        final String prefix = "6b53c6c".equals(release) ? "" : folder + "/";
        try (ZipFile zip = new ZipFile(DATA.resolve(release + ".zip").toFile()))
        {
            for (final ZipEntry entry : Collections.list(zip.entries()))
            {
                if (entry.getName().startsWith(prefix) && !entry.isDirectory())
                {
                    final Path path = directory.resolve(entry.getName().substring(prefix.length()));
                    Files.createDirectories(path.getParent());
                    Files.copy(zip.getInputStream(entry), path);
                }
            }
        }
    }

    /** Gives a cluster of one free ports, as an operator does whose machine has moved. */
    NodeContext moved(final String name, final StateMachine machine)
    {
        final String members = members(1);
        readdress(name, members);
        return context(name, members, machine).memberId(1);
    }

    /** A list of members with free ports. */
    static String members(final int count)
    {
        final int[] ports = FreePorts.pick(2 * count);
        return IntStream.range(0, count).mapToObj(i -> i + 1 + "=localhost:" + ports[2 * i] + ":" + ports[2 * i + 1])
            .collect(Collectors.joining(","));
    }

    /**
     * Restores a cluster of two into {@code node-1} and {@code node-2}. Without its peer a member elects no leader, so
     * it stays at the restored entry.
     *
     * @return the list of members.
     */
    String restorePair(final String source, final String... options)
    {
        final String members = members(2);
        assertEquals(0, new CommandLine(new RestoreCommand()).execute(Stream.concat(Stream.of(options), Stream.of(
            "--members", members, "--directory", directory.toString(), directory.resolve(source).toString()))
            .toArray(String[]::new)));
        return members;
    }

    /** Starts the member whose directory is {@code node-ID}. */
    UkehiNode launch(final int id, final String members, final StateMachine machine)
    {
        return UkehiNode.launch(context("node-" + id, members, machine).memberId(id).witnessTimeoutNs(0));
    }

    private NodeContext context(final String name, final String members, final StateMachine machine)
    {
        return new NodeContext().members(members).dataDirectoryName(directory.resolve(name).toString())
            .segmentLength(SEGMENT_LENGTH).maxCommandLength(64 * 1024).stateMachine(machine);
    }

    void readdress(final String name, final String members)
    {
        assertEquals(0,
            new CommandLine(new ReaddressCommand()).execute("--yes", directory.resolve(name).toString(), members));
        // An upgrade finds the original files. On copies, members would wait for each other, and their ids would jump.
        final Path data = directory.resolve(name);
        try (FileStorage storage = FileStorage.open(data); ClusterFile file = ClusterFile.open(storage))
        {
            file.onOrigin(Origin.of(data));
            file.isCopy(false);
        }
        new Seal(data).renew();
    }

    static void awaitReady(final UkehiNode node)
    {
        Await.await(() -> null != node.failure() || node.health().isReady());
        assertNull(node.failure());
    }

    /** The status of a member, once it has applied an entry. */
    static MemberStatus statusAfter(final long index, final UkehiNode node)
    {
        Await.await(() -> null != node.failure() || node.counter(NodeCounters.Kind.APPLIED_INDEX) >= index);
        assertNull(node.failure());
        try (UkehiClient client = UkehiClient.openForQueries(clientOf(node)))
        {
            return client.status(node.context().memberId(), Duration.ofSeconds(30));
        }
    }

    static ClientContext clientOf(final UkehiNode node)
    {
        return new ClientContext().embeddedDriver(true)
            .endpoints(node.context().memberId() + "=" + node.context().ownAddress().clientEndpoint());
    }

    /** A service that ignores sessions and roles, and writes no snapshot. */
    abstract static class QuietService implements ClusteredService
    {
        @Override
        public void onSessionOpen(final ClientSession session, final long timestamp)
        {
        }

        @Override
        public void onSessionClose(final ClientSession session, final long timestamp, final CloseReason reason)
        {
        }

        @Override
        public void onTakeSnapshot(final ExclusivePublication publication)
        {
        }

        @Override
        public void onRoleChange(final Cluster.Role role)
        {
        }

        @Override
        public void onTerminate(final Cluster ending)
        {
        }
    }
}
