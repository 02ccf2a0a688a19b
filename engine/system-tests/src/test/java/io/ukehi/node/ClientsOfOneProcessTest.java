package io.ukehi.node;

import static io.ukehi.Await.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.AeronCounters;
import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.client.UkehiClientException;
import io.ukehi.internal.aeron.driver.DriverFiles;
import io.ukehi.internal.aeron.encryption.DriverSecurity;
import io.ukehi.internal.cli.load.EchoStateMachine;
import io.ukehi.internal.os.FreePorts;
import io.ukehi.internal.security.Credentials;
import io.ukehi.internal.security.Pki;
import io.ukehi.raft.AdminOutcome;
import io.ukehi.statemachine.ClientIdentity.Role;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.DatagramSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The clients of one process share a media driver, and none depends on another. */
@Tag("long")
class ClientsOfOneProcessTest
{
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    @TempDir
    private Path directory;
    private final Set<Thread> earlierThreads = Thread.getAllStackTraces().keySet();
    private final List<UkehiClient> clients = new ArrayList<>();
    private TestCluster cluster;
    private Pki pki;
    private byte number;

    private UkehiNode start(final int size, final UnaryOperator<NodeContext> settings) throws IOException
    {
        cluster = new TestCluster(directory, size)
            .settings(context -> settings.apply(context.stateMachine(new EchoStateMachine(false)))).start();
        return cluster.awaitLeader();
    }

    private void startSecured() throws Exception
    {
        pki = new Pki(directory.resolve("pki"));
        pki.issue("host", Role.MEMBER);
        pki.issue("shop", Role.WRITE);
        pki.issue("ops", Role.ADMIN);
        start(1, context -> context.securityDirectoryName(pki.of("host").toString()));
    }

    @AfterEach
    void close()
    {
        CloseHelper.closeAll(clients);
        CloseHelper.close(cluster);
        assertEquals(List.of(), drivers(), "the last client ends the driver");
    }

    private ClientContext context()
    {
        return new ClientContext().embeddedDriver(true).endpoints(cluster.members());
    }

    private UkehiClient connect(final ClientContext context)
    {
        clients.add(UkehiClient.connect(context));
        return clients.getLast();
    }

    private UkehiClient connectAs(final String name)
    {
        return connect(context().securityDirectoryName(pki.of(name).toString()));
    }

    private List<Thread> drivers()
    {
        return Thread.getAllStackTraces().keySet().stream()
            .filter(thread -> !earlierThreads.contains(thread) && "ukehi-client-driver".equals(thread.getName()))
            .toList();
    }

    private void assertEcho(final UkehiClient client)
    {
        final byte[] command = new byte[16];
        command[8] = ++number;
        assertArrayEquals(command, client.request(command));
    }

    private static long sendingSocketsOf(final UkehiNode node)
    {
        return DriverFiles.read(node.context().aeronDirectoryName(), files ->
        {
            final long[] count = {0};
            files.counters().forEach((id, typeId, key, label) ->
                count[0] += AeronCounters.DRIVER_SEND_CHANNEL_STATUS_TYPE_ID == typeId ? 1 : 0);
            return count[0];
        });
    }

    /** The members have so many streams that they serve only the active ones. */
    @Test
    @Tag("smoke")
    void shouldUseOneDriverAndOneSocketAndFollowANewLeader() throws IOException
    {
        final UkehiNode leader = start(3, context -> context);
        Stream.generate(this::context).limit(20).forEach(this::connect);
        clients.forEach(this::assertEcho);

        assertEquals(1, drivers().size());
        assertEquals(3, sendingSocketsOf(leader), "one for each peer, and one for all clients");

        leader.close();
        clients.forEach(this::assertEcho);
        clients.forEach(client -> assertEquals(0, client.stats().sessionsLost()));
    }

    @Test
    void shouldNotShareWithAClientOfANamedDirectoryOtherMembersOrTheSameStream() throws IOException
    {
        start(1, context -> context);
        connect(context().responseStreamId(5000));
        connect(context().responseStreamId(5000));
        connect(context().aeronDirectory(directory.resolve("driver")));
        connect(context().endpoints(cluster.members() + ",2=localhost:1"));

        assertEquals(4, drivers().size());
    }

    @Test
    void shouldGoOnWhenTheClientThatLaunchedTheDriverCloses() throws IOException
    {
        start(1, context -> context);
        final UkehiClient first = connect(context());
        final UkehiClient second = connect(context());
        first.close();

        assertEcho(second);
        assertEcho(connect(context()));
        assertEquals(0, second.stats().driversLost());
        assertEquals(1, drivers().size());
    }

    @Test
    void shouldGoOnWhenAnotherClientReadsNoReplies() throws IOException
    {
        start(1, context -> context);
        final UkehiClient stuck = connect(context());
        final UkehiClient other = connect(context());
        final UnsafeBuffer command = new UnsafeBuffer(new byte[1000]);
        for (int i = 0; i < 200; i++)
        {
            assertTrue(stuck.offer(command, 0, command.capacity()) > 0);
            stuck.flush();
            assertEcho(other);
        }

        assertEquals(0, other.stats().driversLost());
    }

    @Test
    void shouldGoOnWhenAnotherClientIsInterruptedWhileItConnects() throws IOException
    {
        start(1, context -> context);
        final UkehiClient other = connect(context());
        Thread.currentThread().interrupt();
        assertThrows(UkehiClientException.class, () -> connect(context()));
        Thread.interrupted();

        assertEcho(other);
        assertEquals(0, other.stats().driversLost());
    }

    @Test
    void shouldMeetOnAnotherDriverWhenTheSharedOneHasEnded() throws Exception
    {
        start(1, context -> context);
        Stream.generate(this::context).limit(2).forEach(this::connect);
        final Thread driver = drivers().getFirst();
        driver.interrupt();
        driver.join();

        clients.forEach(this::assertEcho);
        clients.forEach(client -> assertEquals(1, client.stats().driversLost()));
        assertEquals(1, drivers().size());
    }

    @Test
    void shouldKeepNothingOfAClosedClient() throws IOException
    {
        start(1, context -> context);
        final WeakReference<ErrorHandler> handler = useClientWith(new ArrayList<Throwable>()::add);

        await(() ->
        {
            System.gc();
            return null == handler.get();
        });
    }

    private WeakReference<ErrorHandler> useClientWith(final ErrorHandler handler)
    {
        try (UkehiClient client = UkehiClient.connect(context().errorHandler(handler)))
        {
            assertEcho(client);
        }
        return new WeakReference<>(handler);
    }

    @Test
    void shouldFreeAFixedPortWhenItsClientCloses() throws IOException
    {
        start(1, context -> context);
        final int port = FreePorts.pick();
        connect(context());
        connect(context().responseChannel("localhost:" + port)).close();

        assertDoesNotThrow(() -> new DatagramSocket(port).close());
    }

    @Test
    void shouldKeepItsCertificateForTheNextDriverWhenTheFilesAreGone() throws Exception
    {
        startSecured();
        final UkehiClient client = connectAs("shop");
        Files.delete(pki.of("shop").resolve(Credentials.KEY_FILE));
        final Thread driver = drivers().getFirst();
        driver.interrupt();
        driver.join();

        assertEcho(client);
    }

    @Test
    void shouldShareKeysOnlyWithTheSameCertificate() throws Exception
    {
        startSecured();
        final UkehiClient shop = connectAs("shop");
        connectAs("shop");
        final UkehiClient ops = connectAs("ops");
        clients.forEach(this::assertEcho);

        assertEquals(2, drivers().size());
        assertEquals(AdminOutcome.INVALID, shop.takeSnapshot(1, TIMEOUT));
        assertNotEquals(AdminOutcome.INVALID, ops.takeSnapshot(1, TIMEOUT));
    }

    @Test
    void shouldUseTheCertificateThatIsInItsDirectoryWhenItConnects() throws Exception
    {
        startSecured();
        connectAs("ops");
        for (final String file : List.of(Credentials.CERTIFICATE_FILE, Credentials.KEY_FILE))
        {
            Pki.put(pki.of("ops").resolve(file), Files.readString(pki.of("shop").resolve(file)));
        }

        assertEquals(AdminOutcome.INVALID, connectAs("ops").takeSnapshot(1, TIMEOUT));
    }

    @Test
    void shouldLaunchAFurtherDriverBeforeAMemberWouldRefuseItsStreams() throws Exception
    {
        startSecured();
        connectAs("shop");
        for (int i = 1; i < DriverSecurity.MAX_CLIENTS; i++)
        {
            connectAs("shop").close();
        }
        assertEquals(1, drivers().size());

        assertEcho(connectAs("shop"));
        assertEquals(2, drivers().size());
    }
}
