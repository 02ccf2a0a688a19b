package io.ukehi.node;

import static io.ukehi.Await.await;
import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.ukehi.client.ClientContext;
import io.ukehi.client.SenderException;
import io.ukehi.client.UkehiClient;
import io.ukehi.codecs.relay.ReadLevel;
import io.ukehi.codecs.relay.Source;
import java.lang.management.ManagementFactory;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands and replies through a relay. The trial {@code relay-kills} has real processes. */
@Tag("long")
@Timeout(120)
class RelayTest extends RelayFixture
{
    @Test
    void shouldReplyWithOutcomeIndexAndTokenAndAnswerQueries()
    {
        final RelayProgram program = attach(0, "resumed 0");
        program.command(1, "one");
        program.expect("1 APPLIED one");
        final long index = program.index;
        final long token = program.token;
        program.command(5, "fail");
        program.command(Long.MAX_VALUE, "x".repeat(5000));
        program.expect("5 FAILED", Long.MAX_VALUE + " APPLIED " + "x".repeat(5000));
        assertTrue(index > 0 && program.index > index && program.token > token && token > 0);

        for (final ReadLevel level : List.of(
            ReadLevel.LINEARIZABLE, ReadLevel.LEASE, ReadLevel.FOLLOWER, ReadLevel.STALE))
        {
            program.query(level.value(), level, Long.MAX_VALUE, "what");
            program.expect("query " + level.value() + " ANSWERED what");
        }
        program.query(7, ReadLevel.LINEARIZABLE, 0, "x".repeat(20_000));
        assertTrue(program.next().startsWith("query 7 FAILED the answer has 20000 bytes: raise"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRepeatRepliesUntilTheProgramHasConfirmedThem(final boolean isRelayRestarted) throws Exception
    {
        RelayProgram program = attach(0, "resumed 0");
        program.command(1, "one");
        program.command(2, "two");
        program.command(4, "fail");
        program.expect("1 APPLIED one", "2 APPLIED two", "4 FAILED");
        program.confirm(1);
        // Further commands and keep-alives would let a client confirm all replies that it has passed on.
        for (long number = 5; number <= 6; number++)
        {
            program.command(number, "more");
            program.expect(number + " APPLIED more");
            Thread.sleep(300);
            program.close();
            if (isRelayRestarted)
            {
                restartRelay();
            }
            program = attach(1, "2 APPLIED two", "4 FAILED", "5 APPLIED more");
            program.expect(5 == number ? new String[]{"resumed 5"} : new String[]{"6 APPLIED more", "resumed 6"});
        }
        program.close();
        attach(5, "6 APPLIED more", "resumed 6");
        assertEquals(4, applied.get());
    }

    @Test
    void shouldHoldBackTheCommandsOfASlowProgramAndLoseNoReply() throws InterruptedException
    {
        final RelayProgram program = attach(0, "resumed 0");
        // The replies to one window of commands do not fit into their stream.
        final String bytes = "x".repeat(2000);
        long sent = 0;
        for (int refusals = 0; refusals < 50; refusals++)
        {
            while (program.offer(sent + 1, bytes))
            {
                sent++;
            }
            Thread.sleep(10);
        }
        await(() -> applied.get() >= WINDOW / 2);
        assertTrue(applied.get() <= WINDOW && sent > WINDOW, applied + " of " + sent);

        for (long number = 1; number <= sent; number++)
        {
            program.expect(number + " APPLIED " + bytes);
            program.confirm(number);
        }
    }

    @Test
    void shouldPassOnCommandsThatWaitTogetherAsOneBlock()
    {
        final RelayProgram program = attach(0, "resumed 0");
        program.command(1, "one");
        program.expect("1 APPLIED one");

        relay.cycle.lock();
        LongStream.rangeClosed(2, 11).forEach(number -> program.command(number, "8 bytes."));
        relay.cycle.unlock();

        LongStream.rangeClosed(2, 11).forEach(number -> program.expect(number + " APPLIED 8 bytes."));
        assertEquals(9 * 8, offsets.get(10) - offsets.get(1));
    }

    @Test
    void shouldNotTakeAConfirmOfAReplyThatWasNotSent()
    {
        final RelayProgram program = attach(7, "resumed 0");
        program.confirm(Long.MAX_VALUE);
        // The answer shows that the relay has read the Confirm.
        program.query(1, ReadLevel.LINEARIZABLE, 0, "what");
        program.expect("query 1 ANSWERED what");
        for (long number = 1; number <= 2; number++)
        {
            program.command(number, "one");
            program.expect(number + " APPLIED one");
        }
        program.close();
        attach(0, "1 APPLIED one", "2 APPLIED one", "resumed 2");
    }

    static Stream<Arguments> badInputs()
    {
        return Stream.of(
            bad("UNKNOWN_VERSION 0", "in version 2", program -> sendChanged(program, 6, 2)),
            bad("UNKNOWN_VERSION 0", "schema 9", program -> sendChanged(program, 4, 9)),
            bad("MALFORMED 0", "template 102", program -> sendChanged(program, 2, 102)),
            bad("MALFORMED 0", "a block of 60000", program -> sendChanged(program, 0, 60_000)),
            bad("MALFORMED 0", "23 bytes in all", program -> sendChanged(program, 16, 60_000)),
            bad("MALFORMED 0", "shorter than", program -> program.send(program.commands, 3)),
            bad("MALFORMED 0", "the id -1", program -> program.query(-1, ReadLevel.LEASE, 0, "")),
            bad("MALFORMED 0", "maxLagNs -1", program -> program.query(1, ReadLevel.STALE, -1, "")),
            bad("MALFORMED 0", "level 255", program -> program.query(1, ReadLevel.NULL_VAL, 0, "")),
            bad("MALFORMED 0", "the number -1", program -> program.subscribe(1, Source.TOPIC, 0, -1, 0)),
            bad("MALFORMED 0", "index -1", program -> program.subscribe(1, Source.TOPIC, 0, 0, -1)),
            bad("MALFORMED 0", "source 255", program -> program.subscribe(1, Source.NULL_VAL, 0, 1, 0)),
            bad("MALFORMED 0", "template 5", program -> sendChanged(program, 2, 5)),
            bad("MALFORMED 0", "subscription 2 is refused",
                program -> LongStream.of(1, 2).forEach(id -> program.subscribe(id, Source.SESSION, 0, 0, 0))),
            bad("MALFORMED 0", "subscription 1 is refused",
                program -> LongStream.of(1, 1).forEach(id -> program.subscribe(id, Source.TOPIC, 0, 1, 0))),
            bad("MALFORMED 0", "subscription 16 is refused",
                program -> LongStream.range(0, 17).forEach(id -> program.subscribe(id, Source.TOPIC, 0, 1, 0))),
            bad("MALFORMED 0", "two new", program -> program.resume(0)),
            bad("MALFORMED 0", "has named", program -> program.send(program.control, program.encodeCommand(3, ""))),
            bad("TOO_LONG 3", "ukehi.max.command.length", program -> program.command(3, "x".repeat(20_000))),
            bad("NUMBER_TOO_LOW 2", "not above 2", program -> program.command(2, "two")),
            bad("NUMBER_TOO_LOW -1", "not above 2", program -> program.command(-1, "two")));
    }

    private static Arguments bad(final String line, final String text, final Consumer<RelayProgram> input)
    {
        return Arguments.of(line, text, input);
    }

    private static void sendChanged(final RelayProgram program, final int offset, final int value)
    {
        final int length = program.encodeCommand(3, "bad");
        program.message().putShort(offset, (short)value, ByteOrder.LITTLE_ENDIAN);
        program.send(program.commands, length);
    }

    @ParameterizedTest
    @MethodSource("badInputs")
    void shouldAnswerBadInputAndLetNoLaterCommandPassIt(
        final String line, final String text, final Consumer<RelayProgram> input)
    {
        final RelayProgram program = attach(0, "resumed 0");
        program.command(2, "two");
        program.expect("2 APPLIED two");
        // The relay reads both messages at once. Only those on one publication have an order.
        final long position = program.commands.position();
        relay.cycle.lock();
        await(relay.cycle::hasQueuedThreads);
        input.accept(program);
        if (program.commands.position() > position)
        {
            program.command(4, "late");
        }
        relay.cycle.unlock();
        program.expect(line);
        assertTrue(program.text.contains(text), program.text);

        final RelayProgram again = attach(0, "2 APPLIED two", "resumed 2");
        again.command(3, "three");
        again.expect("3 APPLIED three");
        assertEquals(2, applied.get());
        assertNull(program.poll());
    }

    @Test
    void shouldRefuseASecondProgramUnlessTheFirstIsSilent()
    {
        final RelayProgram first = attach(0, "resumed 0");
        final RelayProgram stranger = new RelayProgram(aeron);
        stranger.send(stranger.control, stranger.encodeCommand(1, "strange"));
        stranger.expect("MALFORMED 0");

        first.confirm(0);
        final RelayProgram second = new RelayProgram(aeron).resume(0);
        final String[] said = new String[1];
        await(() ->
        {
            first.confirm(0);
            said[0] = second.poll();
            return null != said[0];
        });
        assertEquals("OTHER_PROGRAM 0", said[0]);
        second.command(1, "second");
        first.command(1, "first");
        first.expect("1 APPLIED first");

        attach(0, "1 APPLIED first", "resumed 1");
        first.expect("OTHER_PROGRAM 0");
    }

    @Test
    void shouldSayThatTheClusterOrTheRelayIsAway()
    {
        RelayProgram program = attach(0, "resumed 0");
        awaitHeartbeat(program, true);
        cluster.stop(1);
        awaitHeartbeat(program, false);
        program.command(1, "one");
        program.query(1, ReadLevel.STALE, 0, "what");
        cluster.start(1);
        assertEquals(Set.of("1 APPLIED one", "query"), Stream.of(program.next(), program.next())
            .map(line -> line.replaceFirst("^query 1 (ANSWERED what|TRY_AGAIN)$", "query")).collect(toSet()));

        cluster.stop(1);
        awaitHeartbeat(program, false);
        program.query(2, ReadLevel.LINEARIZABLE, 0, "what");
        program.expect("query 2 TRY_AGAIN");
        program.close();
        program = attach(0);
        awaitHeartbeat(program, false);
        cluster.start(1);
        program.expect("1 APPLIED one", "resumed 1");
        relay.close();
        program.expect("RELAY_STOPS 0");
    }

    @Test
    void shouldTellTheProgramWhenAnErrorEndsTheRelay()
    {
        final RelayProgram program = attach(0, "resumed 0");
        relay.error = new OutOfMemoryError("of a test");
        program.expect("RELAY_STOPS 0");
        assertEquals(relay.error, assertThrows(CompletionException.class, relay.end::join).getCause());
    }

    @Test
    void shouldWaitForAProgramWhoseRepliesFillTheSessionsRoom() throws InterruptedException
    {
        cluster.stop(1);
        cluster.settings(context -> context.stateMachine(new Echo()).maxCommandLength(16 * 1024)
            .sessionReplyLength(64 * 1024)).start(1);
        final RelayProgram program = attach(0, "resumed 0");
        final String bytes = "x".repeat(4000);
        LongStream.rangeClosed(1, WINDOW).forEach(number -> program.command(number, bytes));
        Thread.sleep(TIMEOUT.plusSeconds(1));
        assertTrue(applied.get() < WINDOW, applied.toString());

        for (long number = 1; number <= WINDOW; number++)
        {
            program.expect(number + " APPLIED " + bytes);
            program.confirm(number);
        }
    }

    @Test
    void shouldEndWhenAnotherRelayTakesTheNameAndRefuseOneOnItsStream()
    {
        final RelayProgram program = attach(0, "resumed 0");
        assertTrue(assertThrows(IllegalStateException.class, () -> new Running(RelayProgram.STREAM_ID)).getMessage()
            .startsWith("another relay reads stream"));
        program.command(1, "one");
        program.expect("1 APPLIED one");

        new Running(RelayProgram.STREAM_ID + 2);
        program.expect("OTHER_SENDER 0");
        assertInstanceOf(SenderException.class, assertThrows(CompletionException.class, relay.end::join).getCause());
    }

    @Test
    void shouldNotTakeTheNameBackAfterItWasAway()
    {
        final RelayProgram program = attach(0, "resumed 0");
        program.command(1, "one");
        program.expect("1 APPLIED one");
        awaitHeartbeat(program, true);
        cluster.stop(1);
        program.command(2, "two");
        awaitHeartbeat(program, false);
        // A program that leaves makes the relay want a new client.
        program.send(program.commands, 3);
        program.expect("MALFORMED 0");

        relay.cycle.lock();
        cluster.start(1);
        final UkehiClient successor = UkehiClient.connect(
            new ClientContext().aeronDirectoryName(driverName).endpoints(cluster.endpoints()).sender("a"));
        open.add(successor);
        relay.cycle.unlock();

        await(() ->
        {
            successor.poll(null);
            return null != successor.sender() && relay.end.isDone();
        });
        assertInstanceOf(SenderException.class, assertThrows(CompletionException.class, relay.end::join).getCause());
    }

    @Test
    void shouldRefuseCallsThatNeedATimeoutOnceRepliesAreKept()
    {
        try (UkehiClient client = UkehiClient.connect(
            new ClientContext().aeronDirectoryName(driverName).endpoints(cluster.endpoints()).sender("b")))
        {
            final UnsafeBuffer bytes = new UnsafeBuffer(new byte[1]);
            client.keepRepliesFrom(1);
            assertThrows(IllegalStateException.class, () -> client.request(bytes.byteArray()));
            assertThrows(IllegalStateException.class, () -> client.offer(bytes, 0, 1, bytes, 0, 1));
        }
    }

    @Test
    void shouldNotBeginToKeepRepliesWhileACommandReliesOnItsTimeout()
    {
        try (UkehiClient client = UkehiClient.connect(
            new ClientContext().aeronDirectoryName(driverName).endpoints(cluster.endpoints()).sender("b")))
        {
            final UnsafeBuffer bytes = new UnsafeBuffer(new byte[1]);
            assertTrue(client.offer(bytes, 0, 1, bytes, 0, 1) > 0);
            assertThrows(IllegalStateException.class, () -> client.keepRepliesFrom(1));
        }
    }

    @Test
    void shouldNotBeginToKeepRepliesWhileARequestWaitsForRoom()
    {
        try (UkehiClient client = UkehiClient.connect(new ClientContext()
            .aeronDirectoryName(driverName).endpoints(cluster.endpoints()).sender("b").maxOutstanding(1)))
        {
            final UnsafeBuffer bytes = new UnsafeBuffer(new byte[1]);
            assertTrue(client.offer(bytes, 0, 1) > 0);
            final IllegalStateException refusal = assertThrows(IllegalStateException.class, () -> client.request(
                bytes, 0, 1, new UnsafeBuffer(new byte[64]),
                (id, outcome, code, index, token, buffer, offset, length) -> client.keepRepliesFrom(id)));
            assertTrue(refusal.getMessage().contains("before the first command"), refusal.getMessage());
        }
    }

    @Test
    void shouldAllocateNothingForACommand()
    {
        final ThreadMXBean threads = (ThreadMXBean)ManagementFactory.getThreadMXBean();
        final RelayProgram program = attach(0, "resumed 0");
        final int count = 200 * WINDOW;
        long least = Long.MAX_VALUE;
        // What grows once is in one round only.
        for (long number = 0; number < 3 * count;)
        {
            final long before = threads.getThreadAllocatedBytes(relay.thread.threadId());
            for (final long end = number + count; number < end; number += WINDOW / 2)
            {
                LongStream.rangeClosed(number + 1, number + WINDOW / 2).forEach(next -> program.command(next, "x"));
                IntStream.range(0, WINDOW / 2).forEach(i -> program.next());
                program.confirm(number + WINDOW / 2);
            }
            least = Math.min(least, threads.getThreadAllocatedBytes(relay.thread.threadId()) - before);
        }
        assertTrue(least < count, least + " bytes for " + count + " commands");
    }
}
