package io.ukehi.internal.cli;

import io.ukehi.internal.inspect.WalReader;
import io.ukehi.internal.log.AddressFile;
import io.ukehi.internal.os.FreePorts;
import io.ukehi.kv.KvStateMachine;
import io.ukehi.node.NodeContext;
import io.ukehi.node.UkehiNode;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.StringJoiner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** {@code ukehi members readdress}, of a cluster of three that comes back with other ports. */
@Tag("aeron")
@Timeout(120)
@Tag("long")
class ReaddressCommandTest
{
    private final UkehiNode[] nodes = new UkehiNode[3];
    private String printed;

    @TempDir
    private Path root;

    private static String members(final int[] ports)
    {
        final StringJoiner members = new StringJoiner(",");
        for (int id = 1; id <= 3; id++)
        {
            members.add(id + "=localhost:" + ports[id - 1] + ":" + ports[id + 2]);
        }
        return members.toString();
    }

    private static String endpoints(final int[] ports)
    {
        return "1=localhost:" + ports[3] + ",2=localhost:" + ports[4] + ",3=localhost:" + ports[5];
    }

    private Path directory(final int id)
    {
        return root.resolve("node-" + id);
    }

    private void launch(final String members)
    {
        for (int id = 1; id <= 3; id++)
        {
            nodes[id - 1] = UkehiNode.launch(new NodeContext()
                .memberId(id)
                .members(members)
                .dataDirectoryName(directory(id).toString())
                .segmentLength(2 * 1024 * 1024)
                .stateMachine(new KvStateMachine()));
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
        final int[] ports = FreePorts.pick(12);
        final int[] newPorts = Arrays.copyOfRange(ports, 6, 12);
        try
        {
            launch(members(ports));
            assertEquals(0, run("", "put", "key", "value", "-e", endpoints(ports), "--timeout", "30"), printed);
            shouldRefuse(members(newPorts), "in use");
            CloseHelper.closeAll(nodes);

            final String moved = members(newPorts);
            shouldRefuse("1=localhost:1:2,2=localhost:3:4", "member 3");
            shouldRefuse(moved + ",4=localhost:1:2", "there is no member 4");
            shouldRefuse(moved.replace("1=localhost", "1=0.0.0.0"), "ukehi.listen.host");
            assertEquals(1, run("no\n", "members", "readdress", directory(1).toString(), moved));
            assertFalse(hasAddresses(1));

            final long lastIndex = WalReader.inspect(directory(1)).lastIndex();
            assertEquals(0, run(" Yes \n", "members", "readdress", directory(1).toString(), moved), printed);
            assertTrue(
                printed.contains("localhost:" + ports[0] + ":" + ports[3] + " -> localhost:" + newPorts[0]), printed);
            // Once more, and without a question.
            for (int id = 1; id <= 3; id++)
            {
                assertEquals(0, run("", "members", "readdress", directory(id).toString(), moved, "--yes"), printed);
                assertTrue(hasAddresses(id));
            }
            assertEquals(lastIndex, WalReader.inspect(directory(1)).lastIndex());
            assertTrue(WalReader.inspect(directory(1)).isValid());

            launch(moved);
            final String endpoints = endpoints(newPorts);
            assertEquals(0, run("", "get", "key", "-e", endpoints, "--timeout", "30"), printed);
            assertEquals("value", printed.strip());
            // The log says it from now on, and no member needs to be told any more.
            while (hasAddresses(1) || hasAddresses(2) || hasAddresses(3))
            {
                Thread.sleep(20);
            }
            assertEquals(0, run("", "members", "-e", endpoints, "--timeout", "30"), printed);
            assertTrue(printed.contains("localhost:" + newPorts[0] + ":" + newPorts[3]), printed);
            assertEquals(3, printed.split("voter").length - 1, printed);
        }
        finally
        {
            CloseHelper.closeAll(nodes);
        }
    }
}
