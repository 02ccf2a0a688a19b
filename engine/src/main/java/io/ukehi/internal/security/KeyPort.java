package io.ukehi.internal.security;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.LockSupport;
import org.agrona.CloseHelper;

/**
 * A member's TCP port, at which others ask for keys. Each connection has a thread. Above the limits a handshake is
 * closed at once, and its process asks again. If the member answers HTTP at the same port, this class passes on the
 * connections that do not begin with TLS. Of those and of silent ones it closes the oldest, so that they cannot keep
 * out a health check.
 */
public final class KeyPort implements AutoCloseable
{
    private static final int MAX_HANDSHAKES = 64;
    private static final int MAX_HANDSHAKES_OF_ADDRESS = 16;
    private static final int MAX_SILENT = 128;
    private static final int MAX_PASSED_ON = 256;
    /** The first byte of a handshake (RFC 8446, 5.1). */
    private static final int TLS_HANDSHAKE = 22;
    private static final long ERROR_PAUSE_NS = MILLISECONDS.toNanos(100);

    private record Http(InetAddress address, InetSocketAddress server)
    {
    }

    private final Keyring keyring;
    private final ServerSocket server = new ServerSocket();
    private final List<InetAddress> callers = new ArrayList<>();
    private final Set<Socket> connections = ConcurrentHashMap.newKeySet();
    private final SequencedSet<Socket> silent = new LinkedHashSet<>();
    private final SequencedSet<Socket> passedOn = new LinkedHashSet<>();
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile Http http;

    /** Opens the port, and answers from then on. */
    public KeyPort(final Keyring keyring, final InetSocketAddress address) throws IOException
    {
        this.keyring = keyring;
        try
        {
            server.bind(address, MAX_PASSED_ON);
        }
        catch (final IOException ex)
        {
            server.close();
            throw ex;
        }
        keyring.workers.execute(this::accept);
    }

    public InetSocketAddress address()
    {
        return (InetSocketAddress)server.getLocalSocketAddress();
    }

    /** Passes connections without TLS to a server, if they came to an address. That may be the wildcard. */
    public void passOn(final InetAddress address, final InetSocketAddress httpServer)
    {
        http = new Http(address, httpServer);
    }

    private void accept()
    {
        while (!server.isClosed())
        {
            Socket socket = null;
            try
            {
                final Socket accepted = server.accept();
                socket = accepted;
                enter(silent, MAX_SILENT, accepted);
                connections.add(accepted);
                keyring.workers.execute(() -> serve(accepted));
                socket = null;
            }
            catch (final IOException | RejectedExecutionException ignore)
            {
                // The port is closed, or the process has no file descriptor for the moment.
                LockSupport.parkNanos(server.isClosed() ? 0 : ERROR_PAUSE_NS);
            }
            CloseHelper.quietClose(socket);
        }
        ended.countDown();
    }

    private synchronized void enter(final SequencedSet<Socket> pool, final int limit, final Socket socket)
    {
        pool.add(socket);
        if (pool.size() > limit)
        {
            CloseHelper.quietClose(pool.removeFirst());
        }
    }

    private synchronized void leave(final SequencedSet<Socket> pool, final Socket socket)
    {
        pool.remove(socket);
    }

    private synchronized boolean takePlace(final InetAddress caller)
    {
        return callers.size() < MAX_HANDSHAKES &&
            callers.stream().filter(caller::equals).count() < MAX_HANDSHAKES_OF_ADDRESS && callers.add(caller);
    }

    private synchronized void freePlace(final InetAddress caller)
    {
        callers.remove(caller);
    }

    private void serve(final Socket socket)
    {
        try (socket)
        {
            final int first = answerIfTls(socket);
            final Http to = http;
            if (first >= 0 && TLS_HANDSHAKE != first && null != to &&
                (to.address.isAnyLocalAddress() || to.address.equals(socket.getLocalAddress())))
            {
                passOn(socket, first, to.server);
            }
        }
        catch (final IOException | RejectedExecutionException ignore)
        {
            // The caller or this member has gone.
        }
        finally
        {
            connections.remove(socket);
        }
    }

    /** Returns the first byte; -1 if there is none. */
    private int answerIfTls(final Socket socket)
    {
        final Future<?> deadline =
            keyring.timer.schedule(() -> CloseHelper.quietClose(socket), Agreement.TIMEOUT_MS, MILLISECONDS);
        int first = -1;
        boolean hasPlace = false;
        try
        {
            first = socket.getInputStream().read();
            leave(silent, socket);
            hasPlace = TLS_HANDSHAKE == first && takePlace(socket.getInetAddress());
            if (hasPlace)
            {
                Agreement.answer(keyring, socket, first);
            }
        }
        catch (final IOException | GeneralSecurityException ex)
        {
            // A process may end at any moment. One that still needs keys reports a break itself.
            if (hasPlace && !Agreement.isBreak(ex))
            {
                keyring.warn("no keys for " + socket.getInetAddress().getHostAddress() + ": " + Agreement.reasonOf(ex));
            }
        }
        finally
        {
            deadline.cancel(false);
            leave(silent, socket);
            if (hasPlace)
            {
                freePlace(socket.getInetAddress());
            }
        }
        return first;
    }

    /** The HTTP server limits the time of a request, and ends the connection. */
    private void passOn(final Socket socket, final int first, final InetSocketAddress httpServer) throws IOException
    {
        enter(passedOn, MAX_PASSED_ON, socket);
        try (Socket inner = new Socket(Proxy.NO_PROXY))
        {
            inner.connect(httpServer);
            inner.setTcpNoDelay(true);
            socket.setTcpNoDelay(true);
            inner.getOutputStream().write(first);
            keyring.workers.submit(() ->
            {
                try
                {
                    socket.getInputStream().transferTo(inner.getOutputStream());
                }
                finally
                {
                    inner.shutdownOutput();
                }
                return null;
            });
            final byte[] bytes = new byte[16 * 1024];
            for (int length; (length = inner.getInputStream().read(bytes)) >= 0; )
            {
                // A caller that reads nothing must not keep this thread.
                final Future<?> deadline =
                    keyring.timer.schedule(() -> CloseHelper.quietClose(socket), Agreement.TIMEOUT_MS, MILLISECONDS);
                socket.getOutputStream().write(bytes, 0, length);
                deadline.cancel(false);
            }
        }
        finally
        {
            leave(passedOn, socket);
        }
    }

    /** Closes all connections. The port is free when this returns. */
    @Override
    public void close()
    {
        CloseHelper.quietClose(server);
        try
        {
            ended.await(Agreement.TIMEOUT_MS, MILLISECONDS);
        }
        catch (final InterruptedException ignore)
        {
            // The port is free a moment later.
            Thread.currentThread().interrupt();
        }
        connections.forEach(CloseHelper::quietClose);
    }
}
