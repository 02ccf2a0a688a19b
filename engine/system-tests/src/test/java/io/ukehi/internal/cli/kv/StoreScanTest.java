package io.ukehi.internal.cli.kv;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.internal.os.FreePorts;
import io.ukehi.kv.KvClient;
import io.ukehi.kv.KvStateMachine;
import io.ukehi.node.NodeContext;
import io.ukehi.node.UkehiNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
@Timeout(120)
class StoreScanTest
{
    private static final Duration TTL = Duration.ofHours(1);

    private final List<UkehiNode> nodes = new ArrayList<>();

    @TempDir
    private Path directory;

    @AfterEach
    void closeNodes()
    {
        CloseHelper.closeAll(nodes);
    }

    @Test
    void shouldTellTheTimeToLiveThoughTheLeaderHasStoppedSinceThePage()
    {
        final Object[] ports = Arrays.stream(FreePorts.pick(6)).boxed().toArray();
        final String members = "1=localhost:%d:%d,2=localhost:%d:%d,3=localhost:%d:%d".formatted(ports);
        final String endpoints = "1=localhost:%2$d,2=localhost:%4$d,3=localhost:%6$d".formatted(ports);
        for (int id = 1; id <= 3; id++)
        {
            nodes.add(UkehiNode.launch(new NodeContext().memberId(id).members(members).segmentLength(2 << 20)
                .dataDirectory(directory.resolve("member-" + id)).stateMachine(new KvStateMachine())));
        }
        try (UkehiClient client = UkehiClient.connect(new ClientContext().endpoints(endpoints)))
        {
            new KvClient(client).put("key", "value", TTL.toNanos());
        }

        try (StoreScan scan =
            new StoreScan(List.of(new ClientContext().endpoints(endpoints)), new byte[0], Duration.ofSeconds(20)))
        {
            assertNotNull(scan.next());
            nodes.stream().filter(UkehiNode::isLeader).findFirst().orElseThrow().close();
            final long ttlMs = scan.ttlMs();
            assertTrue(ttlMs > TTL.toMillis() / 2 && ttlMs <= TTL.toMillis(), "ttlMs " + ttlMs);
        }
    }
}
