package io.ukehi.internal.node.embedding;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.raft.PayloadRun;
import io.ukehi.node.CommandOutcome;
import io.ukehi.node.CommandResult;
import io.ukehi.node.RefusedCommandException;
import io.ukehi.node.UkehiNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.LongStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class EmbeddedCommandsTest
{
    private static final long SESSION = -5;
    private static final int MAX_LENGTH = 100;
    private static final int RING_LENGTH = 4096;

    private final Map<Long, List<CommandOutcome>> ends = Collections.synchronizedMap(new TreeMap<>());
    private final List<Throwable> errors = new ArrayList<>();
    private final NodeFutures newFutures = new NodeFutures(() -> null, errors::add);
    private final UnsafeBuffer command = new UnsafeBuffer(new byte[MAX_LENGTH + 10]);
    private final EmbeddedCommands commands = new EmbeddedCommands(
        SESSION, RING_LENGTH, MAX_LENGTH, this::onEnd, newFutures, errors::add);

    private void onEnd(
        final long correlationId,
        final CommandOutcome outcome,
        final long index,
        final long token,
        final DirectBuffer reply,
        final int offset,
        final int length)
    {
        assertEquals(CommandOutcome.COMMITTED == outcome, index > 0);
        ends.computeIfAbsent(correlationId, key -> new ArrayList<>()).add(outcome);
    }

    private int commitAll(final PayloadRun run)
    {
        for (int i = 0; i < run.count(); i++)
        {
            commands.onEnded(
                run.sequence() + i, CommandOutcome.COMMITTED, 9, 10, run.buffer(), run.offset(i), run.length(i));
        }
        return run.count();
    }

    @Test
    void shouldEndAFutureAtTheCloseWhenAnErrorHasKeptItFromItsResult()
    {
        final CompletableFuture<CommandResult> future = commands.submit(command, 0, 1);
        commands.poll(PayloadRun::count, 1);
        assertThrows(OutOfMemoryError.class,
            () -> commands.onEnded(1, CommandOutcome.COMMITTED, 9, 10, command, 0, Integer.MAX_VALUE));
        commands.close();
        assertEquals(CommandOutcome.UNKNOWN, future.getNow(null).outcome());
    }

    private static int refuseAll(final PayloadRun run)
    {
        return 0;
    }

    @Test
    void shouldPushBackOffersBeyondASecondOfWork()
    {
        final EmbeddedCommands many =
            new EmbeddedCommands(SESSION, 1024 * 1024, MAX_LENGTH, this::onEnd, newFutures, errors::add);
        many.offer(command, 0, 1);
        many.poll(EmbeddedCommandsTest::refuseAll, 10);
        many.limitOffers(2_000);
        assertEquals(2_000, LongStream.generate(() -> many.offer(command, 0, 1)).takeWhile(id -> id > 0).count());

        many.poll(this::commitAll, 11);
        many.limitOffers(2_000);
        assertEquals(10, LongStream.generate(() -> many.offer(command, 0, 1)).takeWhile(id -> id > 0).count());
        assertFalse(many.submit(command, 0, 1).isDone());
        many.free();
    }

    @Test
    void shouldHandOverAnEntrysPayload()
    {
        command.putBytes(3, "hello".getBytes());
        final long id = commands.offer(command, 3, 5);
        assertTrue(id > 0);
        assertEquals(1, commands.poll(run ->
        {
            assertEquals(id, run.sequence());
            assertEquals(SESSION, run.senderId());
            assertEquals("hello", run.buffer().getStringWithoutLengthAscii(run.offset(0), run.length(0)));
            return 1;
        }, 10));
        assertEquals(Map.of(), ends);
    }

    @Test
    void shouldTellTheListenerOfAnOfferAndTheFutureOfASubmission() throws Exception
    {
        command.putBytes(0, "abc".getBytes());
        final long id = commands.offer(command, 0, 3);
        final CompletableFuture<CommandResult> future = commands.submit(command, 0, 3);
        assertEquals(2, commands.poll(this::commitAll, 10));
        assertEquals(Map.of(id, List.of(CommandOutcome.COMMITTED)), ends);
        final CommandResult result = future.get();
        assertTrue(result.isCommitted());
        assertEquals(9, result.index());
        assertEquals(10, result.fencingToken());
        assertArrayEquals("abc".getBytes(), result.reply());
    }

    @Test
    void shouldTellEveryOtherEnd() throws Exception
    {
        for (final CommandOutcome outcome : CommandOutcome.values())
        {
            if (CommandOutcome.COMMITTED != outcome)
            {
                final long id = commands.offer(command, 0, 1);
                final CompletableFuture<CommandResult> future = commands.submit(command, 0, 1);
                commands.poll(run ->
                {
                    commands.onEnded(run.sequence(), outcome);
                    return 1;
                }, 10);
                assertEquals(List.of(outcome), ends.get(id));
                assertEquals(outcome, future.get().outcome());
                if (CommandOutcome.COMMITTED != outcome)
                {
                    assertThrows(IllegalStateException.class, future.get()::reply);
                }
            }
        }
    }

    @Test
    void shouldRefuseWhatIsTooLargeAndTakeTheLongest() throws Exception
    {
        assertEquals(UkehiNode.TOO_LARGE, commands.offer(command, 0, MAX_LENGTH + 1));
        assertRefused(UkehiNode.TOO_LARGE, commands.submit(command, 0, MAX_LENGTH + 1));
        assertTrue(commands.offer(command, 0, MAX_LENGTH) > 0);
        assertTrue(commands.submit(command, 0, 0) != null);
        assertEquals(2, commands.poll(this::commitAll, 10));
    }

    @Test
    void shouldTakeTheLongestWhenTheQueueIsConfiguredShort()
    {
        final EmbeddedCommands some = new EmbeddedCommands(1, 64, 10_000, this::onEnd, newFutures, errors::add);
        assertTrue(some.offer(new UnsafeBuffer(new byte[10_000]), 0, 10_000) > 0);
    }

    @Test
    void shouldLeaveNothingBehindWhenTheCallerIsWrong() throws Exception
    {
        assertThrows(IllegalArgumentException.class, () -> commands.offer(command, 0, -1));
        assertThrows(IndexOutOfBoundsException.class, () -> commands.offer(command, 100, 50));
        assertThrows(IndexOutOfBoundsException.class, () -> commands.submit(command, 100, 50));
        assertThrows(NullPointerException.class, () -> commands.submit(null, 0, 50));
        final long id = commands.offer(command, 0, 1);
        assertEquals(1, commands.poll(this::commitAll, 10));
        assertEquals(List.of(id), List.copyOf(ends.keySet()));
        commands.close();
        assertEquals(1, ends.size());
    }

    private static void assertRefused(final long code, final CompletableFuture<CommandResult> future)
    {
        final ExecutionException ex = assertThrows(ExecutionException.class, future::get);
        assertEquals(code, assertInstanceOf(RefusedCommandException.class, ex.getCause()).code());
    }

    @Test
    void shouldPushBackWhenTheQueueIsFullAndTakeAgainWhenThereIsRoom()
    {
        int taken = 0;
        while (commands.offer(command, 0, MAX_LENGTH) > 0)
        {
            taken++;
        }
        assertTrue(taken > 10 && taken <= RING_LENGTH / MAX_LENGTH, "taken " + taken);
        assertEquals(UkehiNode.BACK_PRESSURED, commands.offer(command, 0, MAX_LENGTH));
        assertRefused(UkehiNode.BACK_PRESSURED, commands.submit(command, 0, MAX_LENGTH));
        assertEquals(0, commands.poll(EmbeddedCommandsTest::refuseAll, 10));
        assertEquals(UkehiNode.BACK_PRESSURED, commands.offer(command, 0, MAX_LENGTH));
        assertEquals(1, commands.poll(this::commitAll, 1));
        assertTrue(commands.offer(command, 0, MAX_LENGTH) > 0);
    }

    @Test
    void shouldEndABlockAtAGapInTheIdsALongCommandAndOneThatIsGivenUp()
    {
        final EmbeddedCommands some =
            new EmbeddedCommands(SESSION, 1 << 20, 4000, this::onEnd, newFutures, errors::add);
        final UnsafeBuffer bytes = new UnsafeBuffer(new byte[4001]);
        for (final int length : new int[]{3, 0, 2304, 2305, 1, 1, 4001, 1})
        {
            some.offer(bytes, 0, length);
        }
        some.submit(bytes, 0, 1);
        some.submit(bytes, 0, 1).cancel(false);
        LongStream.range(0, 1030).forEach(i -> some.offer(bytes, 0, 1));
        final List<String> blocks = new ArrayList<>();
        some.poll(run ->
        {
            blocks.add(run.sequence() + "+" + run.count());
            return run.count();
        }, 2000);
        assertEquals(List.of("1+3", "4+1", "5+2", "8+2", "11+1024", "1035+6"), blocks);
        some.free();
    }

    @Test
    void shouldPutZerosBetweenTheBodiesOfABlock()
    {
        command.setMemory(0, MAX_LENGTH, (byte)1);
        commands.offer(command, 0, 16);
        commands.poll(PayloadRun::count, 10);
        commands.offer(command, 0, 3);
        commands.offer(command, 0, 1);
        final byte[] bodies = new byte[9];
        commands.poll(run ->
        {
            run.buffer().getBytes(run.offset(0), bodies);
            return run.count();
        }, 10);
        assertArrayEquals(new byte[]{1, 1, 1, 0, 0, 0, 0, 0, 1}, bodies);
    }

    @Test
    void shouldKeepTheOrderWhenOneHasToWait()
    {
        final List<Long> offered = new ArrayList<>();
        final List<Long> seen = new ArrayList<>();
        for (int i = 0; i < 10; i++)
        {
            offered.add(commands.offer(command, 0, 10));
        }
        final Random random = new Random(1);
        while (seen.size() < 10)
        {
            commands.poll(run ->
            {
                final int count = random.nextInt(run.count() + 1);
                LongStream.range(run.sequence(), run.sequence() + count).forEach(seen::add);
                return count;
            }, 3);
        }
        assertEquals(offered, seen);
    }

    @Test
    void shouldEndWhatIsInTheQueueWhenItClosesWhereverItLies() throws Exception
    {
        // Also where the queue's end lies between: padding must not be taken for the end of what is in there.
        for (int before = 0; before < 60; before++)
        {
            ends.clear();
            final EmbeddedCommands some =
                new EmbeddedCommands(1, RING_LENGTH, MAX_LENGTH, this::onEnd, newFutures, errors::add);
            for (int i = 0; i < before; i++)
            {
                some.offer(command, 0, 77);
                while (0 == some.poll(PayloadRun::count, 1))
                {
                    // The queue's end is passed over by a poll of its own.
                    Thread.onSpinWait();
                }
            }
            final List<Long> left = new ArrayList<>();
            for (int i = 0; i < 5; i++)
            {
                left.add(some.offer(command, 0, 93));
            }
            final CompletableFuture<CommandResult> future = some.submit(command, 0, 93);
            some.close();
            assertEquals(left, List.copyOf(ends.keySet()), "after " + before);
            ends.values().forEach(end -> assertEquals(List.of(CommandOutcome.NOT_LEADER), end));
            assertEquals(CommandOutcome.NOT_LEADER, future.get().outcome());
            assertEquals(UkehiNode.CLOSED, some.offer(command, 0, 1));
            assertRefused(UkehiNode.CLOSED, some.submit(command, 0, 1));
        }
    }

    @Test
    void shouldTellTheEndWhenTheProposerThrowsAndLetItThrough() throws Exception
    {
        final RuntimeException thrown = new RuntimeException("disk");
        final long id = commands.offer(command, 0, 1);
        final CompletableFuture<CommandResult> future = commands.submit(command, 0, 1);
        assertSame(thrown, assertThrows(RuntimeException.class, () -> commands.poll(run ->
        {
            throw thrown;
        }, 10)));
        commands.close();
        assertEquals(Map.of(id, List.of(CommandOutcome.UNKNOWN)), ends);
        assertEquals(CommandOutcome.UNKNOWN, future.get().outcome());
    }

    @Test
    void shouldReportAListenerThatThrowsAndGoOn()
    {
        final EmbeddedCommands some = new EmbeddedCommands(
            1, RING_LENGTH, MAX_LENGTH, (correlationId, outcome, index, token, reply, offset, length) ->
            {
                throw new AssertionError("command " + correlationId);
            }, newFutures, errors::add);
        some.offer(command, 0, 1);
        some.offer(command, 0, 1);
        assertEquals(2, some.poll(run ->
        {
            some.onEnded(run.sequence(), CommandOutcome.COMMITTED, 1, 1, command, 0, 0);
            return 1;
        }, 10));
        some.offer(command, 0, 1);
        some.close();
        assertEquals(List.of("command 1", "command 2", "command 3"),
            errors.stream().map(Throwable::getMessage).toList());
    }

    @Test
    void shouldEndEachCommandOnceWhenThreadsOfferWhileItCloses() throws Exception
    {
        for (int round = 0; round < 10; round++)
        {
            ends.clear();
            final EmbeddedCommands some =
                new EmbeddedCommands(1, RING_LENGTH, MAX_LENGTH, this::onEnd, newFutures, errors::add);
            final Map<Long, Boolean> offered = new ConcurrentHashMap<>();
            final List<CompletableFuture<CommandResult>> futures = Collections.synchronizedList(new ArrayList<>());
            final List<Thread> threads = new ArrayList<>();
            for (int i = 0; i < 3; i++)
            {
                final boolean isSubmitting = i == 2;
                final Thread thread = new Thread(() -> offerUntilClosed(some, offered, isSubmitting ? futures : null));
                threads.add(thread);
                thread.start();
            }
            for (int i = 0; i < 20_000 || offered.size() < 100 || futures.size() < 20; i++)
            {
                some.poll(run ->
                {
                    some.onEnded(run.sequence(), CommandOutcome.COMMITTED, 1, 1, command, 0, 0);
                    return 1;
                }, 5);
            }
            some.close();
            for (final Thread thread : threads)
            {
                thread.join();
            }
            assertEquals(offered.keySet(), ends.keySet());
            ends.forEach((id, end) -> assertEquals(1, end.size(), "ends of " + id));
            assertFalse(futures.isEmpty());
            futures.forEach(future -> assertTrue(future.isDone()));
        }
        assertEquals(List.of(), errors);
    }

    private static void offerUntilClosed(
        final EmbeddedCommands to,
        final Map<Long, Boolean> offered,
        final List<CompletableFuture<CommandResult>> futures)
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[MAX_LENGTH]);
        final Random random = new Random(1);
        while (true)
        {
            final int length = random.nextInt(MAX_LENGTH + 1);
            Thread.yield();
            if (null != futures)
            {
                final CompletableFuture<CommandResult> future = to.submit(buffer, 0, length);
                if (!future.isCompletedExceptionally())
                {
                    futures.add(future);
                }
                else if (isClosed(future))
                {
                    return;
                }
            }
            else
            {
                final long id = to.offer(buffer, 0, length);
                if (id > 0)
                {
                    offered.put(id, true);
                }
                else if (UkehiNode.CLOSED == id)
                {
                    return;
                }
            }
        }
    }

    private static boolean isClosed(final CompletableFuture<CommandResult> future)
    {
        return future.exceptionNow() instanceof RefusedCommandException refused && UkehiNode.CLOSED == refused.code();
    }

    @Test
    void shouldEndAFutureAsUnknownAndOnlyOnceWhenLeadershipHasLongBeenOver()
    {
        commands.doTimeouts(true, 0);
        final CompletableFuture<CommandResult> orphan = commands.submit(command, 0, 1);
        commands.doTimeouts(true, 2 * EmbeddedCommands.OUTCOME_TIMEOUT_NS);
        commands.doTimeouts(false, 2 * EmbeddedCommands.OUTCOME_TIMEOUT_NS);
        commands.doTimeouts(false, 3 * EmbeddedCommands.OUTCOME_TIMEOUT_NS - 1);
        assertFalse(orphan.isDone());
        final CompletableFuture<CommandResult> later = commands.submit(command, 0, 1);
        commands.doTimeouts(false, 3 * EmbeddedCommands.OUTCOME_TIMEOUT_NS);
        assertEquals(CommandOutcome.UNKNOWN, orphan.getNow(null).outcome());

        commands.poll(this::commitAll, 10);
        assertTrue(later.getNow(null).isCommitted());
        assertEquals(Map.of(), ends);
    }
}
