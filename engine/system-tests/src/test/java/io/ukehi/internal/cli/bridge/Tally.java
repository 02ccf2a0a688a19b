package io.ukehi.internal.cli.bridge;

import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.logbuffer.Header;
import java.nio.charset.StandardCharsets;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A correct service that answers each message with its count. Its subclasses have the faults for a check to find. */
class Tally implements ClusteredService
{
    /** It is static, so members that share this class would count each other's messages. */
    static long count;

    Cluster cluster;

    static DirectBuffer ascii(final String text)
    {
        return new UnsafeBuffer(text.getBytes(StandardCharsets.US_ASCII));
    }

    static void send(final ClientSession session, final String text)
    {
        session.offer(ascii(text), 0, text.length());
    }

    boolean isLeader()
    {
        return Cluster.Role.LEADER == cluster.role();
    }

    void answer(final ClientSession session)
    {
        send(session, "count " + count);
    }

    void load(final String saved)
    {
        count = Long.parseLong(saved);
    }

    void write(final ExclusivePublication publication, final String text)
    {
        while (publication.offer(ascii(text)) < 0)
        {
            cluster.idleStrategy().idle();
        }
    }

    @Override
    public void onStart(final Cluster host, final Image snapshot)
    {
        cluster = host;
        while (null != snapshot && !snapshot.isEndOfStream())
        {
            cluster.idleStrategy().idle(snapshot.poll(
                (buffer, offset, length, header) -> load(buffer.getStringWithoutLengthAscii(offset, length)), 1));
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
            count++;
            answer(session);
        }
    }

    @Override
    public void onTakeSnapshot(final ExclusivePublication publication)
    {
        write(publication, Long.toString(count));
    }

    @Override
    public void onSessionOpen(final ClientSession session, final long time)
    {
    }

    @Override
    public void onSessionClose(final ClientSession session, final long time, final CloseReason reason)
    {
    }

    @Override
    public void onTimerEvent(final long id, final long time)
    {
    }

    @Override
    public void onRoleChange(final Cluster.Role role)
    {
    }

    @Override
    public void onTerminate(final Cluster host)
    {
    }
}
