package io.ukehi.internal.client.link;

import io.aeron.Publication;
import io.ukehi.internal.bounded.BufferPool;
import io.ukehi.internal.connection.MemoryOutlet;
import io.ukehi.internal.connection.TermLengths;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

/** The streams that a client opens to a member, also to one of a released version that takes no messages in parts. */
class MemberTest
{
    private static final int LONG = 8 * 1024 * 1024;

    private final List<MemoryOutlet> outlets = new ArrayList<>();
    /** A member uses its port only to open streams. */
    private final ClientPort port = (ClientPort)Proxy.newProxyInstance(
        ClientPort.class.getClassLoader(), new Class<?>[] {ClientPort.class},
        (proxy, method, args) -> "open".equals(method.getName()) ?
            open((ClientEndpoint)args[0], (int)args[1]) : TermLengths.DEFAULT);
    private final Member.Streams streams = new Member.Streams(port, new BufferPool(Long.MAX_VALUE), LONG);

    private MemoryOutlet open(final ClientEndpoint endpoint, final int termLength)
    {
        outlets.add(new MemoryOutlet(outlets.size(), endpoint.hasTermLength() ? TermLengths.SHORT : termLength));
        return outlets.getLast();
    }

    private Member released(final String channel)
    {
        final Member member = new Member(0, new ClientEndpoint(1, channel, 100), 0);
        work(member);
        member.onTakesParts(false);
        member.isOpen = true;
        work(member);
        return member;
    }

    private void work(final Member member)
    {
        IntStream.range(0, 3).forEach(i -> member.doWork(streams, 0));
    }

    @Test
    void shouldSendNoPartsAfterTheLongStreamWasLost()
    {
        final Member member = released("aeron:ipc");
        assertEquals(LONG, outlets.getLast().termLength());
        outlets.getLast().isConnected = false;
        work(member);

        final UnsafeBuffer message = new UnsafeBuffer(new byte[100_000]);
        assertEquals(Publication.BACK_PRESSURED, member.offer(message, message.capacity(), message, 0, 0));
        assertFalse(member.isOpen, "the client must ask again which version answers");
    }

    /** The member may be back without room for a long stream, and would then never connect to it. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldBeginWithShortTermsWhenTheMemberHasGoneRightAfterAChangeOfStreams(final boolean takesParts)
    {
        final Member member = new Member(0, new ClientEndpoint(1, "aeron:ipc", 100), 0);
        work(member);
        member.onTakesParts(takesParts);
        final UnsafeBuffer message = new UnsafeBuffer(new byte[takesParts ? 300_000 : 1]);
        long nowNs = 0;
        while (outlets.size() < 2)
        {
            member.offer(message, message.capacity(), message, 0, 0);
            member.doWork(streams, nowNs += TermLengths.DEFAULT.tickNs());
        }
        member.doWork(streams, nowNs += TermLengths.DEFAULT.tickNs());
        outlets.forEach(outlet -> outlet.isConnected = false);

        member.doWork(streams, nowNs);
        member.doWork(streams, nowNs);
        assertEquals(3, outlets.size());
        assertEquals(TermLengths.SHORT, outlets.getLast().termLength());
    }

    @Test
    void shouldBeginWithShortTermsAtANewAddress()
    {
        final Member member = released("aeron:ipc");
        member.moveTo(new ClientEndpoint(1, "aeron:ipc", 101), 0);
        work(member);
        assertEquals(TermLengths.SHORT, outlets.getLast().termLength());
    }

    @Test
    void shouldTakeTheLimitFromTermsThatTheEndpointNames()
    {
        assertEquals(TermLengths.SHORT / 8, released("aeron:ipc?term-length=64k").maxMessageLength());
    }
}
