package io.ukehi.internal.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.bounded.BufferPool;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class GrowingOutletTest
{
    private static final TermLengths LENGTHS = new TermLengths(TermLengths.SHORT, TermLengths.LONG, 1);
    private static final int MIB = 1024 * 1024;

    private final List<MemoryOutlet> streams = new ArrayList<>(List.of(new MemoryOutlet(1, LENGTHS.least())));
    private final GrowingOutlet outlet = new GrowingOutlet(streams.getFirst(), this::open, LENGTHS, 0);
    private final BufferPool pool = new BufferPool(Long.MAX_VALUE);
    private final MessageSender sender = new MessageSender(outlet, pool, () -> {});
    private final Arrivals arrivals = new Arrivals();
    private final MessageAssembler assembler = new MessageAssembler(
        arrivals, image -> !streams.get(image - 1).isClosed, pool, 16 * MIB, Long.MAX_VALUE);
    private long nowNs;

    private Outlet open(final int termLength)
    {
        streams.add(new MemoryOutlet(streams.size() + 1, termLength));
        return streams.getLast();
    }

    /** Newer streams are read first, as may happen. */
    private void deliver()
    {
        for (int round = 0; round < 2; round++)
        {
            streams.reversed().forEach(stream -> stream.deliver(assembler, Integer.MAX_VALUE));
        }
    }

    private void tick(final int count, final int length)
    {
        for (int i = 0; i < count; i++)
        {
            if (length > 0)
            {
                assertEquals(Outlet.SENT, Arrivals.send(sender, length));
            }
            deliver();
            outlet.doWork(++nowNs);
        }
    }

    @Test
    void shouldGrowUnderLoadAndShrinkAtRest()
    {
        tick(GrowingOutlet.GROWTH_TICKS, 10_000);
        assertEquals(1, streams.size());
        tick(GrowingOutlet.FIRST_GROWTH_TICKS + 1, 300_000);
        assertEquals(MIB, outlet.termLength());

        tick(GrowingOutlet.REST_TICKS + 4, 0);
        assertEquals(LENGTHS.least(), outlet.termLength());
        assertEquals(List.of(true, true, false), streams.stream().map(stream -> stream.isClosed).toList());
        assertTrue(arrivals.heard.stream().allMatch(message -> message.startsWith("1:")));
    }

    @Test
    void shouldSendInPartsWhatOnlyTheStreamBeforeCouldTakeAtOnce()
    {
        tick(GrowingOutlet.FIRST_GROWTH_TICKS + 1, 300_000);
        for (int i = 0; i < 2 * GrowingOutlet.REST_TICKS && streams.size() < 3; i++)
        {
            tick(1, 0);
        }
        assertEquals(MIB, outlet.termLength());
        final UnsafeBuffer message = Arrivals.message(9000);
        assertEquals(Outlet.SENT, sender.offer(message, 9000, message, 0, 0, false));
        deliver();
        assertEquals(LENGTHS.least(), outlet.termLength());
        assertEquals("1:9000", arrivals.heard.getLast());
    }

    @Test
    void shouldKeepTheOrderWhenItMovesInTheMiddleOfAMessage()
    {
        tick(GrowingOutlet.FIRST_GROWTH_TICKS, 300_000);
        arrivals.heard.clear();
        streams.getLast().isConnected = false;
        streams.getFirst().capacity = 20;
        Arrivals.send(sender, 7);
        Arrivals.send(sender, 50_000);

        streams.getLast().isConnected = true;
        streams.getFirst().capacity++;
        sender.flush();
        Arrivals.send(sender, 8);
        assertEquals(0, streams.getLast().deliver(assembler, 1));
        deliver();
        assertEquals(List.of("1:7", "1:50000", "1:8"), arrivals.heard);

        arrivals.heard.clear();
        assembler.onImageLost(1);
        assertEquals(List.of(), arrivals.heard);
        assembler.onImageLost(2);
        assertEquals(List.of("lost 1"), arrivals.heard);
    }

    /** With jumbo frames, a short stream has shorter datagrams than a long one. */
    @Test
    void shouldSendShorterPartsWhenTheNextStreamNeedsThem()
    {
        tick(GrowingOutlet.FIRST_GROWTH_TICKS, 300_000);
        arrivals.heard.clear();
        streams.getLast().payloadLength /= 2;
        Arrivals.send(sender, 200_000);
        sender.flush();
        deliver();
        assertEquals(List.of("1:200000"), arrivals.heard);
    }

    @Test
    void shouldBeginAnotherConnectionIfTheEndOfTheOldStreamIsLost()
    {
        tick(GrowingOutlet.FIRST_GROWTH_TICKS, 300_000);
        arrivals.heard.clear();
        Arrivals.send(sender, 7);
        streams.getFirst().abandon();
        deliver();
        assertEquals(List.of("2:7"), arrivals.heard);
    }

    @Test
    void shouldGoOnWithItsStreamIfTheLongerOneIsRefused()
    {
        tick(GrowingOutlet.FIRST_GROWTH_TICKS, 300_000);
        streams.getLast().isConnected = false;
        tick(2 * GrowingOutlet.CONNECT_TICKS, 300_000);
        assertEquals(List.of(false, true), streams.stream().map(stream -> stream.isClosed).toList());
        assertEquals(GrowingOutlet.FIRST_GROWTH_TICKS + 2 * GrowingOutlet.CONNECT_TICKS, arrivals.heard.size());
    }

    @Test
    void shouldNotGrowForAReceiverThatReadsNothing()
    {
        streams.getFirst().capacity = 30;
        Arrivals.send(sender, MIB);
        for (int i = 0; i < GrowingOutlet.REST_TICKS; i++)
        {
            sender.flush();
            outlet.doWork(++nowNs);
        }
        assertEquals(1, streams.size());
    }
}
