package io.ukehi.typed;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ukehi.internal.observe.Lookahead;
import io.ukehi.internal.statemachine.ForwardingServices;
import io.ukehi.records.Codec;
import io.ukehi.records.Tag;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.StateMachine;
import io.ukehi.table.BufferTable;
import io.ukehi.table.RefusedException;
import io.ukehi.table.TableMachine;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The test is the engine: it shows samples to a machine's lookahead, and counts the rows that it then fetches. */
class LookaheadTest extends ForwardingServices implements Reply
{
    private static final int ROWS = 100;
    private static final Codec<Command> CODEC = Codec.of(Command.class);

    private static int constructorCalls;

    sealed interface Command {}

    @Tag(1) record Touch(long amount, String name) implements Command {}

    /** The machine puts the components of its key together in another order. */
    @Tag(2) record Order(List<Long> items, String note, int shop) implements Command {}

    @Tag(3) record Move(Item from, Item to) implements Command {}

    @Tag(4) record Compute(long number, boolean isKey) implements Command {}

    record Item(int shop, long number)
    {
        Item
        {
            constructorCalls++;
        }
    }

    record Header(long index, long term, long fencingToken, long clusterTimeNs, long sessionId, long correlationId)
        implements CommandHeader {}

    static final class Shop extends TypedMachine<Command, Long, Long>
    {
        final Table<String, Long> names = table(1, String.class, Long.class);
        final Table<Item, Long> items = table(2, Item.class, Long.class);
        final Table<Long, Long> numbers = table(3, Long.class, Long.class);

        @Override
        protected Long apply(final Command command, final Context context)
        {
            switch (command)
            {
                case Touch touch -> names.put(touch.name, touch.amount);
                case Order order -> order.items.forEach(number -> items.put(new Item(order.shop, number), 1L));
                case Move move -> List.of(move.from, move.to).forEach(item -> items.put(item, 1L));
                case Compute compute -> numbers.put(compute.isKey ? compute.number : compute.number + 1, 1L);
            }
            return 0L;
        }
    }

    /** Its key is a little-endian int and long of the command, both turned round, and a byte. */
    static final class Flyweights extends TableMachine
    {
        final BufferTable table = table(1);

        @Override
        protected void apply(
            final CommandHeader header, final DirectBuffer buffer, final int offset, final int length,
            final Reply reply)
        {
            final UnsafeBuffer key = new UnsafeBuffer(ByteBuffer.allocate(13)
                .putInt(buffer.getInt(offset + 9, LITTLE_ENDIAN)).putLong(buffer.getLong(offset + 1, LITTLE_ENDIAN))
                .put(buffer.getByte(offset)).array());
            table.put(key, 0, key.capacity(), key, 0, 0);
        }

        @Override
        protected void onRefused(
            final RefusedException refusal, final CommandHeader header, final DirectBuffer buffer, final int offset,
            final int length, final Reply reply)
        {
            throw refusal;
        }
    }

    private final UnsafeBuffer reply = new UnsafeBuffer(new byte[256]);
    private StateMachine machine;
    private Lookahead lookahead;

    LookaheadTest()
    {
        super(null);
    }

    @AfterEach
    void stop()
    {
        machine.onStop();
    }

    private void start(final StateMachine started)
    {
        machine = started;
        machine.onStart(this);
    }

    /** Applies a command for each row, as a sample. */
    private void teach(final IntFunction<byte[]> commands)
    {
        for (int row = 1; row <= ROWS; row++)
        {
            final UnsafeBuffer command = new UnsafeBuffer(commands.apply(row));
            lookahead.beginSample(command, 0, command.capacity());
            machine.onCommand(new Header(1, 1, 1, 1, 1, 1), command, 0, command.capacity(), this);
            lookahead.endSample();
        }
    }

    /** The rows that are fetched for ten of the commands. */
    private int fetched(final IntFunction<byte[]> commands)
    {
        final List<byte[]> upcoming = IntStream.rangeClosed(11, 20).mapToObj(commands).toList();
        final long digest = machine.stateDigest();
        final int callsBefore = constructorCalls;
        upcoming.forEach(command -> lookahead.onUpcoming(new UnsafeBuffer(command), 0, command.length));
        final int count = lookahead.fetch();
        assertEquals(callsBefore, constructorCalls, "no code of the user runs");
        assertEquals(digest, machine.stateDigest());
        return count;
    }

    private static IntFunction<byte[]> encoded(final IntFunction<Command> commands)
    {
        return row -> CODEC.encode(commands.apply(row));
    }

    @Test
    void shouldLearnKeysOfTextsRecordsAndCollections()
    {
        start(new Shop());
        final IntFunction<byte[]> touches = encoded(row -> new Touch(row, "n\u00e4me-" + row));
        final IntFunction<byte[]> orders =
            encoded(row -> new Order(List.of(1000L + row, 2000L + row, -3000L - row), "note", 1 + row % 7));
        final IntFunction<byte[]> moves = encoded(row -> new Move(new Item(8, row), new Item(8 + row % 2, ~row)));
        assertEquals(0, fetched(touches));

        List.of(touches, orders, moves).forEach(this::teach);
        assertEquals(List.of(10, 30, 20), List.of(fetched(touches), fetched(orders), fetched(moves)));
    }

    @Test
    void shouldGiveUpAPlanThatNoLongerFits()
    {
        start(new Shop());
        final IntFunction<byte[]> computed = encoded(row -> new Compute(row, false));
        teach(encoded(row -> new Compute(row, true)));
        assertEquals(10, fetched(computed));

        teach(computed);
        assertEquals(0, fetched(computed));
    }

    @Test
    void shouldLearnTheKeysOfFlyweights()
    {
        start(new Flyweights());
        final IntFunction<byte[]> commands = row -> ByteBuffer.allocate(21).order(LITTLE_ENDIAN)
            .put((byte)(200 + row % 3)).putLong(0x0102_0304_0500L + row).putInt(0x0A0B_0C00 + row).putLong(5).array();
        teach(commands);

        assertEquals(10, fetched(commands));
    }

    @Test
    void shouldBearAnyBytes()
    {
        start(new Shop());
        final IntFunction<byte[]> orders = encoded(row -> new Order(List.of(1000L + row), "x".repeat(10 * row), 7));
        teach(orders);
        final SplittableRandom random = new SplittableRandom(1);
        for (int round = 0; round < 50; round++)
        {
            final IntFunction<byte[]> damaged = row ->
            {
                final byte[] bytes = orders.apply(1 + random.nextInt(200));
                bytes[random.nextInt(8)] = (byte)random.nextInt();
                return bytes;
            };
            teach(damaged);
            fetched(damaged);
        }

        teach(orders);
        assertEquals(10, fetched(orders));
    }

    @Override
    public void lookAheadWith(final Lookahead ofMachine)
    {
        lookahead = ofMachine;
    }

    @Override
    public MutableDirectBuffer buffer(final int capacity)
    {
        return reply;
    }

    @Override
    public void length(final int length)
    {
    }

    @Override
    public int length()
    {
        return 0;
    }
}
