package io.ukehi.internal.cli.bridge;

import io.aeron.Aeron;
import io.aeron.DirectBufferVector;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.logbuffer.BufferClaim;
import io.ukehi.raft.Role;
import java.util.AbstractCollection;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

/** A cluster that notes what the service asks of it, and hands out observed sessions. */
final class ObservedCluster implements Cluster
{
    /** The role that the service was last told. */
    Role role = Role.FOLLOWER;
    boolean hasListedSessions;

    private final Cluster cluster;
    private final ActionRecorder recorder;
    /** Services compare sessions by identity, so each has one observer. */
    private final Map<Long, ClientSession> sessions = new HashMap<>();

    ObservedCluster(final Cluster cluster, final ActionRecorder recorder)
    {
        this.cluster = cluster;
        this.recorder = recorder;
    }

    /** Null for null. */
    ClientSession observed(final ClientSession session)
    {
        return null == session ?
            null : sessions.computeIfAbsent(session.id(), id -> new ObservedSession(session, recorder));
    }

    void forget(final ClientSession session)
    {
        sessions.remove(session.id());
    }

    @Override
    public ClientSession getClientSession(final long id)
    {
        return observed(cluster.getClientSession(id));
    }

    @Override
    public Collection<ClientSession> clientSessions()
    {
        hasListedSessions = true;
        return new AbstractCollection<>()
        {
            @Override
            public Iterator<ClientSession> iterator()
            {
                return cluster.clientSessions().stream().map(ObservedCluster.this::observed).iterator();
            }

            @Override
            public int size()
            {
                return cluster.clientSessions().size();
            }
        };
    }

    @Override
    public void forEachClientSession(final Consumer<? super ClientSession> action)
    {
        hasListedSessions = true;
        cluster.forEachClientSession(session -> action.accept(observed(session)));
    }

    @Override
    public boolean closeClientSession(final long id)
    {
        return recorder.ask(Action.Kind.CLOSE, id, 0, () -> cluster.closeClientSession(id));
    }

    @Override
    public boolean scheduleTimer(final long id, final long deadline)
    {
        return recorder.ask(Action.Kind.TIMER, id, deadline, () -> cluster.scheduleTimer(id, deadline));
    }

    @Override
    public boolean cancelTimer(final long id)
    {
        return recorder.ask(Action.Kind.CANCEL, id, 0, () -> cluster.cancelTimer(id));
    }

    @Override
    public long offer(final DirectBuffer buffer, final int offset, final int length)
    {
        return recorder.offer(Action.Kind.OWN_MESSAGE, 0, new UnsafeBuffer(buffer, offset, length),
            () -> cluster.offer(buffer, offset, length));
    }

    @Override
    public long offer(final DirectBufferVector[] vectors)
    {
        return recorder.offer(Action.Kind.OWN_MESSAGE, 0, ActionRecorder.join(vectors), () -> cluster.offer(vectors));
    }

    @Override
    public long tryClaim(final int length, final BufferClaim claim)
    {
        return recorder.claim(Action.Kind.OWN_MESSAGE, 0, claim, () -> cluster.tryClaim(length, claim));
    }

    @Override
    public int memberId()
    {
        return cluster.memberId();
    }

    @Override
    public Role role()
    {
        return role;
    }

    @Override
    public long logPosition()
    {
        return cluster.logPosition();
    }

    @Override
    public Aeron aeron()
    {
        return cluster.aeron();
    }

    @Override
    public ClusteredServiceContainer.Context context()
    {
        return cluster.context();
    }

    @Override
    public long time()
    {
        return cluster.time();
    }

    @Override
    public TimeUnit timeUnit()
    {
        return cluster.timeUnit();
    }

    @Override
    public IdleStrategy idleStrategy()
    {
        return cluster.idleStrategy();
    }
}
