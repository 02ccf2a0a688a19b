package io.ukehi.internal.cli;

import io.ukehi.Await;
import io.ukehi.LocalMembers;
import io.ukehi.internal.inspect.WalReader;
import io.ukehi.internal.log.AddressFile;
import io.ukehi.node.UkehiNode;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** {@code ukehi members readdress}, of a cluster of three that comes back with other ports. */
@Timeout(120)
@Tag("long")
class ReaddressCommandTest
{
    private final UkehiNode[] nodes = new UkehiNode[3];
    private String printed;

    @TempDir
    private Path root;

    private Path directory(final int id)
    {
        return root.resolve("node-" + id);
    }

    private void launch(final LocalMembers local)
    {
        for (int id = 1; id <= 3; id++)
        {
            nodes[id - 1] = UkehiNode.launch(local.context(id, directory(id)));
        }
    }

    private int run(final String typed, final String... args)
    {
        final Tool.Result result = Tool.type(typed, args);
        printed = result.printed();
        return result.code();
    }

    private boolean hasAddresses(final int id)
    {
        return Files.exists(directory(id).resolve(AddressFile.FILE_NAME));
    }

    private void shouldRefuse(final String members, final String reason)
    {
        assertEquals(1, run("yes\n", "members", "readdress", directory(1).toString(), members));
        assertTrue(printed.contains(reason), printed);
        assertFalse(hasAddresses(1));
    }

    @Test
    void shouldFindTheMembersAgainWhenAllHaveMoved() throws Exception
    {
        final LocalMembers before = new LocalMembers(3);
        final LocalMembers after = new LocalMembers(3);
        try
        {
            launch(before);
            assertEquals(0, run("", "put", "key", "value", "-e", before.endpoints(), "--timeout", "30"), printed);
            shouldRefuse(after.members(), "in use");
            CloseHelper.closeAll(nodes);

            final String moved = after.members();
            shouldRefuse("1=localhost:1:2,2=localhost:3:4", "member 3");
            shouldRefuse(moved + ",4=localhost:1:2", "there is no member 4");
            shouldRefuse(moved.replace("1=localhost", "1=0.0.0.0"), "ukehi.listen.host");
            assertEquals(1, run("no\n", "members", "readdress", directory(1).toString(), moved));
            assertFalse(hasAddresses(1));

            final long lastIndex = WalReader.inspect(directory(1)).lastIndex();
            assertEquals(0, run(" Yes \n", "members", "readdress", directory(1).toString(), moved), printed);
            assertTrue(printed.contains("localhost:" + before.peerPort(1) + ":" + before.clientPort(1) +
                " -> localhost:" + after.peerPort(1)), printed);
            // Once more, and without a question.
            for (int id = 1; id <= 3; id++)
            {
                assertEquals(0, run("", "members", "readdress", directory(id).toString(), moved, "--yes"), printed);
                assertTrue(hasAddresses(id));
            }
            assertEquals(lastIndex, WalReader.inspect(directory(1)).lastIndex());
            assertTrue(WalReader.inspect(directory(1)).isValid());

            launch(after);
            final String endpoints = after.endpoints();
            assertEquals(0, run("", "get", "key", "-e", endpoints, "--timeout", "30"), printed);
            assertEquals("value", printed.strip());
            // The log says it from now on, and no member needs to be told any more.
            Await.await(120, () -> !hasAddresses(1) && !hasAddresses(2) && !hasAddresses(3));
            assertEquals(0, run("", "members", "-e", endpoints, "--timeout", "30"), printed);
            assertTrue(printed.contains("localhost:" + after.peerPort(1) + ":" + after.clientPort(1)), printed);
            assertEquals(3, printed.split("voter").length - 1, printed);
        }
        finally
        {
            CloseHelper.closeAll(nodes);
        }
    }
}
