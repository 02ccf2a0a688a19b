package io.ukehi.node;

import io.ukehi.client.AsyncClient;
import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.client.UkehiClientException;
import io.ukehi.internal.security.Pki;
import io.ukehi.kv.KvClient;
import io.ukehi.push.PushSubscription;
import io.ukehi.raft.AdminOutcome;
import io.ukehi.statemachine.ClientIdentity.Role;
import io.ukehi.tap.LogSubscriber;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;

import static io.ukehi.Await.await;
import static io.ukehi.Await.polling;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** What running clients and their member say when rights are taken away, and given back. */
@Tag("long")
class ChangedRightsTest
{
    private static final String REFUSED = "grants this process's certificate no role";

    @TempDir
    Path directory;
    private final List<AutoCloseable> parts = new ArrayList<>();
    private Pki pki;
    private TestCluster cluster;

    @BeforeEach
    void start() throws Exception
    {
        pki = new Pki(directory.resolve("pki"));
        final String files = pki.issue("host1", Role.MEMBER).toString();
        cluster = own(new TestCluster(directory, 1)).settings(context -> context.securityDirectoryName(files)).start();
        cluster.awaitLeader();
    }

    @AfterEach
    void close()
    {
        CloseHelper.closeAll(parts.reversed());
    }

    private <T extends AutoCloseable> T own(final T part)
    {
        parts.add(part);
        return part;
    }

    private ClientContext client(final Path files)
    {
        return new ClientContext().embeddedDriver(true).securityDirectoryName(files.toString())
            .endpoints("1=localhost:" + cluster.node(1).context().ownAddress().clientPort())
            .messageTimeout(Duration.ofSeconds(1)).errorHandler(error -> {});
    }

    private void setRoles(final String text) throws IOException
    {
        Pki.put(pki.of("host1").resolve("roles"), text);
    }

    /** Empty if the call succeeds. */
    private static String failureOf(final Runnable call)
    {
        try
        {
            call.run();
            return "";
        }
        catch (final UkehiClientException | CompletionException ex)
        {
            return ex.getMessage();
        }
    }

    private void awaitLog(final String text)
    {
        await(() -> cluster.errors().stream().anyMatch(error -> String.valueOf(error.getMessage()).contains(text)));
    }

    @Test
    void shouldTellWritersAndTheLogWhenTheRoleIsLoweredAndWriteWhenItIsRaised() throws Exception
    {
        final Path files = pki.issue("shop", Role.WRITE);
        final KvClient store = new KvClient(own(UkehiClient.connect(client(files))));
        final AsyncClient shared = own(AsyncClient.connect(client(files)));
        final List<Runnable> writes = List.of(() -> store.put("key", "1"), () -> shared.submit(new byte[1]).join());
        writes.forEach(Runnable::run);

        setRoles("shop read");
        awaitLog("the role of 'shop' is lowered from write to read");
        writes.forEach(write -> await(() -> failureOf(write).contains("role read")));
        await(() -> failureOf(() -> assertEquals("1", store.get("key"))).isEmpty());

        setRoles("");
        writes.forEach(write -> await(() -> failureOf(write).isEmpty()));
    }

    @Test
    void shouldTellEachKindOfCallWhenTheNameIsRefusedAndGoOnWhenItIsAdmitted() throws Exception
    {
        final Path files = pki.issue("shop", Role.WRITE);
        final UkehiClient client = own(UkehiClient.connect(client(files)));
        final KvClient store = new KvClient(client);
        final PushSubscription subscription = client.subscribe(7, 0, (number, index, buffer, offset, length) -> {});
        store.put("key", "1");

        setRoles("shop none");
        awaitLog("'CN=shop");
        await(() -> failureOf(() -> store.get("key")).contains(REFUSED));
        assertTrue(subscription.problem().contains(REFUSED), subscription.problem());
        assertTrue(failureOf(() -> store.put("key", "2")).contains("role"));
        final LogSubscriber subscriber = own(LogSubscriber.from(client(files), 1));
        await(polling(() -> subscriber.poll(null), () -> subscriber.describeMembers().contains(REFUSED)));

        setRoles("");
        await(() -> failureOf(() -> store.put("key", "3")).isEmpty());
    }

    @Test
    void shouldEndWritesWhenTheCertificateEndsAndGoOnWhenItIsRenewed() throws Exception
    {
        final KvClient store =
            new KvClient(own(UkehiClient.connect(client(pki.issue("shop", Role.WRITE)))));
        final ClientContext context = client(pki.issue("brief", Role.WRITE, Duration.ofSeconds(4)));
        final KvClient brief = new KvClient(own(UkehiClient.connect(context)));

        await(() -> failureOf(() -> brief.get("key")).contains("renew it"));
        assertTrue(failureOf(() -> brief.put("key", "1")).contains("renew"));
        awaitLog("is valid only from");
        store.put("key", "2");

        pki.issue("brief", Role.WRITE);
        await(() -> failureOf(() -> brief.put("key", "3")).isEmpty());
    }

    @Test
    void shouldLogTheRequestAndKeepWritingWhenAnAdminIsLoweredToWrite() throws Exception
    {
        final UkehiClient client = own(UkehiClient.connect(client(pki.issue("ops", Role.ADMIN))));

        setRoles("ops write");
        awaitLog("the role of 'ops' is lowered from admin to write");

        for (int i = 0; i < 3; i++)
        {
            assertEquals(AdminOutcome.INVALID, client.takeSnapshot(1, Duration.ofSeconds(10)));
        }
        await(() -> failureOf(() -> new KvClient(client).put("key", "1")).isEmpty());
        assertEquals(1, cluster.errors().stream()
            .filter(error -> error.getMessage().contains("'ops' has the role write")).count());
    }
}
