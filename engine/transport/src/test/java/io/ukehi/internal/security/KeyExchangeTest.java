package io.ukehi.internal.security;

import static io.ukehi.Await.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.tcp.TcpLimits;
import io.ukehi.internal.thread.NoThreads;
import io.ukehi.statemachine.ClientIdentity;
import io.ukehi.statemachine.ClientIdentity.Role;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.agrona.CloseHelper;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Who gets keys from a member's port on loopback, and what both sides say if not. */
class KeyExchangeTest
{
    private static final KeyPurposeId[] BOTH = {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth};
    /** A complete record of TLS, with only the header of a ClientHello in it. */
    private static final byte[] START_OF_HELLO = {22, 3, 3, 0, 4, 1, 0, 1, 0};

    @TempDir
    Path directory;
    private final List<String> warnings = new CopyOnWriteArrayList<>();
    private final List<AutoCloseable> parts = new ArrayList<>();
    private final Map<InetSocketAddress, String> problems = new ConcurrentHashMap<>();
    private Pki pki;
    private Keyring member;
    private Keyring client;
    private KeyPort port;
    private KeyLink link;
    private long beganNs;

    @BeforeEach
    void open() throws Exception
    {
        pki = new Pki(directory.resolve("pki"));
        member = keyring(pki.issue("host1", Role.MEMBER), 3);
        client = keyring(pki.issue("shop", Role.WRITE), 0);
        port = listen(member);
        link = new KeyLink(member, false, problems);
        beganNs = System.nanoTime();
    }

    @AfterEach
    void close()
    {
        CloseHelper.closeAll(parts.reversed());
    }

    private Keyring keyring(final Path files, final int limit)
    {
        final Keyring keyring = new Keyring(files, limit, Long.MAX_VALUE, error -> warnings.add(error.getMessage()));
        parts.add(keyring);
        return keyring;
    }

    private KeyPort listen(final Keyring keyring) throws IOException
    {
        final KeyPort opened = new KeyPort(keyring, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        parts.add(opened);
        return opened;
    }

    private Socket connect() throws IOException
    {
        final Socket socket = new Socket(port.address().getAddress(), port.address().getPort());
        socket.setSoTimeout(10_000);
        parts.add(socket);
        return socket;
    }

    private Partner ask(final Keyring asker) throws Exception
    {
        return KeyExchange.ask(asker, connect());
    }

    private void awaitWarning(final String text)
    {
        await(() -> warnings.stream().anyMatch(warning -> warning.contains(text)));
    }

    /** Lets the client use files that it would refuse itself. */
    private void useUnchecked(final Path files) throws Exception
    {
        client.timer.shutdownNow();
        assertTrue(client.timer.awaitTermination(10, TimeUnit.SECONDS));
        client.credentials = new Credentials(Credentials.Texts.read(files));
    }

    @Test
    void shouldNameBothSidesAndKeepThePartnerWhenKeysAreRenewed() throws Exception
    {
        final Partner partner = ask(client);
        final int firstId = partner.sealingKey().id;
        assertEquals(new ClientIdentity("host1", Role.MEMBER), partner.identity());
        assertEquals(new ClientIdentity("shop", Role.WRITE), member.key(firstId).sender.identity());
        assertEquals(Role.WRITE, partner.grantedRole);
        assertEquals("rw-------",
            PosixFilePermissions.toString(Files.getPosixFilePermissions(pki.of("shop").resolve("tls.key"))));

        assertSame(partner, ask(client));
        assertSame(member.key(firstId).sender, member.key(partner.sealingKey().id).sender);
        member.expire(System.nanoTime() + TimeUnit.SECONDS.toNanos(61));
        assertNull(member.key(firstId), "the old key");
        final Partner shop = member.key(partner.sealingKey().id).sender;
        member.expire(System.nanoTime() + TimeUnit.HOURS.toNanos(25));
        assertNull(member.key(partner.sealingKey().id));
        assertNull(shop.sealingKey());
        assertEquals(List.of(), warnings);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "CN=a,OU=ukehi-write                | -2 | -1 | true  | is valid only from",
        "CN=a,OU=ukehi-write                |  1 |  2 | true  | is valid only from",
        "CN=a,OU=ukehi-write                | -1 | 99 | false | client authentication",
        "CN=a                               | -1 | 99 | true  | has no role",
        "CN=a\\,OU=ukehi-member             | -1 | 99 | true  | has no role",
        "CN=local,OU=ukehi-admin            | -1 | 99 | true  | other than local"})
    @Tag("long")
    void shouldGiveNoKeysAndSayWhyWhenACertificateIsUnfit(
        final String name, final int fromDay, final int toDay, final boolean isForClients, final String reason)
        throws Exception
    {
        pki.authority.issue(pki.of("odd"), name, List.of(), Instant.now().plus(Duration.ofDays(fromDay)),
            Instant.now().plus(Duration.ofDays(toDay)),
            isForClients ? BOTH : new KeyPurposeId[]{KeyPurposeId.id_kp_serverAuth});
        assertThrows(IllegalArgumentException.class, () -> Credentials.load(pki.of("odd"), true));
        useUnchecked(pki.of("odd"));
        assertThrows(Exception.class, () -> ask(client));
        awaitWarning(reason);
        assertNull(member.partner(1));
    }

    @Test
    void shouldGiveAndTakeNoKeysWhenTheAuthorityIsForeign() throws Exception
    {
        final Path foreign = new Pki(directory.resolve("other")).issue("host2", Role.MEMBER);
        useUnchecked(foreign);
        assertThrows(IOException.class, () -> ask(client));
        Pki.put(foreign.resolve("ca.crt"), pki.certificate());
        useUnchecked(foreign);
        assertThrows(IOException.class, () -> ask(client));
        awaitWarning("no keys for 127.0.0.1");
        assertNull(member.partner(1));
        assertNull(client.partner(1));
    }

    /** As when a command ends, or a member stops, in the middle of a key exchange. */
    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    @Tag("long")
    void shouldNotWarnWhenAnAskerGoesAway(final boolean isAfterHandshake, final boolean isReset) throws Exception
    {
        final Socket connection = connect();
        connection.setSoLinger(isReset, 0);
        if (isAfterHandshake)
        {
            final SSLSocket socket = (SSLSocket)client.credentials.sockets.createSocket(connection, "host", 1, false);
            final SSLParameters parameters = socket.getSSLParameters();
            parameters.setApplicationProtocols(new String[]{KeyExchange.PROTOCOL});
            socket.setSSLParameters(parameters);
            socket.startHandshake();
        }
        else
        {
            connection.getOutputStream().write(START_OF_HELLO);
        }
        // The port takes connections in their order.
        ask(client);
        connection.close();
        await(() -> 0 == port.port.handshakeCount());
        assertEquals(List.of(), warnings);
    }

    @Test
    void shouldWarnOnlyAfterAMinuteWhenAMemberIsDownOrEndsTheConnection() throws Exception
    {
        port.close();
        assertFalse(hasWarnedAt(0));
        assertFalse(hasWarnedAt(30));
        try (ServerSocket ending = new ServerSocket(port.address().getPort(), 1, port.address().getAddress()))
        {
            client.workers.submit(() ->
            {
                while (true)
                {
                    ending.accept().close();
                }
            });
            assertFalse(hasWarnedAt(40));
        }
        assertTrue(hasWarnedAt(61));
    }

    @Test
    void shouldForgetFailuresWhenTheMemberAnswersWithItsOldKeys() throws Exception
    {
        assertFalse(hasWarnedAt(0));
        assertNotNull(link.partner());
        port.close();
        assertFalse(hasWarnedAt(10));
        link.onHeard(at(70));
        link.onSend(port.address(), at(70));
        assertFalse(hasWarnedAt(80));
        assertEquals(1, problems.size());
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void shouldWarnAClientOnlyOfAMemberThatStillAnswersWhenKeysCannotBeRenewed(final boolean isAnswering)
    {
        link = new KeyLink(client, false, problems);
        assertFalse(hasWarnedAt(0));
        port.close();
        client.round.incrementAndGet();
        assertFalse(hasWarnedAt(10));
        link.onHeard(at(isAnswering ? 80 : 10));
        assertEquals(isAnswering, hasWarnedAt(80));
    }

    @Test
    void shouldExcuseTheSilenceOfTheMemberByOnePauseOfItsOwn()
    {
        link = new KeyLink(client, false, problems);
        assertFalse(hasWarnedAt(0));
        port.close();
        link.onSend(port.address(), at(10));
        await(() -> !link.isAsking);
        assertEquals(Map.of(), problems);

        link.onSend(port.address(), at(12));
        await(() -> !problems.isEmpty());
    }

    @Test
    void shouldAskLaterWhenNoThreadCanBeStarted()
    {
        final ThreadFactory threads = client.workers.getThreadFactory();
        client.workers.setThreadFactory(NoThreads.FACTORY);
        link = new KeyLink(client, false, problems);
        link.onSend(port.address(), at(1));
        assertFalse(link.isAsking);
        assertTrue(problems.get(port.address()).contains("unable to create native thread"), problems::toString);

        client.workers.setThreadFactory(threads);
        assertFalse(hasWarnedAt(10));
        assertNotNull(link.partner());
        assertEquals(Map.of(), problems);
    }

    @Test
    void shouldWarnAtOnceWhenAMemberIsRefused() throws Exception
    {
        port = listen(keyring(new Pki(directory.resolve("other")).issue("host2", Role.MEMBER), 3));
        assertTrue(hasWarnedAt(0));
    }

    @Test
    void shouldAskAgainWhenAMemberThatWasGoneAnswersWithItsOldKeys() throws Exception
    {
        link = new KeyLink(client, false, problems);
        assertFalse(hasWarnedAt(0));
        client.rights.onRefused(new KeyLink(client, false, problems), "another member refuses");
        port.close();
        assertFalse(hasWarnedAt(10));
        assertNotNull(client.rights.refusal());

        port = listen(member);
        link.onHeard(at(20));
        assertFalse(hasWarnedAt(20));

        assertNull(client.rights.refusal());
    }

    @Test
    void shouldWaitForTheFirstAnswerOfAnotherMemberWhenOneGrantsOnlyRead() throws Exception
    {
        setRoles("shop read");
        link = new KeyLink(client, false, problems);
        final KeyLink slow = new KeyLink(client, false, problems);
        try (ServerSocket silent = new ServerSocket(0, 1, port.address().getAddress()))
        {
            slow.onSend((InetSocketAddress)silent.getLocalSocketAddress(), at(1));
            assertFalse(hasWarnedAt(1));
            assertFalse(client.rights.isReadOnly());
        }
        await(client.rights::isReadOnly);
    }

    @Test
    void shouldTellTheNewRoleWhenItIsLoweredDuringTheKeyExchange() throws Exception
    {
        final Future<Partner> asked;
        synchronized (member)
        {
            asked = client.workers.submit(() -> ask(client));
            await(() -> Thread.getAllStackTraces().values().stream().anyMatch(stack -> stack.length > 0 &&
                Keyring.class.getName().equals(stack[0].getClassName()) && "admit".equals(stack[0].getMethodName())));
            setRoles("shop read");
        }
        assertEquals(Role.READ, asked.get().grantedRole);
    }

    @Test
    void shouldNameAllWhoLoseRightsInOneLineWhenOtherWarningsHaveUsedUpTheLimit() throws Exception
    {
        ask(client);
        ask(keyring(pki.issue("laptop", Role.WRITE), 0));
        IntStream.range(0, 100).forEach(number -> member.warn("stranger " + number));
        warnings.clear();

        setRoles("shop read\nlaptop none");

        await(() -> !warnings.isEmpty());
        assertEquals(1, warnings.size(), warnings::toString);
        assertTrue(warnings.getFirst().contains("the role of 'shop' is lowered from write to read"));
        assertTrue(warnings.getFirst().contains("the connections of 'laptop' end"));
    }

    /** The member takes a file when it has seen the same text twice. */
    private void setRoles(final String text) throws IOException
    {
        Pki.put(pki.of("host1").resolve("roles"), text);
        while (!text.equals(member.credentials.texts.roles()))
        {
            member.readFiles();
        }
    }

    private long at(final int seconds)
    {
        return beganNs + TimeUnit.SECONDS.toNanos(seconds);
    }

    /** Lets the link ask the port at a time after the test's beginning. */
    private boolean hasWarnedAt(final int seconds)
    {
        link.onSend(port.address(), at(seconds));
        link.onSend(port.address(), at(seconds) + KeyLink.CATCH_UP_NS);
        await(() -> !link.isAsking);
        return warnings.stream().anyMatch(warning -> warning.startsWith("no keys from"));
    }

    @Test
    void shouldOfferNoKeyWhenAClientAnswersAsAMember() throws Exception
    {
        port = listen(client);
        assertTrue(assertThrows(GeneralSecurityException.class, () -> ask(member)).getMessage().contains("member"));
        assertNull(client.partner(1));
        assertNull(member.partner(1));
    }

    @ParameterizedTest
    @CsvSource({
        "TLSv1.2, ukehi/1, does not speak TLS 1.3", "TLSv1.3, '', does not speak", "TLSv1.3, h2, application"})
    void shouldGiveNoKeysWhenTheProtocolIsAnother(final String version, final String name, final String reason)
        throws Exception
    {
        final SSLSocket socket = (SSLSocket)client.credentials.sockets.createSocket(connect(), "localhost", 1, true);
        final SSLParameters parameters = socket.getSSLParameters();
        parameters.setProtocols(new String[]{version});
        parameters.setApplicationProtocols(name.isEmpty() ? new String[0] : new String[]{name});
        socket.setSSLParameters(parameters);
        assertThrows(IOException.class, () -> new DataInputStream(socket.getInputStream()).readByte());
        awaitWarning(reason);
        assertNull(member.partner(1));
    }

    @Tag("long")
    @Test
    void shouldDropKeysWhenTheNameIsRefusedAndKeepThemWhenTheFilesAreWrong() throws Exception
    {
        final int id = ask(client).sealingKey().id;
        final Partner shop = member.key(id).sender;
        Pki.put(pki.of("host1").resolve("roles"), "shop nothing\n");
        awaitWarning("line 1 of roles must be");
        assertNotNull(member.key(id));

        Pki.put(pki.of("host1").resolve("roles"), "\uFEFF# Lost in May\r\n\r\n s*p\tNONE # all shops\r\n* admin\r\n");
        await(() -> null == member.key(id));
        assertNull(shop.sealingKey());
        assertThrows(GeneralSecurityException.class, () -> ask(client));
        awaitWarning("is refused by the file roles");
    }

    @Test
    void shouldForgetTheLongestSilentOfTheNameWithTheMostProcesses() throws Exception
    {
        final int idle = ask(keyring(pki.issue("host2", Role.MEMBER), 3)).sealingKey().id;
        final int first = ask(client).sealingKey().id;
        final int second = ask(keyring(pki.of("shop"), 0)).sealingKey().id;
        ask(keyring(pki.of("shop"), 0));
        assertNull(member.key(first));
        assertNotNull(member.key(second));
        assertNotNull(member.key(idle));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 8})
    void shouldGiveKeysWhenConnectionsStallBeforeTheirFirstRecordIsComplete(final int length) throws Exception
    {
        for (int i = 0; i < TcpLimits.MACHINE.connections() + 8; i++)
        {
            connect().getOutputStream().write(START_OF_HELLO, 0, length);
        }
        assertNotNull(ask(client));
        assertEquals(List.of(), warnings);
    }

    @Tag("long")
    @Test
    void shouldGiveKeysWhenHandshakesStallInAllPlacesOfTheAddress() throws Exception
    {
        final int places = TcpLimits.MACHINE.handshakes() / 2;
        for (int i = 0; i < 2 * places; i++)
        {
            connect().getOutputStream().write(START_OF_HELLO);
        }
        await(this::isAnswered);
        assertEquals(List.of(), warnings);
    }

    private boolean isAnswered()
    {
        try
        {
            return null != ask(client);
        }
        catch (final Exception refused)
        {
            return false;
        }
    }

    @Tag("long")
    @Test
    void shouldDropTheKeysOfARemovedAuthorityWhenTheSameProcessHasNewerOnes() throws Exception
    {
        final Pki next = new Pki(directory.resolve("next"));
        final Path renewed = next.issue("shop", Role.WRITE);
        final Credentials before = member.credentials;
        Pki.put(pki.of("host1").resolve("ca.crt"), pki.certificate() + next.certificate());
        Pki.put(renewed.resolve("ca.crt"), pki.certificate());
        await(() -> before != member.credentials);
        final int oldId = ask(client).sealingKey().id;
        useUnchecked(renewed);
        final int newId = ask(client).sealingKey().id;
        assertSame(member.key(oldId).sender, member.key(newId).sender);

        next.authority.issue(pki.of("host1"), new ClientIdentity("host1", Role.MEMBER),
            Instant.now().minusSeconds(60), Instant.now().plus(Duration.ofDays(9)));
        await(() -> null == member.key(oldId));
        assertNotNull(member.key(newId).sender.sealingKey());
    }

    @Test
    @Tag("long")
    void shouldGiveNoKeyTheRoleOfAnotherCertificateWithTheSameName() throws Exception
    {
        final int writersId = ask(client).sealingKey().id;
        useUnchecked(pki.issue("shop", Role.ADMIN));
        final int adminsId = ask(client).sealingKey().id;
        assertEquals(Role.ADMIN, member.key(adminsId).sender.identity.role());
        assertNull(member.key(writersId));
    }

    @Tag("long")
    @Test
    void shouldDropAKeyWhenItsRoleNoLongerEqualsThatOfTheNewest() throws Exception
    {
        final Path roles = pki.of("host1").resolve("roles");
        Pki.put(roles, "shop read");
        await(() -> !member.credentials.texts.roles().isEmpty());
        final int writersId = ask(client).sealingKey().id;
        useUnchecked(pki.issue("shop", Role.ADMIN));
        final Partner shop = member.key(ask(client).sealingKey().id).sender;
        Files.delete(roles);
        await(() -> Role.ADMIN == shop.identity.role());
        await(() -> null == member.key(writersId));
    }

    @Test
    void shouldKeepTheRolesWhenTheirFileIsEmptyAtOneLook() throws Exception
    {
        final Path roles = pki.of("host1").resolve("roles");
        Pki.put(roles, "shop none");
        final Keyring looking = keyring(pki.of("host1"), 3);
        looking.timer.shutdownNow();
        assertTrue(looking.timer.awaitTermination(10, TimeUnit.SECONDS));
        for (final String text : List.of("", "shop none", ""))
        {
            Pki.put(roles, text);
            looking.readFiles();
            assertEquals("shop none", looking.credentials.texts.roles());
        }
        looking.readFiles();
        assertEquals("", looking.credentials.texts.roles());
    }

    @Test
    void shouldNotWarnOfACertificateInAChainThatIsNoIssuer() throws Exception
    {
        assertFalse(client.credentials.firstToEnd().isRenewalDue(Instant.now()));
        pki.authority.issue(pki.of("between"), "CN=between", List.of(), Instant.now().minus(Duration.ofDays(365)),
            Instant.now().plus(Duration.ofDays(1)), BOTH);
        final Path chain = pki.of("shop").resolve("tls.crt");
        Pki.put(chain, Files.readString(chain) + Files.readString(pki.of("between").resolve("tls.crt")));
        final Credentials credentials = new Credentials(Credentials.Texts.read(pki.of("shop")));
        assertFalse(credentials.firstToEnd().isRenewalDue(Instant.now()));
        assertTrue(credentials.firstToEnd().subject().contains("CN=shop"));
    }

    @Tag("long")
    @Test
    void shouldLeaveNoSessionToResume() throws Exception
    {
        ask(client);
        assertEquals(List.of(), Collections.list(client.credentials.context.getClientSessionContext().getIds()));
    }

    @Test
    void shouldNameTheKeyOfTheAuthorityInACertificate() throws Exception
    {
        final byte[] own = Pem.certificates(pki.certificate(), "").getFirst().getExtensionValue("2.5.29.14");
        final byte[] named = Pem.certificates(client.credentials.texts.certificate(), "").getFirst()
            .getExtensionValue("2.5.29.35");
        assertArrayEquals(Arrays.copyOfRange(own, 4, own.length), Arrays.copyOfRange(named, 6, named.length));
    }

    @Test
    void shouldNameTheFileWhenFilesDoNotFitTogether() throws Exception
    {
        final Path files = pki.issue("host2", Role.MEMBER);
        assertRefused(pki.of("shop"), "needs the role member");
        Pki.put(files.resolve("ca.crt"), new Pki(directory.resolve("other")).certificate());
        assertRefused(files, "no CA in ca.crt");
        Pki.put(files.resolve("tls.key"), Files.readString(pki.of("shop").resolve("tls.key")));
        assertRefused(files, "tls.key is not the key");
        Pki.put(files.resolve("tls.crt"), "");
        assertRefused(files, "tls.crt must have certificates");
        Files.delete(files.resolve("ca.crt"));
        assertRefused(files, "ca.crt is missing");
    }

    private static void assertRefused(final Path files, final String reason)
    {
        final String text =
            assertThrows(IllegalArgumentException.class, () -> Credentials.load(files, true)).getMessage();
        assertTrue(text.contains(reason), text);
    }
}
