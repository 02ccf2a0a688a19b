package io.ukehi.internal.http;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.ukehi.internal.tcp.TcpLimits;
import io.ukehi.internal.tcp.TcpPort;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Answers HTTP requests about a member. It has its own threads, which are daemons.
 * <p>
 * A thread reads a request, answers it and writes the answer. An interrupt closes its connection, so it cannot spend
 * more than {@link #MAX_REQUEST_NS} on a client that sends or reads slowly, or on each part of a backup. Above
 * {@link TcpLimits#answers} answers at a time, the server closes the connection. Unfinished requests do not count, so
 * that they cannot keep out a health check. Above {@link TcpLimits#connections} of them, or when the machine gives no
 * further thread, the server closes the oldest.
 * <p>
 * The JDK's server keeps silent connections for 30 s, and either takes any number of them or refuses the newest. So it
 * listens only on loopback, and a {@link TcpPort} passes the connections on. Its threads are platform threads, so
 * that the program's busy virtual threads cannot hold up a health check.
 */
public final class HttpEndpoint implements AutoCloseable
{
    private static final TcpLimits LIMITS = TcpLimits.MACHINE;
    private static final long MAX_REQUEST_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long IDLE_THREAD_S = 10;
    private static final long HAND_OVER_MS = 50;
    private static final int HAND_OVER_ATTEMPTS = 40;
    private static final String POLICY = "default-src 'self'; img-src data:; base-uri 'none'; " +
        "form-action 'none'; frame-ancestors 'none'";

    final ThreadPoolExecutor workers;
    private final MemberHandler handler;
    private final Consumer<Throwable> errors;
    private final long maxRequestNs;
    private final HttpServer server;
    /** Null if another port passes the connections on. */
    private final TcpPort port;
    private final ThreadPoolExecutor fetchers;
    private final ScheduledThreadPoolExecutor deadlines;
    private final ThreadLocal<TimeLimit> limits = new ThreadLocal<>();
    private final Semaphore answers = new Semaphore(LIMITS.answers());
    private final SequencedSet<TimeLimit> unfinished = new LinkedHashSet<>();

    /**
     * Opens the port and answers from then on.
     *
     * @param address       that clients use.
     * @param listenAddress the same, or another one to which the caller passes on the connections of that address.
     * @param member        what to serve.
     * @param access        says which requests to accept.
     * @param name          of the threads.
     * @param errors        gets every exception of a handler.
     * @throws IOException if the address cannot be used, for example because another process has the port.
     */
    public HttpEndpoint(
        final InetSocketAddress address,
        final InetSocketAddress listenAddress,
        final ServedMember member,
        final HttpAccess access,
        final String name,
        final Consumer<Throwable> errors)
        throws IOException
    {
        this(address, listenAddress, member, access, name, errors, MAX_REQUEST_NS);
    }

    HttpEndpoint(
        final InetSocketAddress address,
        final InetSocketAddress listenAddress,
        final ServedMember member,
        final HttpAccess access,
        final String name,
        final Consumer<Throwable> errors,
        final long maxRequestNs)
        throws IOException
    {
        this.errors = errors;
        this.maxRequestNs = maxRequestNs;
        final boolean hasOwnPort = address.equals(listenAddress);
        server = HttpServer.create(
            hasOwnPort ? new InetSocketAddress(InetAddress.getLoopbackAddress(), 0) : listenAddress,
            LIMITS.httpServerConnections());
        final AtomicInteger number = new AtomicInteger();
        final ThreadGroup group = Thread.currentThread().getThreadGroup();
        final ThreadFactory threads = runnable ->
        {
            final Thread thread = new Thread(group, runnable, name + "-" + number.incrementAndGet());
            thread.setDaemon(true);
            return thread;
        };
        // One worker and the thread for deadlines stay, so that requests are answered when the machine gives no more.
        workers = new ThreadPoolExecutor(
            1, LIMITS.httpWorkers(), IDLE_THREAD_S, TimeUnit.SECONDS, new SynchronousQueue<>(), threads);
        fetchers = new ThreadPoolExecutor(
            0, LIMITS.fetchers(), IDLE_THREAD_S, TimeUnit.SECONDS, new SynchronousQueue<>(), threads);
        handler = new MemberHandler(address, member, access, this::fetch);
        deadlines = new ScheduledThreadPoolExecutor(1, threads);
        deadlines.setRemoveOnCancelPolicy(true);
        server.setExecutor(request -> dispatch(() -> runInTime(request)));
        server.createContext("/", this::handle);
        try
        {
            new DispatcherGroup(name, errors::accept).start(server);
            workers.prestartCoreThread();
            deadlines.prestartCoreThread();
            port = hasOwnPort ? new TcpPort(address, threads, null, server.getAddress()) : null;
        }
        catch (final IOException | RuntimeException | OutOfMemoryError ex)
        {
            close();
            throw ex;
        }
    }

    /** Port at which it listens. */
    public int port()
    {
        return (null == port ? server.getAddress() : port.address()).getPort();
    }

    /** The server's dispatcher calls this, and closes the connection of a request that is rejected. */
    private void dispatch(final Runnable request)
    {
        try
        {
            workers.execute(request);
        }
        catch (final RejectedExecutionException | OutOfMemoryError ex)
        {
            if (!takeOverWorker(request))
            {
                throw new RejectedExecutionException("no thread for a request", ex);
            }
        }
    }

    /** Gives a request the thread of the oldest unfinished one, or the next that is free. */
    private boolean takeOverWorker(final Runnable request)
    {
        try
        {
            for (int i = 0; i < HAND_OVER_ATTEMPTS && !workers.isShutdown(); i++)
            {
                endOldestUnfinished();
                if (workers.getQueue().offer(request, HAND_OVER_MS, TimeUnit.MILLISECONDS))
                {
                    return true;
                }
            }
        }
        catch (final InterruptedException ignore)
        {
            Thread.currentThread().interrupt();
        }
        return false;
    }

    private void fetch(final Runnable task)
    {
        try
        {
            fetchers.execute(task);
        }
        catch (final RejectedExecutionException | OutOfMemoryError ignore)
        {
            // No thread is available, so the request's own thread asks the other member.
            task.run();
        }
    }

    private void runInTime(final Runnable request)
    {
        final FutureTask<Void> task = new FutureTask<>(() ->
        {
            // Only now: a task that is cancelled before it runs would leave its connection open.
            beginReading();
            request.run();
        }, null);
        final TimeLimit limit = new TimeLimit(() -> task.cancel(true));
        limits.set(limit);
        task.run();
        endReading();
        limit.end();
        limits.remove();
        // The interrupt may have come after the last use of the connection. The next request has its own time.
        Thread.interrupted();
    }

    private synchronized void beginReading()
    {
        unfinished.add(limits.get());
        if (unfinished.size() > LIMITS.connections())
        {
            endOldestUnfinished();
        }
    }

    private synchronized void endOldestUnfinished()
    {
        if (!unfinished.isEmpty())
        {
            unfinished.removeFirst().onExceeded.run();
        }
    }

    private synchronized void endReading()
    {
        unfinished.remove(limits.get());
    }

    synchronized int unfinishedCount()
    {
        return unfinished.size();
    }

    /** Ends a request that takes too long. The request's thread uses it. */
    private final class TimeLimit
    {
        private final Runnable onExceeded;
        private ScheduledFuture<?> deadline;

        TimeLimit(final Runnable onExceeded)
        {
            this.onExceeded = onExceeded;
            begin();
        }

        private void begin()
        {
            deadline = deadlines.schedule(onExceeded, maxRequestNs, TimeUnit.NANOSECONDS);
        }

        void renew()
        {
            end();
            begin();
        }

        void end()
        {
            deadline.cancel(false);
        }
    }

    private void handle(final HttpExchange exchange) throws IOException
    {
        // No request needs a body, but the server waits for one that was announced.
        exchange.getRequestBody().close();
        endReading();
        if (!answers.tryAcquire())
        {
            throw new IOException("too many requests at a time");
        }
        try (exchange; Answer answer = answerOrReport(exchange))
        {
            exchange.getResponseHeaders().set("Content-Type", answer.type());
            exchange.getResponseHeaders().set("Cache-Control", "no-store");
            exchange.getResponseHeaders().set("Content-Security-Policy", POLICY);
            exchange.getResponseHeaders().set("X-Content-Type-Options", "nosniff");
            final boolean isHead = "HEAD".equals(exchange.getRequestMethod());
            exchange.sendResponseHeaders(answer.code(), isHead ? -1 : answer.length());
            if (!isHead)
            {
                try (OutputStream body = exchange.getResponseBody())
                {
                    answer.body().writeTo(body, limits.get()::renew);
                }
            }
        }
        catch (final RuntimeException | Error thrown)
        {
            report(exchange, thrown);
            throw new IOException("the answer is incomplete", thrown);
        }
        finally
        {
            answers.release();
        }
    }

    /** The JDK's server would only close the connection, and tell nobody why. */
    private Answer answerOrReport(final HttpExchange exchange)
    {
        try
        {
            return handler.answer(exchange);
        }
        catch (final IOException | RuntimeException | Error thrown)
        {
            report(exchange, thrown);
            return Answer.text(Answer.INTERNAL_ERROR, "the request has failed: the member's log says why");
        }
    }

    private void report(final HttpExchange exchange, final Throwable thrown)
    {
        // The endpoint itself breaks off the requests that are running when it closes.
        if (!workers.isShutdown())
        {
            errors.accept(new IllegalStateException("the HTTP endpoint could not answer a request for " +
                exchange.getRequestURI().getRawPath() + ": " + thrown, thrown));
        }
    }

    /** Closes the port and all connections. */
    @Override
    public void close()
    {
        server.stop(0);
        if (null != port)
        {
            port.close();
        }
        workers.shutdownNow();
        fetchers.shutdownNow();
        deadlines.shutdownNow();
    }
}
