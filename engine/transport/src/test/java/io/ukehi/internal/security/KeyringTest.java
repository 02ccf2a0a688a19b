package io.ukehi.internal.security;

import static java.util.concurrent.TimeUnit.HOURS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.statemachine.ClientIdentity.Role;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Whom a member forgets when its table of keys is full. */
@Timeout(60)
class KeyringTest
{
    private static final int LIMIT = 4;

    /** A process that has sent at this time is in use, however slowly the test runs. */
    private long busyNs = System.nanoTime() + HOURS.toNanos(1);
    private long process;
    private Pki pki;
    private Keyring member;

    @BeforeEach
    void open(@TempDir final Path directory) throws Exception
    {
        pki = new Pki(directory);
        member = new Keyring(pki.issue("host1", Role.MEMBER), LIMIT, Long.MAX_VALUE, error -> {});
    }

    @AfterEach
    void close()
    {
        member.close();
    }

    /** Each process has sent later than the one before. */
    private Partner admit(final String name, final Role role) throws Exception
    {
        final Path files = Files.exists(pki.of(name)) ? pki.of(name) : pki.issue(name, role);
        final Partner partner = member.admit(Pem.certificates(Credentials.Texts.read(files).certificate(), ""),
            ++process, member.chooseKeyId(), new byte[DatagramKey.SECRET_LENGTH]).partner();
        partner.newestOpeningKey.usedNs = ++busyNs;
        return partner;
    }

    /** Starts another member, and asks it for keys as the driver does. */
    private Partner peer(final String name) throws Exception
    {
        final InetAddress loopback = InetAddress.getLoopbackAddress();
        try (Keyring other = new Keyring(pki.issue(name, Role.MEMBER), LIMIT, Long.MAX_VALUE, error -> {});
            KeyPort port = new KeyPort(other, new InetSocketAddress(loopback, 0));
            Socket socket = new Socket(loopback, port.address().getPort()))
        {
            final Partner partner = KeyExchange.ask(member, socket);
            partner.newestOpeningKey.usedNs = ++busyNs;
            return partner;
        }
    }

    private static Partner silent(final Partner partner, final long seconds)
    {
        partner.newestOpeningKey.usedNs = System.nanoTime() - SECONDS.toNanos(seconds);
        return partner;
    }

    private List<Partner> kept(final Partner... partners)
    {
        return Stream.of(partners).filter(partner -> null != member.partner(partner.number)).toList();
    }

    @Test
    void shouldKeepMembersWhenManyNamesComeAndGo() throws Exception
    {
        final Partner running = peer("host2");
        final Partner joining = admit("host3", Role.MEMBER);
        for (int i = 0; i < 3 * LIMIT; i++)
        {
            admit("job" + i, Role.READ);
        }
        assertEquals(List.of(running, joining), kept(running, joining));
    }

    @Test
    @Tag("long")
    void shouldKeepAMemberAndOtherNamesWhenManyClientsUseItsCertificate() throws Exception
    {
        final Partner running = peer("host2");
        final Partner shop = admit("shop", Role.WRITE);
        for (int i = 0; i < 3 * LIMIT; i++)
        {
            admit("host2", Role.MEMBER);
        }
        assertEquals(List.of(running, shop), kept(running, shop));
    }

    @Test
    void shouldForgetEndedProcessesBeforeThoseOfTheNameWithTheMost() throws Exception
    {
        final Partner first = admit("shop", Role.WRITE);
        final Partner second = admit("shop", Role.WRITE);
        final Partner job = silent(admit("job", Role.READ), 10);
        final Partner restarted = silent(peer("host2"), 120);

        admit("shop", Role.WRITE);
        assertEquals(List.of(first, second, job), kept(first, second, job, restarted));
        admit("shop", Role.WRITE);
        assertEquals(List.of(first, second), kept(first, second, job));
    }

    @Test
    void shouldKeepAMemberWhenItPausesForLongerThanAClientMay() throws Exception
    {
        final Partner paused = peer("host2");
        final Partner first = admit("shop", Role.WRITE);
        admit("shop", Role.WRITE);
        admit("shop", Role.WRITE);
        silent(paused, 6);

        admit("shop", Role.WRITE);
        assertEquals(List.of(paused), kept(paused, first));
    }

    @Test
    void shouldForgetAMemberWhenNothingElseIsLeft() throws Exception
    {
        final Partner[] peers = {peer("host2"), peer("host3"), peer("host4"), peer("host5")};
        admit("shop", Role.WRITE);
        admit("laptop", Role.WRITE);
        assertEquals(List.of(peers).subList(1, LIMIT), kept(peers));
    }

    @Test
    void shouldServeTheDriversThreadWhileAKeyExchangeHasTheLock() throws Exception
    {
        final Partner shop = admit("shop", Role.WRITE);
        final FutureTask<Boolean> driver = new FutureTask<>(() ->
        {
            assertSame(shop, member.partner(shop.number));
            assertNotNull(member.key(shop.newestOpeningKey.id));
            member.warn("a request was refused");
            final KeyLink link = new KeyLink(member, false, new HashMap<>());
            link.close();
            return link.isClosed;
        });
        synchronized (member)
        {
            Thread.ofPlatform().daemon().start(driver);
            assertTrue(driver.get());
        }
    }
}
