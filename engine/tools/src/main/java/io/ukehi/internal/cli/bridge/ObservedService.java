package io.ukehi.internal.cli.bridge;

import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.logbuffer.Header;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.agrona.DirectBuffer;

/** Stands between a bridge and one start of the user's service, and writes the trace of that start. */
final class ObservedService implements ClusteredService
{
    private final Observations observations;
    private final SnapshotCopies copies;
    private final Start start;
    private final ServiceClasses classes;
    private final ActionRecorder recorder = new ActionRecorder();
    private ClusteredService service;
    private ObservedCluster cluster;
    private Cluster.Role trueRole = Cluster.Role.FOLLOWER;

    ObservedService(final int memberId, final Observations observations, final SnapshotCopies copies)
    {
        this.observations = observations;
        this.copies = copies;
        start = observations.newStart(memberId);
        classes = observations.newClasses();
    }

    private void call(final String name, final Runnable call)
    {
        observations.calls.call(name, start, classes, call);
    }

    private void event(final String name, final Event.Kind kind, final long subject, final Runnable call)
    {
        final long position = cluster.logPosition();
        tellRole(start.isActingLeader(position) ? Cluster.Role.LEADER : trueRole);
        start.onEvent(position, cluster.role);
        if (position > start.snapshotPosition)
        {
            observations.isTakingSnapshot = false;
        }
        final boolean isLeader = Cluster.Role.LEADER == cluster.role;
        recorder.begin();
        try
        {
            call(name, call);
        }
        catch (final Throwable thrown)
        {
            recorder.onException(thrown);
            throw thrown;
        }
        finally
        {
            start.trace.add(new Event(position, kind, subject, isLeader, recorder.end()));
        }
    }

    @Override
    public void onStart(final Cluster bridge, final Image snapshot)
    {
        cluster = new ObservedCluster(bridge, recorder);
        final FirstState first = observations.firstState;
        start.isRestored = null != snapshot && (null == first || bridge.logPosition() > first.position());
        if (start.isRestored)
        {
            start.inheritedSessions =
                bridge.clientSessions().stream().map(ClientSession::id).collect(Collectors.toSet());
        }
        else if (start.isFirst)
        {
            bridge.forEachClientSession(each -> observations.principals.put(each.id(), each.encodedPrincipal()));
        }
        call("the constructor", () -> service = classes.factory().get());
        bridge.context().clusteredService(service);
        call("onStart", () -> service.onStart(cluster, snapshot));
        start.hasListedSessions = cluster.hasListedSessions;
    }

    @Override
    public void onSessionOpen(final ClientSession session, final long time)
    {
        observations.hasOpenedSession = true;
        event("onSessionOpen", Event.Kind.OPEN, session.id(),
            () -> service.onSessionOpen(cluster.observed(session), time));
    }

    @Override
    public void onSessionClose(final ClientSession session, final long time, final CloseReason reason)
    {
        try
        {
            event("onSessionClose", Event.Kind.CLOSE, session.id(),
                () -> service.onSessionClose(cluster.observed(session), time, reason));
        }
        finally
        {
            cluster.forget(session);
        }
    }

    @Override
    public void onSessionMessage(
        final ClientSession session,
        final long time,
        final DirectBuffer buffer,
        final int offset,
        final int length,
        final Header header)
    {
        if (null != session)
        {
            start.messageCount++;
            if (Members.RESTORED == start.memberId)
            {
                Optional.ofNullable(observations.atNextMessage.getAndSet(null)).ifPresent(Runnable::run);
            }
        }
        event("onSessionMessage", null == session ? Event.Kind.OWN_MESSAGE : Event.Kind.MESSAGE,
            null == session ? 0 : session.id(),
            () -> service.onSessionMessage(cluster.observed(session), time, buffer, offset, length, header));
    }

    @Override
    public void onTimerEvent(final long id, final long time)
    {
        event("onTimerEvent", Event.Kind.TIMER, id, () -> service.onTimerEvent(id, time));
    }

    @Override
    public void onNewLeadershipTermEvent(
        final long term,
        final long position,
        final long time,
        final long termBase,
        final int leaderId,
        final int logSessionId,
        final TimeUnit unit,
        final int appVersion)
    {
        copies.onTerm(term, start, publication -> call("onTakeSnapshot", () -> service.onTakeSnapshot(publication)));
        event("onNewLeadershipTermEvent", Event.Kind.TERM, term, () -> service.onNewLeadershipTermEvent(
            term, position, time, termBase, leaderId, logSessionId, unit, appVersion));
    }

    @Override
    public void onTakeSnapshot(final ExclusivePublication publication)
    {
        start.snapshotPosition = cluster.logPosition();
        observations.isTakingSnapshot = true;
        final long before = publication.position();
        boolean isWritten = false;
        try
        {
            call("onTakeSnapshot", () -> service.onTakeSnapshot(publication));
            isWritten = publication.position() != before;
            if (!isWritten)
            {
                observations.findings.add(Verdict.SNAPSHOT_EMPTY, "onTakeSnapshot on " + start + " writes nothing",
                    service.getClass().getName() + ".onTakeSnapshot");
            }
        }
        finally
        {
            if (!isWritten)
            {
                observations.hasSnapshotFailed = true;
            }
        }
    }

    @Override
    public void onRoleChange(final Cluster.Role role)
    {
        trueRole = role;
        tellRole(role);
    }

    private void tellRole(final Cluster.Role role)
    {
        if (role != cluster.role)
        {
            cluster.role = role;
            try
            {
                call("onRoleChange", () -> service.onRoleChange(role));
            }
            catch (final RuntimeException ignore)
            {
                // It is reported, and must not keep the next event from the service.
            }
        }
    }

    @Override
    public void onTerminate(final Cluster bridge)
    {
        if (null != service)
        {
            call("onTerminate", () -> service.onTerminate(cluster));
        }
    }

    @Override
    public int doBackgroundWork(final long nowNs)
    {
        final int[] workCount = new int[1];
        call("doBackgroundWork", () -> workCount[0] = service.doBackgroundWork(nowNs));
        return workCount[0];
    }
}
