package io.ukehi.internal.replica;

import io.aeron.ExclusivePublication;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredService;
import io.ukehi.Repository;
import io.ukehi.client.ClientContext;
import io.ukehi.internal.cli.offline.ReaddressCommand;
import io.ukehi.internal.os.FreePorts;
import io.ukehi.node.NodeContext;
import io.ukehi.node.UkehiNode;
import io.ukehi.statemachine.StateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

import static org.junit.jupiter.api.Assertions.assertEquals;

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
        final int[] ports = FreePorts.pick(2);
        final String members = "1=localhost:" + ports[0] + ":" + ports[1];
        final String data = directory.resolve(name).toString();
        assertEquals(0, new CommandLine(new ReaddressCommand()).execute("--yes", data, members));
        return new NodeContext().memberId(1).members(members).dataDirectoryName(data).segmentLength(SEGMENT_LENGTH)
            .maxCommandLength(64 * 1024).stateMachine(machine);
    }

    static ClientContext clientOf(final UkehiNode node)
    {
        return new ClientContext().embeddedDriver(true).endpoints("1=" + node.context().ownAddress().clientEndpoint());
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
