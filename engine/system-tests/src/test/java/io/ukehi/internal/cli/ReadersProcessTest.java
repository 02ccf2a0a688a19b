package io.ukehi.internal.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.ukehi.client.ClientContext;
import io.ukehi.client.Outcome;
import io.ukehi.client.UkehiClient;
import io.ukehi.kv.KvClient;
import io.ukehi.kv.KvCommand;
import io.ukehi.kv.KvEntry;
import io.ukehi.kv.KvTransaction;
import io.ukehi.kv.KvWatch;
import io.ukehi.kv.KvWatchListener;
import io.ukehi.push.Position;
import io.ukehi.push.PushListener;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.tap.LogListener;
import io.ukehi.tap.LogSubscriber;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.LangUtil;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Transactions write 1, 2, 3, and so on ({@code ukehi.changes}), while leaders are killed ({@code ukehi.kills}). A
 * watch, a subscription to a topic and a subscriber of the log must each get every value once and in order. Each starts
 * again from the text of its position ({@code ukehi.restarts}), throws now and then, and is cut off.
 */
@Tag("long")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class ReadersProcessTest
{
    private static final long CHANGES = Long.getLong("ukehi.changes", 20_000);
    private static final int KILLS = Integer.getInteger("ukehi.kills", 2);
    private static final int RESTARTS = Integer.getInteger("ukehi.restarts", 6);
    private static final int IN_TRANSACTION = 4;
    /** Changes that the writer may be ahead of a reader. The members keep more. */
    private static final long LEAD = Math.min(20_000, CHANGES / 10);
    /** The store's topic, and where its messages have the value of a key of one byte. */
    private static final long TOPIC = 0x756B_6568_692D_6B76L;
    private static final int VALUE_OFFSET = 9;

    private enum Kind
    {
        WATCH, TOPIC, LOG
    }

    @TempDir
    private Path directory;
    private MemberProcesses members;

    private final class Reader implements KvWatchListener, PushListener, LogListener
    {
        private final Kind kind;
        private final SplittableRandom random;
        private final Throwable planned = new Throwable("planned");
        private volatile long received;
        private String stored;
        private Supplier<Position> position;
        private long lastOfRun;
        private int thrown;
        private int caught;
        private int cuts;

        Reader(final Kind kind, final Position from)
        {
            this.kind = kind;
            random = new SplittableRandom(kind.ordinal());
            stored = from.toString();
        }

        String run() throws InterruptedException
        {
            for (int runId = 1; runId <= RESTARTS + 1; runId++)
            {
                lastOfRun = CHANGES * runId / (RESTARTS + 1);
                // The driver runs only in polls, so without them no datagram leaves the reader or reaches it.
                final ClientContext context = members.clientContext().useDriverInvoker(true);
                if (Kind.LOG == kind)
                {
                    try (LogSubscriber subscriber = LogSubscriber.from(context, Position.parse(stored)))
                    {
                        position = subscriber::position;
                        live(runId, () -> subscriber.poll(this, Duration.ofMillis(1)));
                    }
                    continue;
                }
                try (UkehiClient client = UkehiClient.connect(context))
                {
                    position = Kind.TOPIC == kind ? client.subscribe(TOPIC, Position.parse(stored), this)::position :
                        new KvClient(client).watchPrefix("", Position.parse(stored), this)::position;
                    live(runId, () -> client.idleStrategy().idle(client.poll(null)));
                }
            }
            assertEquals(CHANGES, received);
            assertTrue(caught > 0, "exceptions come out of the poll");
            return String.format("%s: %,d changes, %d restarts, %d exceptions, cut off %d times",
                kind, received, RESTARTS, thrown, cuts);
        }

        private void live(final int runId, final Runnable poll) throws InterruptedException
        {
            long cutAt = 0 == runId % 5 ? received + 1 : Long.MAX_VALUE;
            while (received < lastOfRun && !Thread.currentThread().isInterrupted())
            {
                try
                {
                    poll.run();
                }
                catch (final Throwable ex)
                {
                    if (planned != ex || ex.getSuppressed().length > 0)
                    {
                        throw ex;
                    }
                    caught++;
                }
                if (received >= cutAt)
                {
                    cutAt = Long.MAX_VALUE;
                    // Sometimes for longer than a session lasts.
                    Thread.sleep(0 == ++cuts % 10 ? 12_000 : 1_200);
                }
            }
        }

        private void take(final String value)
        {
            assertEquals(received + 1, Long.parseLong(value), kind::name);
            received++;
            stored = position.get().toString();
        }

        private void throwNowAndThen()
        {
            if (0 == random.nextInt(1_000))
            {
                thrown++;
                LangUtil.rethrowUnchecked(planned);
            }
        }

        /** A run may end in the middle of a transaction. A change comes again if the listener throws. */
        private void onChange(final String value)
        {
            if (received < lastOfRun)
            {
                throwNowAndThen();
                take(value);
            }
        }

        @Override
        public void onPut(final KvEntry entry)
        {
            onChange(entry.valueText());
        }

        @Override
        public void onDelete(final byte[] key, final long revision)
        {
            fail("nobody deletes");
        }

        @Override
        public void onMessage(
            final long number, final long index, final DirectBuffer buffer, final int offset, final int length)
        {
            onChange(buffer.getStringWithoutLengthAscii(offset + VALUE_OFFSET, length - VALUE_OFFSET));
        }

        @Override
        public void onCommand(final CommandHeader header, final DirectBuffer buffer, final int offset, final int length)
        {
            if (received < lastOfRun)
            {
                throwNowAndThen();
                KvCommand.read(buffer, offset, length).parts().forEach(part -> take(new String(part.value(), UTF_8)));
            }
        }
    }

    @Test
    void shouldDeliverEachChangeOnceAndInOrder() throws Exception
    {
        final ExecutorService threads = Executors.newCachedThreadPool();
        try (MemberProcesses all = new MemberProcesses(directory, 1, "ukehi.snapshot.tail.entries=" + 2 * LEAD);
            UkehiClient client = all.connect())
        {
            members = all;
            final KvWatch first = new KvClient(client).watchPrefix("", 0, null);
            first.close();
            final List<Reader> readers = List.of(
                new Reader(Kind.WATCH, first.position()), new Reader(Kind.TOPIC, new Position(0, 0, 2)),
                new Reader(Kind.LOG, Position.ofIndex(1)));
            final List<Future<String>> ends = readers.stream().map(reader -> threads.submit(reader::run)).toList();
            assertEquals(KILLS, write(client, readers, ends));
            for (final Future<String> end : ends)
            {
                System.out.println(end.get() + ", " + KILLS + " leaders killed");
            }
        }
        finally
        {
            threads.shutdownNow();
        }
    }

    /** Returns the number of leaders killed. */
    private int write(final UkehiClient client, final List<Reader> readers, final List<Future<String>> ends)
        throws Exception
    {
        final ExpandableArrayBuffer command = new ExpandableArrayBuffer();
        long written = 0;
        long killedTerm = 0;
        int kills = 0;
        while (!ends.stream().allMatch(Future::isDone))
        {
            for (final Future<String> end : ends.stream().filter(Future::isDone).toList())
            {
                end.get();
            }
            final long killAt = kills < KILLS ? CHANGES * (kills + 1) / (KILLS + 1) : CHANGES;
            final long slowest = readers.stream().mapToLong(reader -> reader.received).min().orElseThrow();
            while (written < Math.min(killAt, slowest + LEAD) && client.outstandingCount() < 64 &&
                client.offer(command, 0, transaction(written).encode(command, 0)) > 0)
            {
                written += IN_TRANSACTION;
            }
            client.idleStrategy().idle(client.poll(
                (id, outcome, code, index, token, buffer, offset, length) -> assertEquals(Outcome.COMMITTED, outcome)));
            final int leader = client.leaderId();
            if (kills < KILLS && written >= killAt && leader > 0 && client.term() > killedTerm)
            {
                killedTerm = client.term();
                members.kill(leader);
                members.start(leader, "TRUNCATE_TO_LAST_GOOD");
                kills++;
            }
        }
        return kills;
    }

    private static KvTransaction transaction(final long written)
    {
        final KvTransaction transaction = new KvTransaction();
        for (int i = 1; i <= IN_TRANSACTION && written + i <= CHANGES; i++)
        {
            transaction.put(Integer.toString(i), Long.toString(written + i));
        }
        return transaction;
    }
}
