package io.ukehi.benchmarks.cluster;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.logbuffer.Header;
import io.ukehi.benchmarks.book.MatchingEngine;
import io.ukehi.benchmarks.book.OrderFlow;
import io.ukehi.internal.mirror.PlainReply;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Services;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.collections.LongArrayList;

/**
 * The {@link MatchingEngine} as a service of Aeron Cluster, which has no topics, so each session gets the market. The
 * service does no more than the book needs: it neither numbers nor keeps messages, and takes no snapshots.
 * <p>
 * The consensus module reads only 25 requests for timers in a cycle, and no setting changes that. So the service keeps
 * the book's timers itself, and the times of the commands fire them. One timer of the cluster covers the pauses.
 */
final class BookService extends AeronClusterSystem.EchoService implements Services, CommandHeader
{
    static final String TITLE = Systems.REFERENCE + "-book";

    private static final int SLOTS = 1 + (int)NANOSECONDS.toMillis(OrderFlow.MAX_LIFETIME_NS);
    private static final long PAUSE_MS = 2;

    /** A ring with the timers of each millisecond from {@link #firedMs} on. */
    private final LongArrayList[] timers =
        Stream.generate(LongArrayList::new).limit(SLOTS).toArray(LongArrayList[]::new);
    private final MatchingEngine book = new MatchingEngine();
    private final PlainReply ack = new PlainReply();
    private final List<ClientSession> sessions = new ArrayList<>();
    private Cluster cluster;
    private long firedMs;
    private long sessionId;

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
        fireTimers(timestamp);
        sessionId = session.id();
        book.onCommand(this, buffer, offset, length, ack.clear());
        send(session, ack.buffer(0), 0, ack.length());
    }

    @Override
    public void onTimerEvent(final long correlationId, final long timestamp)
    {
        fireTimers(timestamp);
    }

    private void fireTimers(final long nowMs)
    {
        if (nowMs <= firedMs)
        {
            return;
        }
        for (long ms = firedMs + 1; ms <= Math.min(nowMs, firedMs + SLOTS); ms++)
        {
            final LongArrayList due = timers[(int)(ms % SLOTS)];
            for (int i = 0; i < due.size(); i++)
            {
                book.onTimer(this, due.getLong(i));
            }
            due.clear();
        }
        firedMs = nowMs;
        while (!cluster.scheduleTimer(0, nowMs + PAUSE_MS))
        {
            cluster.idleStrategy().idle();
        }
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
        timers[(int)(NANOSECONDS.toMillis(deadlineNs) % SLOTS)].addLong(timerId);
        return true;
    }

    /** The timer fires all the same, and the book ignores it, because no id of an order comes twice. */
    @Override
    public boolean cancel(final long timerId)
    {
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
}
