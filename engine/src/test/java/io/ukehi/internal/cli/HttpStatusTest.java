package io.ukehi.internal.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.internal.cli.common.ClusterOptions;
import io.ukehi.internal.os.FreePorts;
import io.ukehi.kv.KvStateMachine;
import io.ukehi.node.NodeContext;
import io.ukehi.node.UkehiNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
@Timeout(60)
class HttpStatusTest
{
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    @TempDir
    private Path directory;

    private final int[] ports = FreePorts.pick(3);
    private final ClientContext client = new ClientContext().endpoints("1=localhost:" + ports[1]);

    private UkehiNode launch(final String httpEndpoint)
    {
        final UkehiNode node = UkehiNode.launch(new NodeContext()
            .memberId(1)
            .members("1=localhost:" + ports[0] + ":" + ports[1])
            .dataDirectoryName(directory.toString())
            .segmentLength(2 * 1024 * 1024)
            .httpEndpoint(httpEndpoint)
            .stateMachine(new KvStateMachine()));
        while (!node.isLeader())
        {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
        return node;
    }

    private static HttpStatus.Answer ask(final ClientContext context)
    {
        return HttpStatus.ask(context, new ClusterOptions().local(), false, TIMEOUT.toNanos()).getFirst();
    }

    @Test
    void shouldBeWhatAClientIsTold()
    {
        try (UkehiNode node = launch("localhost");
            UkehiClient asking = UkehiClient.openForQueries(
                new ClientContext().endpoints(client.endpoints()).embeddedDriver(true)))
        {
            assertNotNull(node);
            assertEquals(HttpStatus.object(asking.status(1, TIMEOUT)), HttpStatus.object(ask(client).status()));
            assertNull(ask(new ClientContext().endpoints("2=localhost:" + ports[1])));
            assertNull(ask(new ClientContext().endpoints("1=ipc")));
            assertNull(ask(client.clusterId(2)));
        }
    }

    @Test
    void shouldBeUnknownWhenAMemberHasNoEndpointThere()
    {
        try (UkehiNode node = launch("off"))
        {
            assertNotNull(node);
            assertNull(ask(client));
        }
    }
}
