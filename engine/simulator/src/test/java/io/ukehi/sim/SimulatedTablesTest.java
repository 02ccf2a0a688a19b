package io.ukehi.sim;

import io.ukehi.internal.checksum.XxHash64;
import io.ukehi.sim.environment.Rule;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.SessionEnd;
import io.ukehi.statemachine.StateMachine;
import io.ukehi.table.BufferTable;
import io.ukehi.table.RefusedException;
import io.ukehi.table.TableCursor;
import io.ukehi.table.TableMachine;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Runs tables on the engine's own timers, messages and sessions. A {@link TableMachine} throws if the engine gives a
 * call another result than the machine has given, and the simulator compares replies, digests and snapshots.
 */
@Tag("compute")
class SimulatedTablesTest
{
    private static final long SEED = Long.getLong("ukehi.sim.seed", 1);
    private static final int CAPACITY = 4000;
    private static final RefusedException NO = new RefusedException("no");

    private final Set<String> seen = ConcurrentHashMap.newKeySet();

    /** Each command and event does what the random numbers of its bytes or its time say. */
    private final class RandomMachine extends TableMachine
    {
        private final BufferTable rows = table(1);
        private final BufferTable sessions = table(2);
        private final TableCursor cursor = new TableCursor();
        private final UnsafeBuffer bytes = new UnsafeBuffer(new byte[256]);
        /** The {@link #content()} before the present callback. */
        private long contentBefore;

        RandomMachine()
        {
            super(CAPACITY);
        }

        /** Returns a hash of all results. */
        private long act(final long seed, final long timeNs)
        {
            final SplittableRandom random = new SplittableRandom(seed);
            contentBefore = content();
            long results = 0;
            for (int i = random.nextInt(8); i > 0; i--)
            {
                bytes.setMemory(0, bytes.capacity(), (byte)random.nextInt(40));
                final long session = (random.nextBoolean() ? sessions.first(cursor) : sessions.last(cursor)) ?
                    cursor.key().getLong(0) : 0;
                results = 31 * results + switch (random.nextInt(10))
                {
                    case 0 -> note("remove", rows.remove(bytes, 0, 1));
                    case 1, 2 -> note("schedule",
                        services().schedule(random.nextInt(20), timeNs + random.nextInt(1_000_000_000)));
                    case 3 -> note("cancel", services().cancel(random.nextInt(20)));
                    case 4 -> services().publish(random.nextInt(3), bytes, 0, 8);
                    case 5 -> note("push", services().push(session, bytes, 0, 8) > 0);
                    case 6 -> note("close", 0 == random.nextInt(30) && services().close(session));
                    // Values of one length are overwritten in place.
                    case 7 -> note("put", rows.put(bytes, 0, 1, randomWord(random), Long.BYTES, Long.BYTES));
                    default -> note("put", rows.put(bytes, 0, 1, bytes, 0, random.nextInt(256)));
                };
            }
            if (0 == random.nextInt(5))
            {
                throw NO;
            }
            return results;
        }

        private DirectBuffer randomWord(final SplittableRandom random)
        {
            bytes.putLong(Long.BYTES, random.nextLong());
            return bytes;
        }

        /** A hash of the rows as a cursor finds them, because an undo resets the digest without looking at them. */
        private long content()
        {
            long hash = 0;
            for (boolean hasRow = rows.first(cursor); hasRow; hasRow = cursor.next())
            {
                hash = XxHash64.hash(cursor.value(), 0, cursor.value().capacity(), hash + cursor.key().getByte(0));
            }
            return hash;
        }

        /** All members would make the same mistake in an undo, so comparing them does not show it. */
        private void checkUndone()
        {
            Rule.check(contentBefore == content(), "a refusal leaves the rows as they were", 0, stateSize());
        }

        private long note(final String call, final boolean result)
        {
            seen.add(call + " " + result);
            return result ? 1 : 0;
        }

        @Override
        protected void apply(
            final CommandHeader header, final DirectBuffer buffer, final int offset, final int length,
            final Reply reply)
        {
            reply.buffer(Long.BYTES).putLong(0, act(buffer.getLong(offset), header.clusterTimeNs()));
            reply.length(Long.BYTES);
        }

        @Override
        protected void onRefused(
            final RefusedException refusal, final CommandHeader header, final DirectBuffer buffer, final int offset,
            final int length, final Reply reply)
        {
            checkUndone();
            seen.add(refusal.reason().name());
            reply.put(new byte[]{(byte)refusal.reason().ordinal()});
        }

        @Override
        protected void applyTimer(final CommandHeader header, final long timerId)
        {
            act(header.index() + timerId, header.clusterTimeNs());
        }

        @Override
        protected void applySessionOpened(final long sessionId, final long clusterTimeNs)
        {
            bytes.putLong(0, sessionId);
            sessions.put(bytes, 0, Long.BYTES, bytes, 0, 0);
            act(sessionId, clusterTimeNs);
        }

        /** A refusal leaves the row, so that later commands send to a session that has ended. */
        @Override
        protected void applySessionClosed(final long sessionId, final long clusterTimeNs, final SessionEnd reason)
        {
            bytes.putLong(0, sessionId);
            sessions.remove(bytes, 0, Long.BYTES);
            act(-sessionId, clusterTimeNs);
        }

        @Override
        protected void onEventRefused(
            final RefusedException refusal, final Event event, final long id, final long clusterTimeNs)
        {
            checkUndone();
            seen.add(event.name());
            act(clusterTimeNs + id, clusterTimeNs);
        }
    }

    private SimApplication application()
    {
        return new SimApplication()
        {
            @Override
            public StateMachine newStateMachine()
            {
                return new RandomMachine();
            }

            @Override
            public int encodeCommand(final RandomGenerator random, final MutableDirectBuffer buffer, final int offset)
            {
                buffer.putLong(offset, random.nextLong());
                return Long.BYTES;
            }
        };
    }

    /** Runs one seed for {@code MutantHunt}. */
    static void simulate(final long seed)
    {
        new World(seed, null, new SimulatedTablesTest().application()).run(10_000);
    }

    @Tag("long")
    @Test
    void shouldBreakNoRuleWhenCommandsAndEventsAreRefused()
    {
        System.out.println("ukehi.sim.seed=" + SEED);
        Simulate.check(application(), SEED, 20, 10_000);
        final List<String> expected = List.of(
            "STATE_LIMIT", "BY_STATE_MACHINE", "TIMER", "SESSION_OPENED", "SESSION_CLOSED", "schedule true",
            "cancel true", "cancel false", "push true", "push false", "close true");
        assertTrue(seen.containsAll(expected), seen::toString);
    }
}
