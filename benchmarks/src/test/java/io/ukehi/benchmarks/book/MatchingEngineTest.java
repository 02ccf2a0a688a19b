package io.ukehi.benchmarks.book;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.benchmarks.book.BookOracle.Ack;
import io.ukehi.benchmarks.book.BookOracle.Execution;
import io.ukehi.benchmarks.book.BookOracle.Status;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.ForwardingStateMachine;
import io.ukehi.testkit.StateMachineTester;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares each ack and each execution of the book with those of the {@link BookOracle}. */
class MatchingEngineTest
{
    private final StateMachineTester<Strict> tester = new StateMachineTester<>(Strict::new);
    private final BookOracle oracle = new BookOracle();
    private final Map<Status, Integer> counts = new EnumMap<>(Status.class);

    /** The book ignores a timer without an order, so the oracle would not notice one that was not cancelled. */
    private static final class Strict extends ForwardingStateMachine
    {
        Strict()
        {
            super(new MatchingEngine());
        }

        @Override
        public void onTimer(final CommandHeader header, final long timerId)
        {
            final long digest = stateDigest();
            super.onTimer(header, timerId);
            assertNotEquals(digest, stateDigest(), "the timer has no order");
        }
    }

    @AfterEach
    void close()
    {
        tester.close();
    }

    @Test
    void shouldTradeTheFlowOfTheBenchmarkAsTheOracleDoes()
    {
        final int count = 6000;
        final UnsafeBuffer command = new UnsafeBuffer(new byte[BookMessages.ORDER_LENGTH]);
        for (int number = 1; number <= count; number++)
        {
            apply(Arrays.copyOf(command.byteArray(), OrderFlow.encode(number, command)));
        }
        final int fills = oracle.market.size();
        expireAll();

        assertEquals(0, counts.getOrDefault(Status.REFUSED, 0));
        assertEquals(0.47, (counts.get(Status.CANCELLED) + counts.get(Status.TOO_LATE)) / (double)count, 0.01);
        assertTrue(counts.get(Status.CANCELLED) > 0.4 * count && fills > 0.03 * count, counts + ", fills " + fills);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void shouldTradeAsTheOracleDoesThroughExpiriesSessionsAndRestarts(final long seed)
    {
        final Random random = new Random(seed);
        for (int step = 1; step <= 1500; step++)
        {
            apply(randomCommand(random));
            if (0 == random.nextInt(20))
            {
                advance(Duration.ofMillis(random.nextInt(200)));
            }
            if (0 == random.nextInt(200))
            {
                compareExecutions();
                tester.closeSession();
                oracle.closeSession();
            }
            if (500 == step)
            {
                assertTrue(tester.restart());
            }
        }
        expireAll();

        assertEquals(Status.values().length, counts.size());
    }

    /** Ids repeat, and prices lie at both ends of the range. Some fields are just outside their ranges. */
    private static byte[] randomCommand(final Random random)
    {
        final int instrument = 0 == random.nextInt(30) ? random.nextInt(-1, 17) : 15 * random.nextInt(2);
        final byte[] order = BookOracle.wrap(new byte[50])
            .putLong(random.nextLong()).putLong(random.nextInt(200)).putLong(random.nextInt(2))
            .putLong(random.nextInt(8) + (0 == instrument ? 0 : 1017))
            .putLong(Duration.ofMillis(random.nextInt(1, 2000)).toNanos()).putInt(random.nextInt(20)).putInt(instrument)
            .put((byte)(0 == random.nextInt(30) ? random.nextInt(-1, 3) : random.nextInt(2)))
            .put((byte)Math.min(1, random.nextInt(8))).array();
        return 0 == random.nextInt(3) ? Arrays.copyOf(order, 40) : order;
    }

    private void apply(final byte[] command)
    {
        final Ack expected = oracle.apply(command);
        assertEquals(expected, Ack.of(tester.apply(command)));
        counts.merge(expected.status(), 1, Integer::sum);
    }

    private void advance(final Duration time)
    {
        tester.advance(time);
        oracle.advance(time.toNanos());
    }

    private void expireAll()
    {
        final long emptyDigest = new MatchingEngine().stateDigest();
        assertNotEquals(emptyDigest, tester.machine().stateDigest());
        advance(Duration.ofSeconds(4));
        compareExecutions();
        assertEquals(emptyDigest, tester.machine().stateDigest());
    }

    private void compareExecutions()
    {
        assertEquals(oracle.market, tester.published(MatchingEngine.MARKET).stream().map(Execution::of).toList());
        assertEquals(oracle.pushed, tester.pushed().stream().map(Execution::of).toList());
    }
}
