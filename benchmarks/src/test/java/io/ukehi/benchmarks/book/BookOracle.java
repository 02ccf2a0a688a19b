package io.ukehi.benchmarks.book;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** A plain order book that searches one list. It shares no code and no constants with the {@link MatchingEngine}. */
final class BookOracle
{
    enum Status
    {
        REFUSED, RESTS, DONE, CANCELLED, TOO_LATE
    }

    record Ack(long stamp, long id, int leaves, int fills, Status status)
    {
        static Ack of(final byte[] bytes)
        {
            final ByteBuffer in = wrap(bytes);
            return new Ack(in.getLong(), in.getLong(), in.getInt(), in.getInt(), Status.values()[in.get()]);
        }
    }

    record Execution(long maker, long taker, long account, long price, int quantity, int instrument)
    {
        static Execution of(final byte[] bytes)
        {
            final ByteBuffer in = wrap(bytes);
            return new Execution(in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getInt(), in.getInt());
        }
    }

    private static final class Order
    {
        long id;
        long account;
        long price;
        long deadlineNs;
        int leaves;
        int instrument;
        int side;
        int session;
    }

    final List<Execution> market = new ArrayList<>();
    /** The executions of the present session. */
    final List<Execution> pushed = new ArrayList<>();
    /** The oldest comes first. */
    private final List<Order> resting = new ArrayList<>();
    private long nowNs;
    private int session;

    static ByteBuffer wrap(final byte[] bytes)
    {
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    Ack apply(final byte[] command)
    {
        final ByteBuffer in = wrap(command);
        final long stamp = in.getLong();
        final Order order = new Order();
        order.id = in.getLong();
        order.account = in.getLong();
        final Optional<Order> known = resting.stream().filter(other -> other.id == order.id).findAny();
        if (40 == command.length)
        {
            final boolean isOwn = known.isPresent() && known.get().account == order.account;
            return isOwn && resting.remove(known.get()) ?
                new Ack(stamp, order.id, known.get().leaves, 0, Status.CANCELLED) :
                new Ack(stamp, order.id, 0, 0, Status.TOO_LATE);
        }
        order.price = in.getLong();
        order.deadlineNs = nowNs + in.getLong();
        order.leaves = in.getInt();
        order.instrument = in.getInt();
        order.side = in.get();
        order.session = session;
        if (known.isPresent() || order.id < 1 || order.price < 1 || order.price > 1023 || order.leaves < 1 ||
            0 != order.instrument >>> 4 || 0 != order.side >>> 1)
        {
            return new Ack(stamp, order.id, 0, 0, Status.REFUSED);
        }
        final int fills = match(order);
        final boolean rests = order.leaves > 0 && 0 != in.get() && resting.add(order);
        return new Ack(stamp, order.id, order.leaves, fills, rests ? Status.RESTS : Status.DONE);
    }

    /** The sort is stable, so the older of two orders with one price comes first. */
    private int match(final Order taker)
    {
        final int sign = 0 == taker.side ? 1 : -1;
        final int countBefore = market.size();
        resting.stream()
            .filter(maker -> maker.instrument == taker.instrument && maker.side != taker.side)
            .filter(maker -> sign * maker.price <= sign * taker.price)
            .sorted(Comparator.comparingLong(maker -> sign * maker.price)).toList().stream()
            .takeWhile(_ -> taker.leaves > 0)
            .forEach(maker -> taker.leaves -= execute(maker, taker.id, Math.min(maker.leaves, taker.leaves)));
        return market.size() - countBefore;
    }

    private int execute(final Order maker, final long takerId, final int quantity)
    {
        market.add(new Execution(maker.id, takerId, maker.account, maker.price, quantity, maker.instrument));
        if (0 != takerId || session == maker.session)
        {
            pushed.add(market.getLast());
        }
        maker.leaves -= quantity;
        resting.removeIf(order -> 0 == order.leaves);
        return quantity;
    }

    void advance(final long timeNs)
    {
        nowNs += timeNs;
        resting.stream().filter(order -> order.deadlineNs <= nowNs)
            .sorted(Comparator.<Order>comparingLong(order -> order.deadlineNs).thenComparingLong(order -> order.id))
            .toList().forEach(order -> execute(order, 0, order.leaves));
    }

    void closeSession()
    {
        session++;
        pushed.clear();
    }
}
