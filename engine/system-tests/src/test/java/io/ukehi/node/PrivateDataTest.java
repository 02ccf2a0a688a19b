package io.ukehi.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.cli.Tool;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.StateMachine;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Who can read a member's data, apart from its clients. */
class PrivateDataTest
{
    private static final String VALUE = "4111-1111";
    private static final String TOKEN = "a-token-for-operators";

    @TempDir
    private Path directory;

    private static final class Quoting implements StateMachine
    {
        @Override
        public void onCommand(
            final CommandHeader header, final DirectBuffer in, final int offset, final int length, final Reply reply)
        {
        }

        @Override
        public boolean onQuery(
            final long index, final DirectBuffer in, final int offset, final int length, final Reply reply)
        {
            throw new NumberFormatException(VALUE);
        }
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void shouldCloseTheDataAndTheSharedMemoryToOtherUsers() throws Exception
    {
        try (TestCluster cluster = new TestCluster(directory, 1).start())
        {
            final NodeContext context = cluster.awaitLeader().context();
            final Path data = Path.of(context.dataDirectoryName());
            for (final Path path : List.of(data, data.resolve("snapshot"), Path.of(context.aeronDirectoryName())))
            {
                assertEquals("---", PosixFilePermissions.toString(Files.getPosixFilePermissions(path)).substring(6));
            }
        }
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void shouldCloseAMembersKeyAndTokenToOtherUsers() throws Exception
    {
        Tool.run(0, "certificates", directory.resolve("pki").toString(), "cluster:member");
        final Path key = directory.resolve("pki/cluster/tls.key");
        final Path token = key.resolveSibling("http.token");
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-r--r--"));
        Files.setPosixFilePermissions(token, PosixFilePermissions.fromString("rw-r--r--"));
        new TestCluster(directory, 1).settings(context -> context.securityDirectoryName(key.getParent().toString())
            .httpEndpoint("localhost").httpToken("@" + token)).start().close();
        assertEquals("rw-r-----", PosixFilePermissions.toString(Files.getPosixFilePermissions(key)));
        assertEquals("rw-r-----", PosixFilePermissions.toString(Files.getPosixFilePermissions(token)));
    }

    @Test
    void shouldShowTheTextOfAnErrorOnlyWithTheToken() throws Exception
    {
        try (TestCluster cluster = new TestCluster(directory, 1)
            .settings(context -> context.stateMachine(new Quoting()).httpEndpoint("localhost").httpToken(TOKEN))
            .start())
        {
            assertTrue(cluster.awaitLeader().query(new byte[1]).join().failure().contains(VALUE));

            final String open = overview(cluster, "a-guess-of-a-stranger");
            assertTrue(open.contains("QueryFailedException") && open.contains("leads in term"), open);
            assertFalse(open.contains(VALUE), open);
            assertTrue(overview(cluster, TOKEN).contains(VALUE));
        }
    }

    private static String overview(final TestCluster cluster, final String token) throws Exception
    {
        final URI uri = URI.create("http://localhost:" + cluster.address(1).replaceAll(".*:", "") + "/overview");
        try (HttpClient client = HttpClient.newHttpClient())
        {
            return client.send(HttpRequest.newBuilder(uri).header("Ukehi-Token", token).build(),
                HttpResponse.BodyHandlers.ofString()).body();
        }
    }
}
