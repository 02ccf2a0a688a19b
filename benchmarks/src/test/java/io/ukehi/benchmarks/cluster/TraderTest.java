package io.ukehi.benchmarks.cluster;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.benchmarks.book.BookMessages;
import io.ukehi.benchmarks.book.OrderFlow;
import io.ukehi.internal.cli.load.EchoListener;
import io.ukehi.log.Durability;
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

    @Test
    void shouldSendNothingWhileTooManyExecutionsAreMissing()
    {
        final Trader trader = new Trader(_ -> new PackedEcho.Client(null));
        buffer.putByte(BookMessages.STATUS_OFFSET, (byte)1);
        buffer.putInt(BookMessages.FILLS_OFFSET, Trader.MAX_MISSING / 2 + 1, LITTLE_ENDIAN);
        trader.onMessage(buffer, 0, BookMessages.ACK_LENGTH);
        trader.onMessage(buffer, 0, BookMessages.EXECUTION_LENGTH);
        buffer.putLong(BookMessages.TAKER_OFFSET, 1);
        trader.onMessage(buffer, 0, BookMessages.EXECUTION_LENGTH);
        assertFalse(trader.offer(buffer, 0, Comparison.LENGTH), "the expiry is no fill");

        trader.onMessage(buffer, 0, BookMessages.EXECUTION_LENGTH);
        assertTrue(trader.offer(buffer, 0, Comparison.LENGTH));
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
            for (long sent = 0; stamps.size() < count || 0 == trader.expiryCount() || 0 != trader.missingCount();)
            {
                buffer.putLong(0, sent, LITTLE_ENDIAN);
                sent += sent < count && trader.offer(buffer, 0, Comparison.LENGTH) ? 1 : 0;
                trader.idleStrategy().idle(trader.poll(listener));
                assertFalse(Thread.interrupted());
            }
            assertTrue(System.currentTimeMillis() - startMs > OrderFlow.MIN_LIFETIME_NS / 2_000_000, "early expiry");
        }
        assertEquals(LongStream.range(0, count).boxed().toList(), stamps);
    }
}
