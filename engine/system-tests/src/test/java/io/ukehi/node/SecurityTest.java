package io.ukehi.node;

import static io.ukehi.Await.await;
import static io.ukehi.Await.polling;
import static io.ukehi.Fields.field;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.aeron.Aeron;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.ukehi.client.AdminAnswer;
import io.ukehi.client.ClientConfigurationException;
import io.ukehi.client.ClientContext;
import io.ukehi.client.ClientTimeoutException;
import io.ukehi.client.SenderException;
import io.ukehi.client.UkehiClient;
import io.ukehi.client.UkehiClientException;
import io.ukehi.codecs.client.StreamCode;
import io.ukehi.internal.aeron.encryption.DriverSecurity;
import io.ukehi.internal.aeron.stream.AsyncPublication;
import io.ukehi.internal.os.FreePorts;
import io.ukehi.internal.security.Credentials;
import io.ukehi.internal.security.Pki;
import io.ukehi.internal.transport.AeronFrontendPort;
import io.ukehi.internal.transport.ClientFrontend;
import io.ukehi.internal.transport.ClientFrontendConfig;
import io.ukehi.internal.transport.ClientHandler;
import io.ukehi.internal.transport.DropCounters;
import io.ukehi.kv.KvClient;
import io.ukehi.kv.KvEntry;
import io.ukehi.kv.KvStateMachine;
import io.ukehi.kv.KvWatchListener;
import io.ukehi.node.NodeCounters.Kind;
import io.ukehi.once.RequestKey;
import io.ukehi.once.Settlement;
import io.ukehi.raft.AdminOutcome;
import io.ukehi.statemachine.ClientIdentity;
import io.ukehi.statemachine.ClientIdentity.Role;
import io.ukehi.statemachine.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import javax.net.ssl.HttpsURLConnection;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.json.JSONObject;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members with security and their clients, in this process and on loopback. */
class SecurityTest
{
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final String SECRET = "a value that only members may read";

    @TempDir
    Path directory;
    private final List<AutoCloseable> parts = new ArrayList<>();
    private Pki pki;
    private TestCluster cluster;

    @BeforeEach
    void issue() throws Exception
    {
        pki = new Pki(directory.resolve("pki"));
        for (int id = 1; id <= 3; id++)
        {
            pki.issue("host" + id, Role.MEMBER);
        }
        pki.issue("grafana", Role.READ);
        pki.issue("shop", Role.WRITE);
        pki.issue("ops", Role.ADMIN);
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

    private NodeContext secure(final NodeContext context)
    {
        return context.securityDirectoryName(pki.of("host" + context.memberId()).toString()).httpEndpoint("localhost");
    }

    private UkehiNode start(final int size, final UnaryOperator<NodeContext> settings) throws IOException
    {
        cluster = own(new TestCluster(directory, size)).settings(settings).start();
        return cluster.awaitLeader();
    }

    private int clientPort(final int id)
    {
        return cluster.node(id).context().ownAddress().clientPort();
    }

    private int peerPort()
    {
        return cluster.node(1).context().ownAddress().peerPort();
    }

    /** @param name of the certificate; null for none. */
    private ClientContext client(final String name)
    {
        return new ClientContext().embeddedDriver(true)
            .securityDirectoryName(null == name ? null : pki.of(name).toString())
            .endpoints(cluster.members());
    }

    private ClientContext client(final String name, final int port)
    {
        return client(name).endpoints("1=127.0.0.1:" + port);
    }

    /** By HTTP, which shares its port with the key exchange. */
    private String page(final String path)
    {
        try (InputStream in = URI.create("http://localhost:" + clientPort(1) + path).toURL().openStream())
        {
            return new String(in.readAllBytes(), ISO_8859_1);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    private long drops(final String reason)
    {
        return page("/metrics").lines().filter(line -> line.contains("reason=\"" + reason + "\""))
            .mapToLong(line -> (long)Double.parseDouble(line.replaceFirst(".* ", ""))).findAny().orElseThrow();
    }

    private void repeat(final List<byte[]> datagrams, final int port, final String reason) throws IOException
    {
        final long before = drops(reason);
        try (DatagramSocket socket = new DatagramSocket())
        {
            for (final byte[] datagram : datagrams)
            {
                socket.send(new DatagramPacket(datagram, datagram.length, InetAddress.getLoopbackAddress(), port));
            }
        }
        await(() -> drops(reason) >= before + datagrams.size());
    }

    /** Polls a client that gets nowhere until the member has dropped something more. */
    private void awaitRefusal(final UkehiClient client, final String reason)
    {
        final long before = drops(reason);
        await(polling(() -> client.poll((id, outcome, code, index, token, buffer, offset, length) -> {}),
            () -> drops(reason) > before));
    }

    private static boolean showSecret(final List<byte[]> datagrams)
    {
        return datagrams.stream().anyMatch(datagram -> new String(datagram, ISO_8859_1).contains(SECRET));
    }

    private List<byte[]> recordSession(final String name) throws IOException
    {
        try (PortRelay relay = new PortRelay(clientPort(1)))
        {
            try (UkehiClient client = UkehiClient.connect(client(name, relay.port)))
            {
                new KvClient(client).put("key", SECRET);
            }
            await(() -> 0 == cluster.node(1).counter(Kind.SESSION_COUNT));
            return List.copyOf(relay.datagrams);
        }
    }

    @Test
    @Tag("long")
    void shouldKeepKeysAndNamesToTheirCertificatesAndShareThoseOfTheMembers() throws Exception
    {
        start(3, this::secure);
        final RequestKey key = RequestKey.of("order-1");
        final UkehiClient shop = own(UkehiClient.connect(client("shop").sender("till")));
        final UkehiClient ops = own(UkehiClient.connect(client("ops")));
        final long version = new KvClient(shop).once(key, with -> with.put("a", "1"));

        assertEquals(new Settlement.NeverApplied(), ops.settle(key));
        assertEquals(version, (long)new KvClient(shop).once(key, with -> with.put("a", "1")));
        final String refusal =
            assertThrows(SenderException.class, () -> UkehiClient.connect(client("ops").sender("till"))).getMessage();
        assertTrue(refusal.contains("the certificate of 'shop'"), refusal);
        assertEquals(AdminOutcome.INVALID, shop.removeSender("till").outcome());

        final byte[] command = {1};
        assertFalse(cluster.node(1).client().submit(key, command).join().isRepeated());
        assertTrue(cluster.node(2).client().submit(key, command).join().isRepeated());
        assertTrue(cluster.node(3).client().submit(key, command).join().isRepeated());
    }

    @Test
    @Tag("long")
    void shouldRemoveNoSenderForAnAdministratorWhoWasLoweredDuringItsSession() throws Exception
    {
        start(1, this::secure);
        UkehiClient.connect(client("shop").sender("till")).close();
        final UkehiClient ops = own(UkehiClient.connect(client("ops")));
        final long sessionId = ops.sessionId();
        Pki.put(pki.of("host1").resolve("roles"), "ops write\n");
        await(() -> AdminOutcome.INVALID == ops.takeSnapshot(1, TIMEOUT));

        assertEquals(AdminOutcome.INVALID, ops.removeSender("till").outcome());
        assertEquals(1, ops.senders(TIMEOUT).size());
        new KvClient(ops).put("a", "1");
        assertEquals(sessionId, ops.sessionId());
    }

    @Test
    @Tag("long")
    void shouldNotUseTheDriverOfAMemberWithoutSecurityWhenTheClientHasACertificate() throws Exception
    {
        final UkehiNode plain = start(1, context -> context);
        final String said = assertThrows(RuntimeException.class, () -> UkehiClient.connect(
            new ClientContext().endpoints("1=ipc").securityDirectoryName(pki.of("host1").toString())
            .aeronDirectoryName(plain.context().aeronDirectoryName()).connectTimeout(Duration.ofSeconds(2))))
            .getMessage();
        assertTrue(said.contains("has no security"), said);
    }

    @Test
    @Tag("long")
    void shouldServeANodesOwnClientWithoutIpc() throws Exception
    {
        final UkehiNode leader = start(3, context -> secure(context).ipcIngress(false));
        final RequestKey key = RequestKey.of("order-1");
        assertFalse(leader.client().submit(key, new byte[]{1}).join().isRepeated());
        for (int id = 1; id <= 3; id++)
        {
            assertTrue(cluster.node(id).client().submit(key, new byte[]{1}).join().isRepeated());
        }
    }

    private HttpsURLConnection https(final String path, final Path files) throws IOException
    {
        final HttpsURLConnection request =
            (HttpsURLConnection)URI.create("https://localhost:" + clientPort(1) + path).toURL().openConnection();
        request.setSSLSocketFactory(Credentials.load(files, false).socketsToMembers());
        request.setHostnameVerifier((host, session) -> true);
        request.setRequestProperty("Connection", "close");
        return request;
    }

    @Test
    @Tag("long")
    void shouldAnswerHttpsOnlyToItsOwnCertificatesAndStillAskForTheToken() throws Exception
    {
        final Path token =
            Files.writeString(directory.resolve("token"), "\"0123456789abcdef\" \r\n", StandardCharsets.UTF_16);
        TestCluster.put(start(1, context -> secure(context).httpToken("@" + token)), "key", SECRET);
        assertEquals(200, https("/health/ready", pki.of("grafana")).getResponseCode());

        for (final String given : List.of("wrong", "0123456789abcdef"))
        {
            final HttpsURLConnection backup = https("/admin/backup", pki.of("grafana"));
            backup.setRequestMethod("POST");
            backup.setRequestProperty("Authorization", "Bearer " + given);
            assertEquals("wrong".equals(given), 401 == backup.getResponseCode());
        }

        final Path guest = new Pki(directory.resolve("other")).issue("guest", Role.ADMIN);
        final String distrust = assertThrows(IOException.class, () -> https("/", guest).connect()).getMessage();
        assertTrue(distrust.contains("to which no CA in ca.crt leads"), distrust);
        Files.writeString(guest.resolve("ca.crt"), pki.certificate(), StandardOpenOption.APPEND);
        assertThrows(IOException.class, () -> https("/health/ready", guest).getResponseCode());
        await(() ->
            cluster.errors().stream().anyMatch(error -> error.getMessage().contains("'CN=guest, OU=ukehi-admin'")));
    }

    @Test
    void shouldLetAReaderOpenTheFirstWatchAndTellItWhichRoleAnOperationNeeds() throws Exception
    {
        final UkehiNode node = start(1, this::secure);
        ((KvStateMachine)node.context().stateMachine()).startWatchesWith(node::submit);
        TestCluster.put(node, "key", "before");
        final UkehiClient reader = own(UkehiClient.openForQueries(client("grafana")));
        final List<String> seen = new ArrayList<>();
        new KvClient(reader).watch("key", 0, new KvWatchListener()
        {
            @Override
            public void onPut(final KvEntry entry)
            {
                seen.add(new String(entry.value(), ISO_8859_1));
            }

            @Override
            public void onDelete(final byte[] key, final long revision)
            {
                seen.add("deleted");
            }
        });
        TestCluster.put(node, "key", "after");
        await(polling(() -> reader.poll((id, outcome, code, index, token, buffer, offset, length) -> {}),
            () -> !seen.isEmpty()));
        assertEquals(List.of("after"), seen);

        assertEquals(AdminOutcome.INVALID, reader.stepDown(TIMEOUT));
        assertTrue(reader.lastAdminText().contains("needs the role admin"), reader.lastAdminText());
    }

    @Tag("long")
    @Test
    void shouldShowThatItsCertificateHasExpiredUntilItIsRenewed() throws Exception
    {
        pki.issue("host1", Role.MEMBER, Duration.ofSeconds(6));
        final UkehiNode node = start(1, this::secure);
        assertTrue(page("/metrics").contains("\nukehi_certificate_renewal_due 1"));

        await(() -> node.health().reason().contains("is valid only from"));
        assertTrue(page("/status").contains("\"isCertificateRefused\":true"));

        pki.issue("host1", Role.MEMBER);
        await(() -> page("/metrics").contains("\nukehi_certificate_renewal_due 0"));
        assertFalse(node.health().reason().contains("certificate"));
    }

    @Tag("long")
    @Test
    void shouldApplyNothingWhenASessionIsRepeatedPlainOrSealed() throws Exception
    {
        start(1, context -> context);
        final List<byte[]> plain = recordSession(null);
        assertTrue(showSecret(plain));
        assertTrue(plain.stream().allMatch(datagram -> 0 == datagram[4]), "without security all are Aeron's own");
        cluster.stop(1);
        cluster.settings(this::secure).start(1);
        final UkehiNode node = cluster.awaitLeader();
        final List<byte[]> sealed = recordSession("shop");
        assertFalse(showSecret(sealed));
        TestCluster.put(node, "key", "later");

        repeat(plain, clientPort(1), "plain");
        repeat(plain, peerPort(), "plain");
        // The last one may have been on its way when the relay was closed.
        repeat(sealed.subList(0, sealed.size() - 1), clientPort(1), "repeated");
        repeat(sealed, peerPort(), "not_allowed");
        assertEquals("later", TestCluster.get(node, "key"));
        cluster.stop(1);
        final UkehiNode again = cluster.start(1);
        cluster.awaitLeader();
        repeat(sealed, clientPort(1), "no_key");
        assertEquals("later", TestCluster.get(again, "key"));
        assertEquals(0, again.counter(Kind.SESSION_COUNT));
        await(() -> again.counter(Kind.DROP_COUNT) >= sealed.size());
        final Path files = Path.of(again.context().aeronDirectoryName());
        assertEquals(0, files.resolve("images").toFile().list().length);
        for (final Path part : List.of(files, files.resolve("images"), files.resolve("publications")))
        {
            assertEquals("rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(part)));
        }
    }

    @Tag("long")
    @Tag("smoke")
    @Test
    void shouldLetEachRoleDoOnlyWhatItMay() throws Exception
    {
        final UkehiNode node = start(1, this::secure);
        final UkehiClient shop = own(UkehiClient.connect(client("shop")));
        new KvClient(shop).put("key", "1");
        final UkehiClient reader = own(UkehiClient.openForQueries(client("grafana")));
        assertEquals("1", new KvClient(reader).get("key"));
        assertEquals(1, reader.members(TIMEOUT).size());
        assertEquals(node.term(), reader.status(1, TIMEOUT).term());
        assertTrue(assertThrows(UkehiClientException.class, () -> new KvClient(reader).put("key", "2"))
            .getMessage().contains("role read"));
        try (UkehiClient insisting = UkehiClient.open(client("grafana")))
        {
            awaitRefusal(insisting, "not_allowed");
            awaitRefusal(insisting, "not_allowed");
            assertEquals(0, insisting.sessionId());
        }
        for (final UkehiClient client : List.of(reader, shop))
        {
            assertEquals(AdminOutcome.INVALID, client.takeSnapshot(1, TIMEOUT));
            assertEquals(AdminOutcome.INVALID, client.stepDown(TIMEOUT));
            for (final AdminAnswer answer : List.of(
                client.removeMember(1, TIMEOUT), client.promote(1, TIMEOUT),
                client.addMember("2=localhost:1:2", TIMEOUT), client.addLearner("2=localhost:1:2", TIMEOUT),
                client.replaceMember(1, "2=localhost:1:2", TIMEOUT)))
            {
                assertTrue(answer.text().contains("needs the role admin"), answer::toString);
            }
        }
        final UkehiClient ops = own(UkehiClient.openForQueries(client("ops")));
        assertNotEquals(AdminOutcome.INVALID, ops.takeSnapshot(1, TIMEOUT));

        // This client has its session, and does not know that it may no longer write.
        Pki.put(pki.of("host1").resolve("roles"), "ops write\nshop read\ngrafana write\n");
        await(() -> AdminOutcome.INVALID == ops.takeSnapshot(1, TIMEOUT));
        final UnsafeBuffer command = TestCluster.putCommand("key", "3");
        final long before = drops("not_allowed");
        assertTrue(shop.offer(command, 0, command.capacity()) > 0);
        shop.flush();
        await(() -> drops("not_allowed") > before);
        assertEquals("1", TestCluster.get(node, "key"));

        // The member has read the new roles, and the client trusts its own knowledge for a second or two.
        Thread.sleep(2_000);
        new KvClient(reader).put("other", "1");
    }

    @Tag("long")
    @Test
    void shouldNameTheLastPlainSenderInTheStatus() throws Exception
    {
        start(1, context -> secure(context).securityPlain(true));
        own(UkehiClient.connect(client("shop")));
        assertEquals("", new JSONObject(page("/status")).getString("plainSender"));
        own(UkehiClient.connect(client(null)));
        assertEquals("127.0.0.1", new JSONObject(page("/status")).getString("plainSender"));
    }

    @Test
    void shouldAnswerAHealthCheckWhenSilentConnectionsFillThePort() throws Exception
    {
        start(1, this::secure);
        for (int i = 0; i < 150; i++)
        {
            own(new Socket(InetAddress.getLoopbackAddress(), clientPort(1)));
        }
        assertEquals(0, drops("forged"));
    }

    @Test
    void shouldEndAConnectionWhenItsClientIdTurnsOutToBeAnothers() throws Exception
    {
        final NodeContext context = new TestCluster(directory, 1).context(1).conclude();
        final String files = directory.resolve("driver").toString();
        own(MediaDriver.launch(new MediaDriver.Context().aeronDirectoryName(files).threadingMode(ThreadingMode.SHARED)
            .termBufferSparseFile(true)));
        final Aeron aeron = own(Aeron.connect(new Aeron.Context().aeronDirectoryName(files)));
        final DriverSecurity security =
            own(new DriverSecurity(pki.of("host1").toString(), 1, false, Throwable::printStackTrace));
        final ClientFrontendConfig config = context.parts.frontendConfig();
        final ClientFrontend frontend = own(
            new ClientFrontend(new AeronFrontendPort(aeron, config, security), config, new DropCounters(), security));
        final ClientIdentity[] owner = {null};
        final ClientHandler handler = (ClientHandler)Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[]{ClientHandler.class},
            (proxy, method, arguments) -> switch (method.getName())
            {
                case "sessionOwner" -> owner[0];
                case "hasSession" -> false;
                default -> null;
            });
        final UkehiClient client = own(UkehiClient.openForQueries(
            new ClientContext().aeron(aeron).endpoints("1=ipc").responseChannel("aeron:ipc")));
        await(() ->
        {
            client.poll((id, outcome, code, index, token, buffer, offset, length) -> {});
            frontend.doWork(System.nanoTime());
            frontend.poll(handler, 8);
            return 1 == frontend.sessionCount();
        });
        final long clientId = (Long)field(field(field(field(client, "core"), "transport"), "adapter"), "clientId");
        owner[0] = new ClientIdentity("shop", Role.WRITE);
        assertEquals(AsyncPublication.LOST,
            frontend.stream(clientId, 1, 0, 0, 0, 0, StreamCode.values()[0], new UnsafeBuffer(new byte[1]), 0, 1));
        assertEquals(0, frontend.sessionCount());
    }

    @Tag("long")
    @Test
    void shouldHearNoClientWithoutKeysOrAtThePeerPortOrWithAnothersId() throws Exception
    {
        final UkehiNode node = start(1, this::secure);
        try (UkehiClient plain = UkehiClient.open(client(null)))
        {
            awaitRefusal(plain, "plain");
        }
        try (UkehiClient misdirected = UkehiClient.open(client("ops", peerPort())))
        {
            awaitRefusal(misdirected, "not_allowed");
        }
        try (PortRelay relay = new PortRelay(clientPort(1)))
        {
            relay.isTcpBlocked = true;
            assertTrue(assertThrows(ClientTimeoutException.class, () -> UkehiClient.connect(
                client("shop", relay.port).connectTimeout(Duration.ofMillis(700)))).getMessage().contains("no keys"));
            assertEquals(0, relay.datagrams.size());
        }
        assertEquals(0, node.counter(Kind.SESSION_COUNT));

        // After the restart the member knows the owner only from its snapshot.
        final UkehiClient shop = own(UkehiClient.connect(client("shop")));
        final Object clientId = field(field(field(field(shop, "core"), "transport"), "adapter"), "clientId");
        node.takeSnapshot();
        await(() -> node.counter(Kind.SNAPSHOT_INDEX) >= shop.sessionId());
        cluster.stop(1);
        final UkehiNode again = cluster.start(1);
        cluster.awaitLeader();
        final UkehiClient other = own(UkehiClient.open(client("ops")));
        for (final String part : List.of("adapter", "requests"))
        {
            final Object target = field(field(field(other, "core"), "transport"), part);
            final Method setter = target.getClass().getDeclaredMethod("clientId", long.class);
            setter.setAccessible(true);
            setter.invoke(target, clientId);
        }
        awaitRefusal(other, "not_allowed");
        assertEquals(0, again.counter(Kind.SESSION_COUNT));
        final long sessionId = shop.sessionId();
        new KvClient(shop).put("key", "1");
        assertEquals(sessionId, shop.sessionId());
    }

    @Test
    @Tag("long")
    void shouldTellTheStateMachineWhoHasSentEachCommand() throws Exception
    {
        final List<ClientIdentity> senders = new CopyOnWriteArrayList<>();
        final StateMachine recorder = (header, buffer, offset, length, reply) -> senders.add(header.client());
        final UkehiNode node = start(1, context -> secure(context).stateMachine(recorder));
        // Each gets its own answers at an address that the one before has used.
        final String address = "127.0.0.1:" + FreePorts.pick(1)[0];
        for (final ClientContext context : List.of(
            client("shop").responseChannel(address), client("ops").responseChannel(address),
            new ClientContext().endpoints("1=ipc").aeronDirectoryName(node.context().aeronDirectoryName())))
        {
            try (UkehiClient client = UkehiClient.connect(context))
            {
                client.request(new byte[1]);
            }
        }
        node.submit(new byte[1]).get(10, TimeUnit.SECONDS);
        assertEquals(List.of(new ClientIdentity("shop", Role.WRITE), new ClientIdentity("ops", Role.ADMIN),
            new ClientIdentity("local", Role.ADMIN)), senders.subList(0, 3));
        assertNull(senders.get(3));
        cluster.stop(1);
        cluster.start(1);
        await(() -> 8 == senders.size());
        assertEquals(senders.subList(0, 4), senders.subList(4, 8), "from the log");
    }

    @Tag("long")
    @Test
    void shouldGoOnWhenDatagramsAreLostAndTcpIsBlocked() throws Exception
    {
        start(1, this::secure);
        final PortRelay relay = own(new PortRelay(clientPort(1)));
        final KvClient store = new KvClient(own(UkehiClient.connect(client("shop", relay.port))));
        relay.isTcpBlocked = true;
        relay.loss = 0.2;
        // New files make the client ask for new keys.
        pki.issue("shop", Role.WRITE);
        final int before = relay.connectionCount.get();
        for (int i = 0; i < 3 || relay.connectionCount.get() == before; i++)
        {
            final String value = Integer.toString(i).repeat(20_000);
            store.put("key", value);
            assertEquals(value, store.get("key"));
        }
        store.put("key", "last");
        assertEquals(0, drops("forged") + drops("repeated") + drops("no_key"));
    }

    @Tag("long")
    @Test
    void shouldTakeAMemberBackAfterARestartAndAtAnotherAddress() throws Exception
    {
        final UkehiNode leader = start(3, this::secure);
        final long term = leader.term();
        final int id = leader.context().memberId() % 3 + 1;
        final KvClient store = new KvClient(own(UkehiClient.connect(client("shop"))));
        cluster.stop(id);
        final long index = store.put("key", "x".repeat(500_000));
        cluster.start(id);
        await(() -> cluster.allHave(Kind.APPLIED_INDEX, index));

        cluster.stop(id);
        final String moved = cluster.move(id);
        cluster.start(id);
        assertTrue(leader.addMember(moved).get(10, TimeUnit.SECONDS).isSuccess());
        final long later = store.put("key", "y");
        await(() -> cluster.allHave(Kind.APPLIED_INDEX, later));
        assertEquals(term, leader.term());
    }

    @Tag("long")
    @Test
    void shouldKeepTheSessionOfALocalClientWhenAnotherMemberLeads() throws Exception
    {
        final UkehiNode first = start(3, this::secure);
        final int id = first.context().memberId();
        final UkehiClient client = own(UkehiClient.connect(
            new ClientContext().endpoints(id + "=ipc").aeronDirectoryName(first.context().aeronDirectoryName())));
        final long sessionId = client.sessionId();
        for (final int next : List.of(id % 3 + 1, id))
        {
            assertEquals(AdminOutcome.STARTED, client.transferLeadership(next, TIMEOUT));
            new KvClient(client).put("key", "1");
            assertEquals(sessionId, client.sessionId());
        }
    }

    @Tag("long")
    @Test
    void shouldKeepTheClusterAndTheKeysOfALocalClientWithAMembersCertificate() throws Exception
    {
        final UkehiNode first = start(3, this::secure);
        final int id = first.context().memberId();
        final UkehiClient client = own(UkehiClient.connect(new ClientContext().endpoints(id + "=ipc")
            .aeronDirectoryName(first.context().aeronDirectoryName())
            .securityDirectoryName(pki.of("host" + id).toString())));
        final long sessionId = client.sessionId();
        final RequestKey key = RequestKey.of("order-1");
        final long version = new KvClient(client).once(key, with -> with.put("a", "1"));

        cluster.stop(id);
        assertEquals(version, (long)new KvClient(client).once(key, with -> with.put("a", "1")));
        assertEquals(sessionId, client.sessionId());
    }

    @Test
    void shouldLetAGroupOfUsersIntoAMemberWithSecurity() throws Exception
    {
        assumeTrue(directory.getFileSystem().supportedFileAttributeViews().contains("posix"), "there are Unix groups");
        final String group = Files.readAttributes(directory, PosixFileAttributes.class).group().getName();
        final String driver = start(1, context -> secure(context).ipcGroup(group)).context().aeronDirectoryName();
        new KvClient(own(UkehiClient.connect(new ClientContext().endpoints("1=ipc").aeronDirectoryName(driver))))
            .put("a", "1");
        assertEquals("rwxr-x---", PosixFilePermissions.toString(Files.getPosixFilePermissions(Path.of(driver))));
    }

    /** Its keys would belong to one name at the local member, and to another at the rest. */
    @Test
    void shouldRefuseALocalClientWithACertificateOfItsOwn()
    {
        final ClientContext context =
            new ClientContext().endpoints("1=ipc").securityDirectoryName(pki.of("shop").toString());
        final String message = assertThrows(ClientConfigurationException.class, context::conclude).getMessage();
        assertTrue(message.contains("must have a member's certificate"), message);
    }

    @Test
    @Tag("long")
    void shouldServeSeveralGroupsWithOneSetOfKeys() throws Exception
    {
        final int[] ports = FreePorts.pick(2);
        own(UkehiGroups.launch(id -> secure(new NodeContext().memberId(1)).groups(2)
            .members("1=localhost:" + ports[0] + ":" + ports[1]).segmentLength(2 * 1024 * 1024)
            .dataDirectory(directory.resolve("groups")).stateMachine(new KvStateMachine())));
        final KvClient store = new KvClient(own(UkehiClient.connect(new ClientContext().groups(2).groupId(1)
            .endpoints("1=localhost:" + ports[1]).securityDirectoryName(pki.of("shop").toString()))));
        store.put("key", "1");
        assertEquals("1", store.get("key"));
    }

    @Test
    void shouldRefuseSettingsThatWouldBypassSecurity() throws Exception
    {
        cluster = new TestCluster(directory, 1).settings(this::secure);
        for (final NodeContext context : List.of(
            cluster.context(1).driverMode(DriverMode.EXTERNAL).aeronDirectoryName("driver"),
            cluster.context(1).securityDirectoryName(pki.of("shop").toString())))
        {
            assertTrue(assertThrows(ConfigurationException.class, context::conclude).getMessage()
                .contains(NodeContext.SECURITY_DIR_PROP_NAME));
        }
        assertTrue(assertThrows(ClientConfigurationException.class, new ClientContext().endpoints("1=localhost:1")
            .aeronDirectoryName("driver").securityDirectoryName(pki.of("shop").toString())::conclude).getMessage()
            .contains(ClientContext.SECURITY_DIR_PROP_NAME));
    }
}
