package io.ukehi.example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.internal.cli.Tool;
import io.ukehi.kv.KvClient;
import io.ukehi.kv.KvStateMachine;
import io.ukehi.node.NodeContext;
import io.ukehi.node.UkehiNode;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The program of {@code deploy.md}. The scenario {@code deploy} runs the whole page. */
class DeploySampleTest
{
    @Test
    @Tag("long")
    void shouldReadTheGreetingWithACertificate(@TempDir final Path directory)
    {
        final Path pki = directory.resolve("pki");
        Tool.run(0, "certificates", pki.toString(), "cluster:member", "app:write");
        try (UkehiNode node = UkehiNode.launch(new NodeContext().memberId(1).members(NodeContext.membersOnFreePorts(1))
            .dataDirectory(directory.resolve("data")).segmentLength(2 << 20)
            .securityDirectoryName(pki.resolve("cluster").toString()).stateMachine(new KvStateMachine())))
        {
            final String endpoints = "1=" + node.context().ownAddress().clientEndpoint();
            try (UkehiClient client = UkehiClient.connect(
                new ClientContext().endpoints(endpoints).securityDirectoryName(pki.resolve("app").toString())))
            {
                new KvClient(client).put("greeting", "hello");
            }
            final Sample sample = Sample.of("deploy.md", "class Greet", directory)
                .at(endpoints, node.context().clusterId()).withLiteral("app", pki.resolve("app"));

            assertEquals(List.of("hello"), Sample.printedBy(() -> sample.call("Greet", "main", (Object)new String[0])));
        }
    }
}
