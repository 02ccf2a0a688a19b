package io.ukehi.internal.cli;

import io.ukehi.Await;
import io.ukehi.LocalMembers;
import io.ukehi.client.AsyncClient;
import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.internal.cli.common.ClusterOptions;
import io.ukehi.internal.http.StatusRequest;
import io.ukehi.internal.security.Credentials;
import io.ukehi.internal.statemachine.Keys;
import io.ukehi.node.NodeContext;
import io.ukehi.node.NodeCounters;
import io.ukehi.node.UkehiNode;
import io.ukehi.once.RequestKey;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.json.JSONObject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Timeout(60)
class HttpStatusTest
{
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    @TempDir
    private Path directory;

    private final LocalMembers local = new LocalMembers(1);
    private final ClientContext client = new ClientContext().endpoints(local.endpoints());

    private NodeContext context()
    {
        return local.context(1, directory);
    }

    private static HttpStatus.Answer ask(final ClientContext context)
    {
        return HttpStatus.ask(context, new ClusterOptions().local(), false, TIMEOUT.toNanos()).getFirst();
    }

    @Test
    void shouldBeWhatAClientIsTold()
    {
        try (UkehiNode node = LocalMembers.lead(context().httpEndpoint("localhost"));
            UkehiClient asking = UkehiClient.openForQueries(
                new ClientContext().endpoints(client.endpoints()).embeddedDriver(true)))
        {
            assertNotNull(node);
            assertEquals(HttpStatus.object(asking.status(1, TIMEOUT)), HttpStatus.object(ask(client).status()));
            assertNull(ask(new ClientContext().endpoints("2=localhost:" + local.clientPort(1))));
            assertNull(ask(new ClientContext().endpoints("1=ipc")));
            assertNull(ask(client.clusterId(2)));
        }
    }

    @Test
    void shouldSayHowManyKeysASecondHaveRoom()
    {
        try (UkehiNode node = LocalMembers.lead(
            context().httpEndpoint("localhost").keysLimit(1 << 20).keysRetention(Duration.ofSeconds(100)));
            AsyncClient sender = AsyncClient.connect(
                new ClientContext().endpoints(client.endpoints()).embeddedDriver(true)))
        {
            assertNull(ask(client).keys());
            sender.submit(RequestKey.of("order-17"), new byte[1]).join();
            Await.await(() -> null != ask(client).keys());
            final long length = node.counter(NodeCounters.Kind.KEY_BYTES);
            final String line = "has used 0 % of the room for request keys, which lasts for " +
                Keys.limitOfCommands(1 << 20) / length / 100 + " new keys a second, if each takes " + length +
                " bytes for 100 s";
            assertEquals(line, ask(client).keys());
            Await.await(() -> Tool.run(0, "status", "-e", client.endpoints()).contains(line));
        }
    }

    @Test
    void shouldGiveTheEndOfTheCertificateInJson()
    {
        final Path pki = directory.resolve("pki");
        Tool.run(0, "certificates", pki.toString(), "one:member");
        final String end = Credentials.load(pki.resolve("one"), true).firstToEnd().end().toString();
        try (UkehiNode node = LocalMembers.lead(
            context().httpEndpoint("localhost").securityDirectoryName(pki + "/one").securityPlain(true)))
        {
            // If HTTP is slow, the command asks over UDP, and that answer has no certificate.
            Await.await(() -> Tool.run(0, "status", "-e", client.endpoints(), "--output", "json")
                .contains(",\"certificateEnd\":\"" + end + "\",\"isCertificateRefused\":false,"));
            assertNull(node.failure());
        }
    }

    @Test
    void shouldShowASmallMemberWhoseFirstAnswerOverHttpWasMissed() throws Exception
    {
        final int httpPort = new LocalMembers(1).clientPort(1);
        try (UkehiNode node = LocalMembers.lead(context().httpEndpoint("localhost:" + httpPort));
            ServerSocket server = new ServerSocket(local.clientPort(1), 1, InetAddress.getLoopbackAddress()))
        {
            final String status = StatusRequest.send("localhost", httpPort, StatusRequest.PATH, TIMEOUT.toNanos());
            final String body = new JSONObject(status).put("tooSmall", "lacks memory").toString();
            final FutureTask<Void> serving = new FutureTask<>(() -> answerSecondRequest(server, body));
            Thread.ofPlatform().daemon().start(serving);

            final String said = Tool.run(1, "status", "-e", client.endpoints());

            assertTrue(said.contains("is too small: it lacks memory"), said);
            serving.get();
            assertNull(node.failure());
        }
    }

    private static Void answerSecondRequest(final ServerSocket server, final String body) throws IOException
    {
        server.accept().close();
        try (Socket socket = server.accept())
        {
            socket.getOutputStream().write(("HTTP/1.0 200 OK\r\n\r\n" + body).getBytes(StandardCharsets.UTF_8));
            socket.shutdownOutput();
            socket.getInputStream().readAllBytes();
        }

        return null;
    }

    @Test
    void shouldBeUnknownWhenAMemberHasNoEndpointThere()
    {
        try (UkehiNode node = LocalMembers.lead(context().httpEndpoint("off")))
        {
            assertNotNull(node);
            assertNull(ask(client));
        }
    }
}
