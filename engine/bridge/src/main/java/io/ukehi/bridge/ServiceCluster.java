package io.ukehi.bridge;

import io.aeron.Aeron;
import io.aeron.DirectBufferVector;
import io.aeron.cluster.client.ClusterException;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.logbuffer.BufferClaim;
import io.ukehi.internal.thread.ResetByWork;
import io.ukehi.raft.Role;
import java.util.Collection;
import java.util.Collections;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.AgentTerminationException;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;

/** The {@link Cluster} that a service calls, on the thread on which its {@link ServiceHost} has called it. */
final class ServiceCluster implements Cluster, ResetByWork
{
    private final ServiceHost host;
    private final int memberId;
    private final ClusteredServiceContainer.Context context;
    private final BridgeState state;
    private final BridgeDriver driver;
    private final Collection<ClientSession> sessions;
    private final IdleStrategy idleStrategy = new BackoffIdleStrategy();

    ServiceCluster(
        final ServiceHost host,
        final int memberId,
        final ClusteredServiceContainer.Context context,
        final BridgeState state,
        final BridgeDriver driver)
    {
        this.host = host;
        this.memberId = memberId;
        this.context = context;
        this.state = state;
        this.driver = driver;
        sessions = Collections.unmodifiableCollection(state.sessions);
    }

    @Override
    public boolean scheduleTimer(final long correlationId, final long deadline)
    {
        host.checkInEvent();
        if (ServiceTimers.OWN_TIMER == correlationId)
        {
            throw new ClusterException("a timer cannot have the id Long.MAX_VALUE");
        }
        host.timers.schedule(correlationId, deadline);
        return true;
    }

    @Override
    public boolean cancelTimer(final long correlationId)
    {
        host.checkInEvent();
        host.timers.cancel(correlationId);
        return true;
    }

    @Override
    public long offer(final DirectBuffer buffer, final int offset, final int length)
    {
        return host.outgoing().offer(host.timers, buffer, offset, length);
    }

    @Override
    public long offer(final DirectBufferVector[] vectors)
    {
        return host.outgoing().offer(host.timers, vectors);
    }

    @Override
    public long tryClaim(final int length, final BufferClaim bufferClaim)
    {
        return host.outgoing().claim(host.timers, length, bufferClaim);
    }

    @Override
    public boolean closeClientSession(final long clusterSessionId)
    {
        host.checkInEvent();
        final BridgeSession session = state.session(clusterSessionId);
        if (null == session)
        {
            throw new ClusterException("there is no session " + clusterSessionId);
        }
        state.close(session);
        return true;
    }

    @Override
    public int memberId()
    {
        return memberId;
    }

    @Override
    public Role role()
    {
        return host.role();
    }

    @Override
    public long logPosition()
    {
        return state.position;
    }

    @Override
    public Aeron aeron()
    {
        return driver.aeron();
    }

    @Override
    public ClusteredServiceContainer.Context context()
    {
        return context;
    }

    @Override
    public ClientSession getClientSession(final long clusterSessionId)
    {
        return state.session(clusterSessionId);
    }

    @Override
    public Collection<ClientSession> clientSessions()
    {
        return sessions;
    }

    @Override
    public void forEachClientSession(final Consumer<? super ClientSession> action)
    {
        state.sessions.forEach(action);
    }

    @Override
    public long time()
    {
        return state.time();
    }

    @Override
    public TimeUnit timeUnit()
    {
        return state.timeUnit;
    }

    @Override
    public IdleStrategy idleStrategy()
    {
        return this;
    }

    @Override
    public void idle()
    {
        if (Thread.currentThread().isInterrupted())
        {
            throw new AgentTerminationException("interrupted");
        }
        driver.check();
        idleStrategy.idle();
        host.onIdle();
    }

    @Override
    public void reset()
    {
        idleStrategy.reset();
    }
}
