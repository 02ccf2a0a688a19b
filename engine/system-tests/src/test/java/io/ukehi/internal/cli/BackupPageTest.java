package io.ukehi.internal.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ukehi.Directories;
import io.ukehi.LocalMembers;
import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.kv.KvClient;
import io.ukehi.node.UkehiNode;
import java.nio.file.Path;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What the pages about backups and recovery tell an operator to do with a copied directory brings the data back. */
@Timeout(120)
@Tag("long")
class BackupPageTest
{
    private final LocalMembers local = new LocalMembers(3);
    private final UkehiNode[] nodes = new UkehiNode[3];

    @TempDir
    private Path root;

    private void launch(final int id, final Path directory)
    {
        nodes[id - 1] = UkehiNode.launch(local.context(id, directory));
    }

    @Test
    void shouldRestoreAClusterFromTheDirectoryOfOneMember() throws Exception
    {
        final Path backup = root.resolve("backup");
        final String endpoints = local.endpoints();
        try
        {
            for (int id = 1; id <= 3; id++)
            {
                launch(id, root.resolve("node-" + id));
            }
            assertEquals(0, RootCommand.run("put", "greeting", "hello", "-e", endpoints, "--timeout", "30"));
            assertEquals(0, RootCommand.run("snapshot", "3", "-e", endpoints, "--timeout", "30"));
            nodes[2].close();
            Directories.copy(root.resolve("node-3"), backup);
            assertEquals(0, RootCommand.run("wal", "verify", backup.toString()));
            assertEquals(0, RootCommand.run("put", "greeting", "a mistake", "-e", endpoints, "--timeout", "30"));
            CloseHelper.closeAll(nodes);

            assertEquals(0, RootCommand.run("recover-quorum", "--alone", "--yes", backup.toString()));
            launch(3, backup);
            try (UkehiClient client = UkehiClient.connect(
                new ClientContext().embeddedDriver(true).endpoints(local.endpoint(3))))
            {
                assertEquals("hello", new KvClient(client).get("greeting"));
            }
        }
        finally
        {
            CloseHelper.closeAll(nodes);
        }
    }
}
