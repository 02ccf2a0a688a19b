package io.ukehi.internal.replica;

import io.aeron.Image;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.logbuffer.Header;
import io.ukehi.Await;
import io.ukehi.bridge.ServiceBridge;
import io.ukehi.client.UkehiClient;
import io.ukehi.kv.KvClient;
import io.ukehi.kv.KvStateMachine;
import io.ukehi.node.NodeCounters;
import io.ukehi.node.UkehiNode;
import io.ukehi.once.RequestKey;
import io.ukehi.records.Since;
import io.ukehi.records.Tag;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.StateMachine;
import io.ukehi.table.BufferTable;
import io.ukehi.table.RefusedException;
import io.ukehi.table.TableCursor;
import io.ukehi.table.TableMachine;
import io.ukehi.typed.Context;
import io.ukehi.typed.MessageType;
import io.ukehi.typed.Refused;
import io.ukehi.typed.Table;
import io.ukehi.typed.TypedClient;
import io.ukehi.typed.TypedMachine;
import io.ukehi.typed.TypedSettlement;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * The tables, records, keys and decisions of 0.4.0 open whole. Each directory is started twice, so that the second
 * replay is compared with the checks of the first run.
 */
@Timeout(60)
@org.junit.jupiter.api.Tag("long")
class ReleasedTablesTest extends ReleasedData
{
    private static final int STEPS = 80;

    @BeforeEach
    void unpack() throws IOException
    {
        copy("64fb968a", "typed");
    }

    private void startTwice(final String name, final Supplier<StateMachine> machine, final Consumer<UkehiNode> check)
    {
        for (int run = 0; run < 2; run++)
        {
            try (UkehiNode node = UkehiNode.launch(moved(name, machine.get())))
            {
                Await.await(() -> null != node.failure() ||
                    node.health().isReady() && node.counter(NodeCounters.Kind.CHECKED_INDEX) > 0);
                assertEquals(null, node.failure());
                check.accept(node);
            }
        }
    }

    @Test
    void shouldKeepRowsTimersKeysAndSendersOfATypedMachine() throws IOException
    {
        assertEquals(List.of(), new Bank().schema().conflictsWith(Files.readString(directory.resolve("schema"))));
        startTwice("bank", Bank::new, node ->
        {
            final TypedClient<Command, String, Long> bank = new TypedClient<>(node.client(), new Bank().codecs());
            for (final int i : new int[]{1, STEPS})
            {
                assertTrue(bank.submit(RequestKey.of("pay-" + i), new Pay(new Id("b" + i % 3, i - 40), i, "note-" + i))
                    .join().isRepeated());
            }
            assertInstanceOf(TypedSettlement.Declined.class, bank.settle(RequestKey.of("refused-40")).join());
            assertEquals(3240, bank.query("total").join().value());
            assertEquals(STEPS / 2, bank.query("fired").join().value());
            assertEquals(STEPS / 2, node.counter(NodeCounters.Kind.TIMER_COUNT));
            assertEquals(3, node.counter(NodeCounters.Kind.SENDER_COUNT));
        });
    }

    @Test
    void shouldKeepTheRowsOfATable()
    {
        final long valueBytes = "zero".length() + 40_000 + LongStream.rangeClosed(41, STEPS).sum();
        startTwice("rows", Rows::new, node -> assertEquals(
            "42 rows, " + valueBytes, new String(node.query(new byte[0]).join().reply(), US_ASCII)));
    }

    @Test
    void shouldKeepTheTransactionsOfTheStore()
    {
        startTwice("store", KvStateMachine::new, node ->
        {
            try (UkehiClient client = UkehiClient.connect(clientOf(node)))
            {
                for (int i = 1; i <= STEPS; i++)
                {
                    assertEquals("v" + i, new KvClient(client).get("o/" + i));
                }
            }
        });
    }

    @Test
    void shouldReplayTheDecisionsOfABridgedService()
    {
        final AtomicLongArray counts = new AtomicLongArray(3);
        startTwice("relay", () -> new ServiceBridge(1, () -> new Relay(counts)),
            node -> assertEquals("[80, 80, 80]", counts.toString()));
    }

    sealed interface Command
    {
    }

    @Tag(1)
    record Pay(Id id, long amount, @Since(1) String note) implements Command
    {
    }

    @Tag(2)
    record Remind(long timer, Duration after) implements Command
    {
    }

    @Tag(3)
    @Since(1)
    record Cancel(long timer) implements Command
    {
    }

    record Id(String branch, int number)
    {
    }

    record Account(long balance, Kind kind, @Since(1) String note)
    {
    }

    enum Kind
    {
        @Tag(1)
        EVEN,
        @Tag(300)
        ODD
    }

    private static final class Bank extends TypedMachine<Command, String, Long>
    {
        private final Table<Id, Account> accounts = table(1, Id.class, Account.class);
        private final Table<String, Long> sums = table(2, String.class, Long.class).since(1);
        private final MessageType<Account> changes = messages(1, Account.class);

        @Override
        protected Long apply(final Command command, final Context context)
        {
            return switch (command)
            {
                case Pay pay -> pay(pay, context);
                case Cancel cancel -> context.cancel(cancel.timer) ? 1L : 0L;
                case Remind remind ->
                {
                    context.schedule(remind.timer, remind.after);
                    yield 0L;
                }
            };
        }

        private long pay(final Pay pay, final Context context)
        {
            final long balance = accounts.get(pay.id).map(Account::balance).orElse(0L) + pay.amount;
            final Account account = new Account(balance, 0 == balance % 2 ? Kind.EVEN : Kind.ODD, pay.note);
            accounts.put(pay.id, account);
            context.publish(11, changes, account);
            sums.put("total", query("total") + pay.amount);
            Refused.unless(pay.amount > 0, "not positive");
            return query("total");
        }

        @Override
        protected void applyTimer(final long timerId, final Context context)
        {
            sums.put("fired", query("fired") + 1);
        }

        @Override
        protected Long query(final String name)
        {
            return sums.get(name).orElse(0L);
        }
    }

    private static final class Rows extends TableMachine
    {
        private final BufferTable rows = table(7);

        @Override
        protected void apply(
            final CommandHeader header, final DirectBuffer in, final int offset, final int length, final Reply reply)
        {
            if (Long.BYTES == length)
            {
                rows.remove(in, offset, Long.BYTES);
            }
            else if (!rows.put(in, offset, Long.BYTES, in, offset + Long.BYTES, length - Long.BYTES))
            {
                throw new RefusedException("the row exists");
            }
        }

        @Override
        protected void onRefused(
            final RefusedException refusal, final CommandHeader header, final DirectBuffer in, final int offset,
            final int length, final Reply reply)
        {
            reply.put(new byte[]{1});
        }

        @Override
        protected boolean query(
            final long index, final DirectBuffer in, final int offset, final int length, final Reply reply)
        {
            long valueBytes = 0;
            final TableCursor cursor = rows.ascending(new TableCursor());
            while (cursor.next())
            {
                valueBytes += cursor.value().capacity();
            }
            reply.put((rows.size() + " rows, " + valueBytes).getBytes(US_ASCII));
            return true;
        }
    }

    /** Counts clients' messages, the timers that they set, and the messages that the timers send to the service. */
    private static final class Relay extends QuietService
    {
        private final AtomicLongArray counts;
        private Cluster cluster;

        Relay(final AtomicLongArray counts)
        {
            this.counts = counts;
        }

        @Override
        public void onStart(final Cluster newCluster, final Image snapshot)
        {
            cluster = newCluster;
            while (null != snapshot && !snapshot.isEndOfStream())
            {
                cluster.idleStrategy().idle(snapshot.poll((in, offset, length, header) ->
                    IntStream.range(0, 3).forEach(i -> counts.set(i, in.getLong(offset + i * Long.BYTES))), 1));
            }
        }

        @Override
        public void onSessionMessage(
            final ClientSession session, final long timestamp, final DirectBuffer buffer, final int offset,
            final int length, final Header header)
        {
            final long count = counts.incrementAndGet(null == session ? 2 : 0);
            if (null != session)
            {
                cluster.scheduleTimer(count, timestamp);
            }
        }

        @Override
        public void onTimerEvent(final long correlationId, final long timestamp)
        {
            final UnsafeBuffer message = new UnsafeBuffer(new byte[Long.BYTES]);
            message.putLong(0, counts.incrementAndGet(1));
            cluster.offer(message, 0, Long.BYTES);
        }
    }
}
