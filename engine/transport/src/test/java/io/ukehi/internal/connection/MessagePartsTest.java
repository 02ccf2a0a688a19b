package io.ukehi.internal.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.bounded.BufferPool;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@link MessageSender} and {@link MessageAssembler} together. */
class MessagePartsTest
{
    private static final int MAX_LENGTH = 100_000;
    private static final long TIMEOUT_NS = 10 * BufferPool.RECALL_INTERVAL_NS;

    private final Arrivals arrivals = new Arrivals();
    private final BufferPool sendersPool = new BufferPool(Long.MAX_VALUE);
    /** It has room for one long message. */
    private final BufferPool pool = new BufferPool(BufferPool.capacityFor(MAX_LENGTH));
    private final MessageAssembler assembler =
        new MessageAssembler(arrivals, image -> true, pool, MAX_LENGTH, TIMEOUT_NS);
    private final MemoryOutlet one = new MemoryOutlet(1, TermLengths.SHORT);
    private final MemoryOutlet other = new MemoryOutlet(2, TermLengths.SHORT);

    private MessageSender send(final MemoryOutlet outlet, final int... lengths)
    {
        final MessageSender sender = new MessageSender(outlet, sendersPool, () -> {});
        for (final int length : lengths)
        {
            assertEquals(Outlet.SENT, Arrivals.send(sender, length));
        }
        return sender;
    }

    private int deliverAll(final MemoryOutlet outlet)
    {
        return outlet.deliver(assembler, Integer.MAX_VALUE);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 8_192, 8_193, MessageSender.SHORT_LENGTH, MessageSender.SHORT_LENGTH + 1, MAX_LENGTH})
    void shouldCarryAMessageThroughAStreamThatHoldsOneFragment(final int length)
    {
        one.capacity = 1;
        final MessageSender sender = send(one, length);
        assertEquals(Outlet.LATER, sender.offer(Arrivals.message(9), 9, Arrivals.message(0), 0, 0, false));
        while (deliverAll(one) > 0)
        {
            sender.flush();
        }
        assertEquals(List.of("1:" + length), arrivals.heard);
        assertEquals(0, pool.lentLength() + sendersPool.lentLength());
    }

    @Test
    void shouldLeaveALongMessageInItsStreamUntilThereIsABufferButNotAShortOne()
    {
        send(one, MAX_LENGTH);
        send(other, MessageSender.SHORT_LENGTH, MAX_LENGTH);
        one.deliver(assembler, 50);
        deliverAll(other);
        assertEquals(List.of("2:" + MessageSender.SHORT_LENGTH), arrivals.heard);

        deliverAll(one);
        deliverAll(other);
        assertEquals(List.of("1:" + MAX_LENGTH, "2:" + MAX_LENGTH), arrivals.heard.subList(1, 3));
    }

    @Test
    void shouldTakeTheBufferFromASenderThatStopsHalfWay()
    {
        send(one, MAX_LENGTH, 7);
        send(other, MAX_LENGTH);
        one.deliver(assembler, 50);
        deliverAll(other);
        assembler.doWork(BufferPool.RECALL_INTERVAL_NS);
        assembler.doWork(2 * BufferPool.RECALL_INTERVAL_NS);
        deliverAll(other);
        deliverAll(one);
        assertEquals(List.of("2:" + MAX_LENGTH, "no room", "1:7"), arrivals.heard);
    }

    @Test
    void shouldReportAWholeMessageThatLosesItsBufferWhileItWaits()
    {
        send(one, MAX_LENGTH);
        send(other, MAX_LENGTH);
        arrivals.isTaking = false;
        deliverAll(one);
        deliverAll(other);
        assembler.doWork(BufferPool.RECALL_INTERVAL_NS);
        assembler.doWork(2 * BufferPool.RECALL_INTERVAL_NS);
        arrivals.isTaking = true;
        deliverAll(one);
        deliverAll(other);
        assertEquals(List.of("no room", "2:" + MAX_LENGTH), arrivals.heard);
    }

    @Test
    void shouldReportAMessageThatIsTooLongAndGoOn()
    {
        send(one, 10 * MAX_LENGTH, 20_000);
        deliverAll(one);
        assertEquals(List.of("too long", "1:20000"), arrivals.heard);
    }

    @ParameterizedTest
    @ValueSource(ints = {7, 30_000})
    void shouldDropTheBeginningOfAMessageThatItsSenderHasGivenUp(final int nextLength)
    {
        one.capacity = 50;
        final MessageSender sender = send(one, MAX_LENGTH);
        deliverAll(one);
        sender.drop();
        Arrivals.send(sender, nextLength);
        deliverAll(one);
        assertEquals(List.of("1:" + nextLength), arrivals.heard);
        assertEquals(0, pool.lentLength() + sendersPool.lentLength());
    }

    @Test
    void shouldFreeTheBufferOfAStreamThatEnds()
    {
        send(one, MAX_LENGTH);
        one.deliver(assembler, 50);
        assembler.onImageLost(1);
        assertEquals(List.of("lost 1"), arrivals.heard);
        assertEquals(0, pool.lentLength());
    }

    @ParameterizedTest
    @ValueSource(ints = {7, MAX_LENGTH})
    void shouldOfferAMessageAgainButNotForEver(final int length)
    {
        send(one, length, length);
        arrivals.isTaking = false;
        deliverAll(one);
        arrivals.isTaking = true;
        one.deliver(assembler, 1);
        assertEquals(List.of("1:" + length), arrivals.heard);

        arrivals.isTaking = false;
        deliverAll(one);
        assertFalse(one.isDrained());
        assembler.doWork(TIMEOUT_NS);
        deliverAll(one);
        assertTrue(one.isDrained());
        assertEquals(0, pool.lentLength());
    }
}
