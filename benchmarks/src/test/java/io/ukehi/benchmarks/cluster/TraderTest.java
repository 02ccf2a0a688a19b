package io.ukehi.benchmarks.cluster;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.benchmarks.book.BookMessages;
import io.ukehi.benchmarks.book.OrderFlow;
import io.ukehi.internal.cli.load.EchoClient;
import io.ukehi.internal.cli.load.EchoListener;
import io.ukehi.log.Durability;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TraderTest
{
    /** Below the ports that other tests pick. */
    private static final int PORT = 11_760;

    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[Comparison.LENGTH]);

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void shouldEndAnOrderWithTheLastOfItsAckAndItsExecutions(final int placeOfAck)
    {
        final List<Long> stamps = new ArrayList<>();
        final Trader trader = new Trader(_ -> (EchoClient)Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[]{EchoClient.class}, (_, _, _) -> 0));
        trader.poll(stamps::add);
        buffer.putLong(BookMessages.STAMP_OFFSET, 77, LITTLE_ENDIAN);
        buffer.putLong(BookMessages.ID_OFFSET, 5, LITTLE_ENDIAN);
        buffer.putLong(BookMessages.TAKER_OFFSET, 5, LITTLE_ENDIAN);
        buffer.putInt(BookMessages.FILLS_OFFSET, 1, LITTLE_ENDIAN);
        buffer.putByte(BookMessages.STATUS_OFFSET, (byte)1);

        for (int place = 0; place < 3; place++)
        {
            assertEquals(List.of(), stamps);
            trader.onMessage(buffer, 0, placeOfAck == place ? BookMessages.ACK_LENGTH : BookMessages.EXECUTION_LENGTH);
        }

        assertEquals(List.of(77L), stamps);
    }

    @Test
    void shouldFailWhenTheBookRefusesAnOrder()
    {
        final Trader trader = new Trader(_ -> null);
        buffer.putByte(BookMessages.STATUS_OFFSET, BookMessages.REFUSED);

        assertThrows(IllegalStateException.class, () -> trader.onMessage(buffer, 0, BookMessages.ACK_LENGTH));
    }

    @ParameterizedTest
    @ValueSource(strings = {BookSystem.TITLE, BookService.TITLE})
    @Tag("long")
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void shouldGetAcksFillsAndExpiriesFromEachSystem(final String title, @TempDir final Path directory)
        throws Exception
    {
        final int count = 2000;
        final EchoSystem system = Systems.compared(title);
        final ClusterSettings settings = new ClusterSettings(1, ClusterSettings.Layout.PER_NODE, Durability.ASYNC, null,
            false, List.of(directory), Drivers.directory(), PORT, 0, null);
        final List<Long> stamps = new ArrayList<>();
        final EchoListener listener = stamps::add;
        try (EchoSystem.Member _ = system.launchMember(settings, 1); Trader trader = (Trader)system.connect(settings))
        {
            final long startMs = System.currentTimeMillis();
            for (long sent = 0; stamps.size() < count || 0 == trader.expiryCount();)
            {
                buffer.putLong(0, sent, LITTLE_ENDIAN);
                sent += sent < count && trader.offer(buffer, 0, Comparison.LENGTH) ? 1 : 0;
                trader.idleStrategy().idle(trader.poll(listener));
                assertFalse(Thread.interrupted());
            }
            assertTrue(System.currentTimeMillis() - startMs > OrderFlow.MIN_LIFETIME_NS / 2_000_000, "early expiry");
        }
        assertEquals(LongStream.range(0, count).boxed().toList(), stamps.stream().sorted().toList());
    }
}
