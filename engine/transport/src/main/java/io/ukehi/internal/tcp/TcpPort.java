package io.ukehi.internal.tcp;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import org.agrona.CloseHelper;

/**
 * A member's TCP port. One thread accepts all connections, reads their first bytes with a selector, and passes those of
 * HTTP on to a server. A connection of TLS gets a thread only when its first record is complete. So silent and slow
 * connections take no threads. Above the {@link TcpLimits limits} the port closes the oldest connection, never the
 * newest, so that those which pile up cannot keep out a health check or a new client.
 * <p>
 * Virtual threads would not do: the JVM starts their carriers on demand, which fails when it has no threads left.
 * <p>
 * The JDK's HTTP server cannot take the connections itself. It keeps silent ones for 30 s, and can refuse only the
 * newest one. So it listens at a further port on loopback, and each HTTP connection takes three file descriptors.
 */
public final class TcpPort implements AutoCloseable
{
    /** For a whole handshake, for the first byte of any connection, and for a caller that reads nothing. */
    public static final long TIMEOUT_MS = 5_000;

    /** A JVM that has just started may need a second for its side of a handshake. */
    private static final long STALL_NS = SECONDS.toNanos(2);
    private static final int BACKLOG = 256;
    private static final long TICK_MS = 100;
    private static final long RETRY_MS = 10;
    private static final long ERROR_PAUSE_NS = MILLISECONDS.toNanos(100);

    private record Http(InetAddress address, InetSocketAddress server)
    {
    }

    /** Null if the port takes no TLS. */
    final Handshakes handshakes;
    private final int maxWaiting;
    private final long timeoutNs;
    private final ServerSocketChannel server;
    private final Selector selector;
    private final InetSocketAddress address;
    private final Thread thread;
    /** They have not sent enough yet, or wait for a place for their handshake. The oldest comes first. */
    private final SequencedSet<Arrival> waiting = new LinkedHashSet<>();
    private final Relays relays;
    private volatile Http http;
    private volatile boolean isClosed;

    /**
     * Opens the port, and accepts from then on.
     *
     * @param threads    makes the port's thread, and those of handshakes.
     * @param onTls      answers a connection whose first bytes were read; null if the port takes no TLS. It may block.
     *                   The port closes the connection afterwards, or when its time is over.
     * @param httpServer gets all connections without TLS; null for none, or until {@link #passOn}.
     */
    public TcpPort(
        final InetSocketAddress address,
        final ThreadFactory threads,
        final BiConsumer<Socket, byte[]> onTls,
        final InetSocketAddress httpServer)
        throws IOException
    {
        this(address, threads, onTls, httpServer, TcpLimits.MACHINE, MILLISECONDS.toNanos(TIMEOUT_MS), STALL_NS);
    }

    TcpPort(
        final InetSocketAddress address,
        final ThreadFactory threads,
        final BiConsumer<Socket, byte[]> onTls,
        final InetSocketAddress httpServer,
        final TcpLimits limits,
        final long timeoutNs,
        final long stallNs)
        throws IOException
    {
        this.timeoutNs = timeoutNs;
        maxWaiting = limits.connections();
        relays = new Relays(limits, timeoutNs);
        http = null == httpServer ? null : new Http(address.getAddress(), httpServer);
        handshakes = null == onTls ? null : new Handshakes(limits.handshakes(), threads, onTls, timeoutNs, stallNs);
        thread = threads.newThread(this::run);
        selector = Selector.open();
        ServerSocketChannel opened = null;
        try
        {
            opened = ServerSocketChannel.open();
            server = opened;
            // Unlike the channel, its socket reports an unknown host as an IOException.
            server.socket().bind(address, BACKLOG);
            server.configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT);
            this.address = new InetSocketAddress(address.getAddress(), server.socket().getLocalPort());
            if (null != handshakes)
            {
                handshakes.start();
            }
            thread.start();
        }
        catch (final IOException | RuntimeException | OutOfMemoryError ex)
        {
            CloseHelper.quietCloseAll(opened, selector, handshakes);
            throw ex;
        }
    }

    public InetSocketAddress address()
    {
        return address;
    }

    /** Passes connections without TLS to a server, if they came to an address. That may be the wildcard. */
    public void passOn(final InetAddress localAddress, final InetSocketAddress httpServer)
    {
        http = new Http(localAddress, httpServer);
    }

    /** The HTTP server for a connection of this port; null if it came to an address without one. Any thread. */
    public InetSocketAddress httpServerFor(final Socket connection)
    {
        final Http to = http;
        return null != to && (to.address.isAnyLocalAddress() || to.address.equals(connection.getLocalAddress())) ?
            to.server : null;
    }

    /**
     * The thread of a handshake calls this to keep its connection without a time limit, until it returns.
     *
     * @return false if too many connections are kept already.
     */
    public boolean keep(final Socket connection)
    {
        return handshakes.keep(connection);
    }

    /** Handshakes that have a thread now. Any thread. */
    public int handshakeCount()
    {
        return null == handshakes ? 0 : handshakes.threads.getActiveCount();
    }

    private void run()
    {
        while (!isClosed)
        {
            try
            {
                selector.select(this::onReady, sleepMs());
                final long nowNs = System.nanoTime();
                while (!waiting.isEmpty() && nowNs - waiting.getFirst().acceptedNs > timeoutNs)
                {
                    waiting.removeFirst().close();
                }
                relays.expire(nowNs);
                if (null != handshakes)
                {
                    handshakes.doWork(waiting, nowNs);
                }
            }
            catch (final IOException | RuntimeException | Error ignore)
            {
                // A lack of threads, descriptors or heap passes. The loop goes on, because nothing would restart it.
                LockSupport.parkNanos(ERROR_PAUSE_NS);
            }
        }
        waiting.forEach(Arrival::close);
        CloseHelper.quietCloseAll(relays, handshakes, server, selector);
    }

    /** 0 if only a socket can bring work. */
    private long sleepMs()
    {
        if (waiting.stream().anyMatch(Arrival::isComplete))
        {
            return RETRY_MS;
        }
        return waiting.isEmpty() && !relays.isWriting() && (null == handshakes || handshakes.isEmpty()) ? 0 : TICK_MS;
    }

    private void onReady(final SelectionKey key)
    {
        if (!key.isValid())
        {
            return;
        }
        switch (key.attachment())
        {
            case final Arrival arrival -> read(arrival, key);
            case final Relay relay -> relays.onReady(relay, System.nanoTime());
            case null, default -> accept();
        }
    }

    /** One in each round, so that a connection is read many times before newer ones can push it out. */
    private void accept()
    {
        SocketChannel channel = null;
        try
        {
            channel = server.accept();
            if (null != channel)
            {
                final Arrival arrival = new Arrival(channel, System.nanoTime());
                channel.configureBlocking(false).register(selector, SelectionKey.OP_READ, arrival);
                waiting.add(arrival);
                channel = null;
            }
            if (waiting.size() > maxWaiting)
            {
                waiting.removeFirst().close();
            }
        }
        catch (final IOException ignore)
        {
            // The process has no descriptor for the moment.
            if (waiting.isEmpty())
            {
                LockSupport.parkNanos(ERROR_PAUSE_NS);
            }
            else
            {
                waiting.removeFirst().close();
            }
        }
        finally
        {
            CloseHelper.quietClose(channel);
        }
    }

    private void read(final Arrival arrival, final SelectionKey key)
    {
        try
        {
            if (!arrival.read())
            {
                return;
            }
            if (null == handshakes || !arrival.isTls())
            {
                passOn(arrival, key);
            }
            else if (arrival.isComplete())
            {
                key.cancel();
                arrival.channel.configureBlocking(true);
            }
        }
        catch (final IOException ignore)
        {
            // The caller or the HTTP server has gone.
            waiting.remove(arrival);
            arrival.close();
        }
    }

    private void passOn(final Arrival arrival, final SelectionKey key) throws IOException
    {
        final InetSocketAddress httpServer = httpServerFor(arrival.channel.socket());
        if (null != httpServer)
        {
            relays.add(new Relay(key, arrival.bytes(), httpServer), System.nanoTime());
        }
        else
        {
            arrival.close();
        }
        waiting.remove(arrival);
    }

    /** Closes all connections. The port is free when this returns. */
    @Override
    public void close()
    {
        isClosed = true;
        selector.wakeup();
        // A node that is stopped by an interrupt may be started again at once, at the same port.
        boolean isInterrupted = Thread.interrupted();
        try
        {
            thread.join(TIMEOUT_MS);
        }
        catch (final InterruptedException ignore)
        {
            // The port is free a moment later.
            isInterrupted = true;
        }
        if (isInterrupted)
        {
            Thread.currentThread().interrupt();
        }
    }
}
