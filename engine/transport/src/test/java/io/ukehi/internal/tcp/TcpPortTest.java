package io.ukehi.internal.tcp;

import static io.ukehi.Await.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.thread.NoThreads;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A port on loopback with the least limits. The test plays both its callers and its HTTP server. */
@Timeout(60)
class TcpPortTest
{
    private static final TcpLimits LIMITS = new TcpLimits(8);
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final long NEVER_NS = TimeUnit.HOURS.toNanos(1);
    private static final long SOON_NS = TimeUnit.SECONDS.toNanos(1);
    private static final byte[] RECORD = {22, 3, 3, 0, 2, 1, 2};

    private final List<AutoCloseable> parts = new ArrayList<>();
    private final AtomicInteger threadCount = new AtomicInteger();
    private ServerSocket server;
    private TcpPort port;

    /** Both ends of a connection that is passed on. */
    private record Passed(Socket caller, Socket inner)
    {
        void answer(final int length) throws IOException
        {
            inner.getOutputStream().write(new byte[length]);
            assertEquals(length, caller.getInputStream().readNBytes(length).length);
        }
    }

    private void open(final long timeoutNs, final long stallNs) throws IOException
    {
        server = own(new ServerSocket(0, 64, LOOPBACK));
        server.setSoTimeout(30_000);
        port = own(new TcpPort(new InetSocketAddress(LOOPBACK, 0), this::newThread, TcpPortTest::handshake,
            (InetSocketAddress)server.getLocalSocketAddress(), LIMITS, timeoutNs, stallNs));
    }

    private Thread newThread(final Runnable task)
    {
        threadCount.incrementAndGet();
        return Thread.ofPlatform().daemon().unstarted(task);
    }

    /** Sends the first record back, and ends with the caller's next byte. */
    private static void handshake(final Socket socket, final byte[] firstBytes)
    {
        try
        {
            socket.getOutputStream().write(firstBytes);
            socket.getInputStream().read();
        }
        catch (final IOException ignore)
        {
            // The port has ended it.
        }
    }

    @AfterEach
    void close()
    {
        CloseHelper.quietCloseAll(parts);
    }

    private <T extends AutoCloseable> T own(final T part)
    {
        parts.add(part);
        return part;
    }

    private Socket connect(final byte[] bytes, final int length) throws IOException
    {
        final Socket socket = own(new Socket(LOOPBACK, port.address().getPort()));
        socket.setSoTimeout(30_000);
        socket.getOutputStream().write(bytes, 0, length);
        return socket;
    }

    private Socket beginHandshake() throws IOException
    {
        final Socket socket = connect(RECORD, RECORD.length);
        assertArrayEquals(RECORD, socket.getInputStream().readNBytes(RECORD.length));
        return socket;
    }

    private Passed request() throws IOException
    {
        final Passed passed = new Passed(connect(new byte[]{'G'}, 1), own(server.accept()));
        passed.inner.setSoTimeout(30_000);
        assertEquals('G', passed.inner.getInputStream().read());
        return passed;
    }

    /** Fails by the socket's timeout if the connection stays open. */
    private static void assertClosed(final Socket socket) throws IOException
    {
        try
        {
            assertTrue(socket.getInputStream().readAllBytes().length <= RECORD.length);
        }
        catch (final SocketException ignore)
        {
            // The port has closed it with bytes left that it had not read.
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 6})
    void shouldStartNoThreadAndCloseTheOldestWhenSlowConnectionsPileUp(final int length) throws IOException
    {
        open(NEVER_NS, NEVER_NS);
        final List<Socket> slow = new ArrayList<>();
        while (slow.size() < 3 * LIMITS.connections())
        {
            slow.add(connect(RECORD, length));
        }
        request().answer(1);
        for (final Socket socket : slow.subList(0, 2 * LIMITS.connections() + 1))
        {
            assertClosed(socket);
        }
        assertEquals(2, threadCount.get(), "the port's own, and the one that stays for handshakes");

        slow.getLast().getOutputStream().write(RECORD, length, RECORD.length - length);
        assertArrayEquals(RECORD, slow.getLast().getInputStream().readNBytes(RECORD.length));
    }

    @Test
    void shouldLetAHandshakeWaitWhenItsAddressHasAllItsPlaces() throws IOException
    {
        open(NEVER_NS, NEVER_NS);
        final Socket first = beginHandshake();
        beginHandshake();
        final Socket older = connect(RECORD, RECORD.length);
        final Socket newer = connect(RECORD, RECORD.length);
        request().answer(1);
        assertEquals(2, port.handshakeCount());

        first.close();
        assertArrayEquals(RECORD, newer.getInputStream().readNBytes(RECORD.length));
        assertEquals(0, older.getInputStream().available());
        newer.close();
        assertArrayEquals(RECORD, older.getInputStream().readNBytes(RECORD.length));
    }

    @Test
    void shouldEndTheOldestHandshakeWhenItHasStalledAndAnotherWaits() throws IOException
    {
        open(NEVER_NS, 0);
        final Socket stalled = beginHandshake();
        beginHandshake();
        beginHandshake();
        assertClosed(stalled);
    }

    @Test
    void shouldGoOnWithOneThreadWhenNoOtherCanBeStarted() throws IOException
    {
        open(NEVER_NS, 0);
        port.handshakes.threads.setThreadFactory(NoThreads.FACTORY);
        final Socket stalled = beginHandshake();
        beginHandshake();
        assertClosed(stalled);
        request().answer(1);
    }

    @Tag("long")
    @Test
    void shouldCloseSilentConnectionsAndHandshakesWhenTheirTimeIsOver() throws IOException
    {
        open(SOON_NS, NEVER_NS);
        final Socket silent = connect(RECORD, 0);
        assertClosed(connect(RECORD, RECORD.length));
        assertClosed(silent);
        await(() -> 0 == port.handshakeCount());
    }

    @Test
    void shouldCloseTheOldestSlowRequestAndKeepAnsweredConnections() throws IOException
    {
        open(NEVER_NS, NEVER_NS);
        final Passed scraper = request();
        scraper.answer(1);
        final Passed oldest = request();
        for (int i = 0; i < LIMITS.connections(); i++)
        {
            request();
        }
        assertClosed(oldest.caller);
        assertClosed(oldest.inner);
        scraper.answer(1);
    }

    @Test
    void shouldKeepTheLongestAnswerWhenIdleConnectionsPileUp() throws IOException
    {
        open(NEVER_NS, NEVER_NS);
        final Passed backup = request();
        backup.answer(1000);
        final Passed idle = request();
        idle.answer(1);
        for (int i = 0; i < LIMITS.answeredConnections(); i++)
        {
            request().answer(1);
        }
        assertClosed(idle.caller);
        backup.answer(1000);
    }

    @Test
    @Tag("long")
    void shouldCopyLongContentBothWaysWhenTheCallerHasEndedItsHalf() throws Exception
    {
        open(NEVER_NS, NEVER_NS);
        final byte[] content = new byte[16 << 20];
        new Random(1).nextBytes(content);
        final Passed passed = request();
        final FutureTask<Void> echo = new FutureTask<>(() ->
        {
            passed.inner.getOutputStream().write(passed.inner.getInputStream().readAllBytes());
            passed.inner.close();
            return null;
        });
        Thread.ofPlatform().daemon().start(echo);
        passed.caller.getOutputStream().write(content);
        passed.caller.shutdownOutput();
        assertArrayEquals(content, passed.caller.getInputStream().readAllBytes());
        echo.get();
    }

    @Tag("long")
    @Test
    void shouldCloseAConnectionWhenItsCallerReadsNothing() throws IOException
    {
        open(TimeUnit.MILLISECONDS.toNanos(TcpPort.TIMEOUT_MS), NEVER_NS);
        final Passed passed = request();
        final byte[] part = new byte[1 << 20];
        assertThrows(SocketException.class, () ->
        {
            while (true)
            {
                passed.inner.getOutputStream().write(part);
            }
        });
    }

    @Test
    void shouldCloseAllConnectionsAndFreeThePortWhenClosed() throws IOException
    {
        open(NEVER_NS, NEVER_NS);
        final List<Socket> callers = List.of(connect(RECORD, 0), beginHandshake(), request().caller);
        port.close();
        for (final Socket socket : callers)
        {
            assertClosed(socket);
        }
        assertEquals(port.address(), own(new TcpPort(port.address(), this::newThread, null, null)).address());
    }
}
