package io.ukehi.bridge;

import io.aeron.DirectBufferVector;
import io.aeron.ExclusivePublication;
import io.aeron.FragmentAssembler;
import io.aeron.Image;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.logbuffer.BufferClaim;
import io.aeron.logbuffer.FragmentHandler;
import io.aeron.logbuffer.Header;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.AgentTerminationException;
import org.agrona.concurrent.UnsafeBuffer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

/** A service of Aeron Cluster that does what its messages say, and keeps a line for each event. */
public class ScriptedService implements ClusteredService
{
    /** Before a message that only the leader acts on. */
    static final String AS_LEADER = "as-leader ";

    /** Part of the state. */
    final List<String> events = new CopyOnWriteArrayList<>();
    volatile int messageCount;
    volatile int backgroundCount;
    volatile int firstLoop;
    volatile int lastLoop;
    volatile Cluster.Role role = Cluster.Role.FOLLOWER;
    volatile boolean isTerminated;
    volatile DirectBuffer lastBuffer;
    /** All that have called it. */
    final Set<Thread> threads = ConcurrentHashMap.newKeySet();
    /** Called in place of writing the snapshot. */
    volatile Consumer<ExclusivePublication> snapshotFault;
    Cluster cluster;
    private final ExpandableArrayBuffer text = new ExpandableArrayBuffer();

    @Override
    public void onStart(final Cluster newCluster, final Image snapshot)
    {
        cluster = newCluster;
        threads.add(Thread.currentThread());
        final FragmentHandler handler = new FragmentAssembler((buffer, offset, length, header) ->
        {
            messageCount = buffer.getInt(offset);
            if (length > Integer.BYTES)
            {
                events.add(buffer.getStringAscii(offset + Integer.BYTES));
            }
        });
        while (null != snapshot && !snapshot.isEndOfStream())
        {
            cluster.idleStrategy().idle(snapshot.poll(handler, 1));
        }
    }

    @Override
    public void onTakeSnapshot(final ExclusivePublication publication)
    {
        threads.add(Thread.currentThread());
        if (null != snapshotFault)
        {
            snapshotFault.accept(publication);
            return;
        }
        text.putInt(0, messageCount);
        write(publication, Integer.BYTES);
        events.forEach(event -> write(publication, Integer.BYTES + text.putStringAscii(Integer.BYTES, event)));
    }

    private void write(final ExclusivePublication publication, final int length)
    {
        while (publication.offer(text, 0, length) < 0)
        {
            cluster.idleStrategy().idle();
        }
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
        assertEquals(cluster.logPosition(), header.position());
        assertEquals(cluster.time(), timestamp);
        lastBuffer = buffer;
        threads.add(Thread.currentThread());
        final String whole = buffer.getStringWithoutLengthAscii(offset, length);
        if (whole.startsWith(AS_LEADER) && Cluster.Role.LEADER != role)
        {
            return;
        }
        final String message = whole.startsWith(AS_LEADER) ? whole.substring(AS_LEADER.length()) : whole;
        final String[] words = message.split(" ");
        if ("loop".equals(words[0]))
        {
            loop(Integer.parseInt(words[1]));
            return;
        }
        messageCount += message.equals(whole) ? 1 : 0;
        if (null == session)
        {
            events.add("own " + message);
        }
        switch (words[0])
        {
            case "echo" -> session.offer(buffer, offset, length);
            case "leader" -> echoIfLeader(session, buffer, offset, length);
            case "count" -> session.offer(ascii("count " + messageCount), 0, ("count " + messageCount).length());
            case "keep" -> events.add(message);
            case "self" -> cluster.offer(ascii(message), "self ".length(), message.length() - "self ".length());
            case "timer" -> cluster.scheduleTimer(Long.parseLong(words[1]), timestamp + Long.parseLong(words[2]));
            case "due" -> Stream.of(words).skip(1).forEach(id -> cluster.scheduleTimer(Long.parseLong(id), 0));
            case "leaders-timer" -> cluster.scheduleTimer(1, timestamp + (Cluster.Role.LEADER == role ? 1 : 1000));
            // As with a local clock, each member and each replay has another deadline.
            case "local-timer" -> cluster.scheduleTimer(1, timestamp + (Cluster.Role.LEADER == role ? 1 : 300));
            case "sleep" -> LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(Long.parseLong(words[1])));
            case "big-self" -> cluster.offer(ascii("y".repeat(Integer.parseInt(words[1]))), 0,
                Integer.parseInt(words[1]));
            case "archive" -> cluster.context().archiveContext().controlRequestChannel();
            case "cancel" -> cluster.cancelTimer(Long.parseLong(words[1]));
            case "claims" -> claim(session);
            case "forget" -> session.tryClaim(1, new BufferClaim());
            case "flood" -> flood(session, Integer.parseInt(words[1]));
            case "others" -> cluster.clientSessions().stream().filter(each -> each != session)
                .forEach(each -> flood(each, Integer.parseInt(words[1])));
            case "bye" -> cluster.clientSessions().forEach(each ->
            {
                each.close();
                each.offer(buffer, offset, length);
            });
            case "throw" -> throw new IllegalStateException(message);
            case "terminate" -> throw new AgentTerminationException();
            default -> assertNull(session, message);
        }
    }

    /** One message to itself is always pending. */
    private void loop(final int number)
    {
        firstLoop = 0 == firstLoop ? number : firstLoop;
        lastLoop = number;
        final DirectBuffer next = ascii("loop " + (number + 1));
        while (cluster.offer(next, 0, next.capacity()) < 0)
        {
            cluster.idleStrategy().idle();
        }
    }

    private static void flood(final ClientSession session, final int count)
    {
        IntStream.range(0, count).forEach(i -> session.offer(new UnsafeBuffer(new byte[50_000]), 0, 50_000));
    }

    private void echoIfLeader(final ClientSession session, final DirectBuffer in, final int offset, final int length)
    {
        if (Cluster.Role.LEADER == cluster.role())
        {
            session.offer(in, offset, length);
        }
    }

    private void claim(final ClientSession session)
    {
        final BufferClaim first = new BufferClaim();
        final BufferClaim aborted = new BufferClaim();
        session.tryClaim(1, first);
        session.tryClaim(1, aborted);
        session.offer(new DirectBufferVector[]{
            null, new DirectBufferVector(ascii("-b"), 1, 1), new DirectBufferVector(ascii("c"), 0, 1)});
        aborted.abort();
        first.buffer().putByte(first.offset() + AeronCluster.SESSION_HEADER_LENGTH, (byte)'a');
        first.commit();
        cluster.tryClaim(1, first);
        first.buffer().putByte(first.offset() + AeronCluster.SESSION_HEADER_LENGTH, (byte)'d');
        first.commit();
    }

    static DirectBuffer ascii(final String message)
    {
        return new UnsafeBuffer(message.getBytes(StandardCharsets.US_ASCII));
    }

    @Override
    public void onSessionOpen(final ClientSession session, final long timestamp)
    {
        events.add(("open " + session.id() + " " + new String(session.encodedPrincipal())).strip());
        if (events.contains("keep refusing") && Cluster.Role.LEADER == role)
        {
            session.close();
        }
    }

    @Override
    public void onSessionClose(final ClientSession session, final long timestamp, final CloseReason reason)
    {
        assertNull(cluster.getClientSession(session.id()));
        terminateIf("keep fatal close " + session.id());
        events.add("close " + session.id() + " " + reason);
    }

    @Override
    public void onNewLeadershipTermEvent(
        final long term,
        final long position,
        final long timestamp,
        final long basePosition,
        final int leaderId,
        final int logSessionId,
        final TimeUnit unit,
        final int appVersion)
    {
        terminateIf("keep fatal term " + term);
    }

    private void terminateIf(final String event)
    {
        if (events.contains(event))
        {
            throw new AgentTerminationException();
        }
    }

    @Override
    public void onTimerEvent(final long correlationId, final long timestamp)
    {
        events.add("timer " + correlationId);
    }

    @Override
    public void onRoleChange(final Cluster.Role newRole)
    {
        role = newRole;
    }

    @Override
    public int doBackgroundWork(final long nowNs)
    {
        backgroundCount++;
        return 0;
    }

    @Override
    public void onTerminate(final Cluster ending)
    {
        isTerminated = true;
    }
}
