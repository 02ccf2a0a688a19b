package io.ukehi.typed;

import io.ukehi.once.RequestKey;
import io.ukehi.records.Codec;
import io.ukehi.statemachine.ForwardingStateMachine;
import io.ukehi.statemachine.SnapshotTask;
import io.ukehi.statemachine.StateMachine;
import io.ukehi.testkit.StateMachineTester;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.ukehi.typed.Failures.assertFails;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("compute")
class HistoryTest
{
    record Order(long cents)
    {
    }

    /** Its bytes and its logic are those of the stored history, so they must not change. */
    private static class First extends TypedMachine<Order, Long, Long>
    {
        final Table<Long, Long> orders = table(1, Long.class, Long.class);
        final MessageType<Long> expired = messages(1, Long.class);
        String words = "nothing to pay";
        long seconds = 1;

        long half(final long cents)
        {
            return cents / 2;
        }

        @Override
        protected Long apply(final Order order, final Context context)
        {
            Refused.unless(order.cents() > 0, words);
            orders.put(context.index(), half(order.cents()));
            context.schedule(context.index(), Duration.ofSeconds(seconds));
            return half(order.cents());
        }

        @Override
        protected void applyTimer(final long timerId, final Context context)
        {
            context.publish(1, expired, context.fencingToken() + context.newUniqueId());
        }
    }

    private static final class Second extends First
    {
        final Table<Long, Long> copies = table(2, Long.class, Long.class).since(1);
        final Fill<Long> copying = copies.fillFrom(orders, 1, copies::put);
        private final int roundsUpFrom;

        Second(final int roundsUpFrom, final String words, final long seconds)
        {
            this.roundsUpFrom = roundsUpFrom;
            this.words += words;
            this.seconds = seconds;
        }

        @Override
        long half(final long cents)
        {
            return (versionInForce() < roundsUpFrom ? cents : cents + 1) / 2;
        }
    }

    private Path file;

    @BeforeEach
    void recordTheFirstRelease(@TempDir final Path directory)
    {
        file = directory.resolve("resources/first.history");
        final TypedTester<Order, Long, Long> tester = TypedTester.of(First::new);
        tester.apply(new Order(10));
        assertThrows(Refused.class, () -> tester.apply(RequestKey.of("a"), new Order(0)));
        tester.advance(Duration.ofMillis(5));
        tester.apply(new Order(11));
        tester.advance(Duration.ofSeconds(2));
        tester.settle(RequestKey.of("b"));
        tester.untyped().sender("till");
        tester.untyped().apply(7, Codec.of(Order.class).encode(new Order(2)));
        tester.closeSession();
        tester.jump(Duration.ofSeconds(2));
        assertFails(() -> tester.checkHistory(file), "has now been written");
    }

    private static TypedTester<Order, Long, Long> second(final int roundsUpFrom, final String words, final long seconds)
    {
        return TypedTester.of(() -> new Second(roundsUpFrom, words, seconds));
    }

    @Test
    void shouldNameTheFirstStepWithAnotherStateAlthoughAnEarlierReplyDiffers()
    {
        assertFails(() -> second(0, "!", 1).checkHistory(file), "the state differs after step 4", "Order[cents=11]");
        assertFails(() -> second(1, "", 2).replay(file), "the timers or messages differ after step 1");
    }

    @Test
    void shouldTellADifferenceInRepliesApart()
    {
        final TypedTester<Order, Long, Long> tester = second(1, "!", 1);
        assertFails(() -> tester.checkHistory(file), "only the reply differs at step 2");
        tester.allowReports("only the reply differs");
        tester.checkHistory(file);
    }

    /** Users keep such files. If the stored one fails, this release of Ukehi would fail their tests too. */
    @Test
    @Tag("long")
    void shouldUpgradeAfterAReplayAndStillReplayAStoredHistory()
    {
        final Path stored = Path.of("src/test/resources/upgrade.history");
        final TypedTester<Order, Long, Long> tester = second(1, "", 1);
        tester.replay(file);
        assertEquals(5, tester.apply(new Order(11)));
        tester.upgrade(1);
        assertEquals(6, tester.apply(new Order(11)));
        tester.advance(Duration.ofSeconds(1));
        tester.checkHistory(stored);
        assertThrows(IllegalStateException.class, () -> tester.replay(file));

        final TypedTester<Order, Long, Long> later = second(1, "", 1);
        later.replay(stored);
        assertTrue(later.machine(Second.class).copying.isComplete());
        assertFails(() -> TypedTester.of(First::new).checkHistory(stored), "step 12", "but not the version 1");
    }

    @Test
    void shouldReadWhatEditorsAndVersionControlMakeOfTheFile() throws IOException
    {
        final String text = Files.readString(file);
        for (final byte[] bytes : List.of(
            ("\uFEFF" + text.replace("\n", " \r\n\r\n")).getBytes(StandardCharsets.UTF_8),
            ("# A licence\n" + text.strip()).getBytes(StandardCharsets.UTF_16)))
        {
            Files.write(file, bytes);
            TypedTester.of(First::new).checkHistory(file);
            assertArrayEquals(bytes, Files.readAllBytes(file));
        }
    }

    @Test
    void shouldRefuseADamagedFile() throws IOException
    {
        final String text = Files.readString(file);
        final TypedTester<Order, Long, Long> tester = TypedTester.of(First::new);
        for (final String damaged : List.of(
            "", "version 1", text.substring(0, text.indexOf("\n5 ")), text.replaceFirst("\n3 .*", ""),
            text.replace("5000000", "5000001"), text.replace("\n4 ", "\n<<<<<<< HEAD\n4 "), text + text))
        {
            Files.writeString(file, damaged);
            assertTrue(assertThrows(IllegalArgumentException.class, () -> tester.checkHistory(file))
                .getMessage().contains(file + " is damaged"));
        }
        Files.delete(file);
        assertThrows(UncheckedIOException.class, () -> tester.replay(file));
        assertThrows(IllegalStateException.class, () -> tester.checkHistory(file));
    }

    private static StateMachineTester<StateMachine> withoutDigest(final int roundsUpFrom, final boolean hasSnapshots)
    {
        return new StateMachineTester<>(() -> new ForwardingStateMachine(new Second(roundsUpFrom, "", 1))
        {
            @Override
            public long stateDigest()
            {
                return 0;
            }

            @Override
            public SnapshotTask onTakeSnapshot()
            {
                return hasSnapshots ? super.onTakeSnapshot() : null;
            }
        }, 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("long")
    void shouldCompareSnapshotsOrRepliesWithoutADigest(final boolean hasSnapshots) throws IOException
    {
        Files.delete(file);
        final StateMachineTester<StateMachine> tester = withoutDigest(1, hasSnapshots);
        tester.apply(Codec.of(Order.class).encode(new Order(11)));
        assertFails(() -> tester.checkHistory(file), "has now been written");
        second(1, "", 1).checkHistory(file);
        assertFails(() -> withoutDigest(0, hasSnapshots).checkHistory(file), "the state differs after step 1");
    }

    private static final class Unordered extends First
    {
        @Override
        long half(final long cents)
        {
            return List.copyOf(Set.copyOf(LongStream.range(0, cents).boxed().toList())).hashCode();
        }
    }

    @Test
    @Tag("long")
    void shouldFindTheOrderOfASetInOtherJvms()
    {
        final TypedTester<Order, Long, Long> tester = TypedTester.of(Unordered::new);
        tester.apply(new Order(1));
        tester.checkInOtherJvms(1);
        tester.apply(new Order(100));
        // Each JVM chooses its own order, and the first other one ends the check.
        assertFails(() -> tester.checkInOtherJvms(40), "in another JVM, the state differs after step 2");
    }
}
