package io.ukehi.benchmarks.cluster;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.logbuffer.Header;
import io.ukehi.benchmarks.book.BookMessages;
import io.ukehi.benchmarks.book.MatchingEngine;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.Services;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The {@link MatchingEngine} as a service of Aeron Cluster, with the cluster's own timers. Aeron Cluster has no topics,
 * so each session gets the market. The service does no more than the book needs: it neither numbers nor keeps messages,
 * does not know which timers are pending, and takes no snapshots.
 */
final class BookService extends AeronClusterSystem.EchoService implements Services, CommandHeader, Reply
{
    static final String TITLE = Systems.REFERENCE + "-book";

    private final MatchingEngine book = new MatchingEngine();
    private final UnsafeBuffer ack = new UnsafeBuffer(new byte[BookMessages.ACK_LENGTH]);
    private final List<ClientSession> sessions = new ArrayList<>();
    private Cluster cluster;
    private long sessionId;
    private int ackLength;

    @Override
    public void onStart(final Cluster newCluster, final Image snapshotImage)
    {
        super.onStart(newCluster, snapshotImage);
        cluster = newCluster;
        book.onStart(this);
    }

    @Override
    public void onSessionOpen(final ClientSession session, final long timestamp)
    {
        sessions.add(session);
    }

    @Override
    public void onSessionClose(final ClientSession session, final long timestamp, final CloseReason closeReason)
    {
        sessions.remove(session);
    }

    @Override
    public void onSessionMessage(
        final ClientSession session,
        final long timestamp,
        final DirectBuffer buffer,
        final int offset,
        final int length,
        final Header header)
    {
        sessionId = session.id();
        ackLength = 0;
        book.onCommand(this, buffer, offset, length, this);
        send(session, ack, 0, ackLength);
    }

    @Override
    public void onTimerEvent(final long correlationId, final long timestamp)
    {
        book.onTimer(this, correlationId);
    }

    @Override
    public void onTakeSnapshot(final ExclusivePublication snapshotPublication)
    {
        throw new UnsupportedOperationException("the book takes no snapshots on Aeron Cluster");
    }

    @Override
    public long push(final long toSessionId, final DirectBuffer buffer, final int offset, final int length)
    {
        send(cluster.getClientSession(toSessionId), buffer, offset, length);
        return 0;
    }

    @Override
    public long publish(final long topic, final DirectBuffer buffer, final int offset, final int length)
    {
        for (int i = 0; i < sessions.size(); i++)
        {
            send(sessions.get(i), buffer, offset, length);
        }
        return 0;
    }

    @Override
    public long lastPublished(final long topic)
    {
        return 0;
    }

    @Override
    public boolean schedule(final long timerId, final long deadlineNs)
    {
        while (!cluster.scheduleTimer(timerId, NANOSECONDS.toMillis(deadlineNs)))
        {
            cluster.idleStrategy().idle();
        }
        return true;
    }

    @Override
    public boolean cancel(final long timerId)
    {
        while (!cluster.cancelTimer(timerId))
        {
            cluster.idleStrategy().idle();
        }
        return true;
    }

    @Override
    public long clusterTimeNs()
    {
        return MILLISECONDS.toNanos(cluster.time());
    }

    @Override
    public long sessionId()
    {
        return sessionId;
    }

    @Override
    public long index()
    {
        return cluster.logPosition();
    }

    @Override
    public long term()
    {
        return 0;
    }

    @Override
    public long fencingToken()
    {
        return 0;
    }

    @Override
    public long correlationId()
    {
        return 0;
    }

    @Override
    public MutableDirectBuffer buffer(final int capacity)
    {
        return ack;
    }

    @Override
    public void length(final int length)
    {
        ackLength = length;
    }

    @Override
    public int length()
    {
        return ackLength;
    }
}
