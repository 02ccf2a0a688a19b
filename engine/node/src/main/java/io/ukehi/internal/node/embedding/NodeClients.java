package io.ukehi.internal.node.embedding;

import io.ukehi.client.AsyncClient;
import io.ukehi.client.ClientContext;
import io.ukehi.internal.client.link.ClientAccess;
import io.ukehi.internal.client.link.ClientEndpoint;
import io.ukehi.internal.client.link.ClientErrors;
import io.ukehi.internal.node.PartSettings;
import io.ukehi.internal.node.Waiting;
import io.ukehi.node.DriverMode;
import io.ukehi.node.NodeContext;
import org.agrona.ErrorHandler;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The clients that a node has opened for its program. They are guests of the node's media driver: they reach this
 * member by IPC, and the others through the driver's sockets and with its security. Without IPC ingress they reach
 * this member like the others. Any thread.
 */
public final class NodeClients implements AutoCloseable
{
    private static final ClientAccess<ClientContext, AsyncClient> ACCESS =
        ClientAccess.of(ClientContext.class, AsyncClient.class);

    /** Longer than a client takes to close, unless its own thread waits for the node to close. */
    private static final long CLOSE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(9);

    private final NodeContext context;
    private final Supplier<String> members;
    private final LongSupplier identity;
    private final KeepAlive keepAlive;
    private final ErrorHandler errors;
    private final ReentrantLock lock = new ReentrantLock();
    private final List<AsyncClient> clients = new ArrayList<>();
    private AsyncClient shared;
    private boolean isClosed;
    private volatile Throwable failure;

    /**
     * @param members  where clients reach the members that the node knows.
     * @param identity of the node's cluster, as the node tells it to clients.
     * @param errors   of the node, for a client without an error handler of its own.
     */
    public NodeClients(
        final NodeContext context,
        final Supplier<String> members,
        final LongSupplier identity,
        final KeepAlive keepAlive,
        final ErrorHandler errors)
    {
        this.identity = identity;
        this.keepAlive = keepAlive;
        this.errors = errors;
        this.context = context;
        this.members = members;
    }

    /** The client with default settings. If the program has closed it, this opens another. */
    public AsyncClient shared()
    {
        lock.lock();
        try
        {
            shared = null == shared || shared.isClosed() ? open(new ClientContext()) : shared;
            return shared;
        }
        finally
        {
            lock.unlock();
        }
    }

    public AsyncClient open(final ClientContext settings)
    {
        lock.lock();
        try
        {
            if (null != failure)
            {
                throw new IllegalStateException("the node has stopped", failure);
            }
            if (isClosed)
            {
                throw new IllegalStateException("the node is closed");
            }
            if (!Thread.currentThread().isDaemon())
            {
                keepAlive.hold();
            }
            clients.removeIf(AsyncClient::isClosed);
            clients.add(AsyncClient.open(connected(ACCESS.copy(settings))));
            return clients.getLast();
        }
        finally
        {
            lock.unlock();
        }
    }

    /** Also overrides what properties and the environment say for other clients of the process. */
    private ClientContext connected(final ClientContext settings)
    {
        ACCESS.joinMember(settings, ClientEndpoint.ownFirst(context.memberId(),
            context.ipcIngress() ? ClientEndpoint.IPC : PartSettings.of(context).own().clientEndpoint(),
            members.get()));
        ACCESS.bindToMember(settings, identity);
        if (!ACCESS.hasIdleStrategy(settings))
        {
            settings.idleStrategy(new IdleByAge());
        }
        return settings
            .errorHandler(Objects.requireNonNullElse(settings.errorHandler(), ClientErrors.withoutEndOfDriver(errors)))
            .clusterId(context.clusterId())
            .groups(context.groups())
            .groupId(context.groupId())
            .aeron(null)
            // The member itself uses UDP.
            .warmUp(false)
            .aeronDirectoryName(context.aeronDirectoryName())
            .embeddedDriver(false)
            .useDriverInvoker(false)
            .securityDirectoryName("");
    }

    /**
     * The duty cycle has failed. If it ran the media driver, or that has failed too, the clients can reach nobody, and
     * would only time out and blame the driver. With another driver they go on with the other members.
     */
    public void onFailed(final Throwable cause, final boolean hasDriverFailed)
    {
        if (!hasDriverFailed && (DriverMode.INVOKER != context.driverMode() || context.groups() > 1))
        {
            return;
        }
        lock.lock();
        try
        {
            failure = cause;
            clients.forEach(client -> ACCESS.abort(client, cause));
        }
        finally
        {
            lock.unlock();
        }
    }

    /** After {@link #onFailed}, so that the program hears of its calls before the process ends. */
    public void awaitAborted()
    {
        if (null != failure)
        {
            close();
        }
    }

    /** Each client waits some seconds for its calls in flight, so all are closed at the same time. */
    @Override
    public void close()
    {
        lock.lock();
        isClosed = true;
        lock.unlock();
        final long deadlineNs = System.nanoTime() + CLOSE_TIMEOUT_NS;
        for (final BooleanSupplier hasEnded : clients.stream().map(ACCESS::beginClose).toList())
        {
            Waiting.until(hasEnded, deadlineNs);
        }
    }
}
