package io.ukehi.internal.cli;

import io.ukehi.internal.os.FreePorts;
import io.ukehi.kv.KvStateMachine;
import io.ukehi.node.NodeContext;
import io.ukehi.node.UkehiNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("long")
class TopCommandTest
{
    @Test
    void shouldShowTheMembersAndTheRateEachTime(@TempDir final Path directory)
    {
        final NodeContext context = new NodeContext()
            .memberId(1)
            .members("1=localhost:" + FreePorts.pick() + ":" + FreePorts.pick())
            .dataDirectoryName(directory.toString())
            // The check after the put would be committed between the two updates.
            .checkIntervalNs(0)
            .stateMachine(new KvStateMachine());
        try (UkehiNode node = UkehiNode.launch(context))
        {
            final String endpoints = "1=" + context.ownAddress().clientEndpoint();
            Tool.run(0, "put", "-e", endpoints, "key", "value");
            final String text = Tool.run(0, "top", "--count", "2", "-e", endpoints);

            assertTrue(node.isLeader());
            assertEquals(3, text.split("member 1 leads", -1).length, text);
            assertEquals(2, text.split(" 0 entries committed a second\n", -1).length, text);
            assertEquals(3, text.split("state digest", -1).length, text);
        }
    }
}
