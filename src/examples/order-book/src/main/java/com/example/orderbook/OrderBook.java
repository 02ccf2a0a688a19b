package com.example.orderbook;

import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.Services;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.statemachine.SnapshotTask;
import io.ukehi.statemachine.SnapshotWriter;
import io.ukehi.statemachine.StateMachine;
import java.nio.ByteOrder;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Limit orders for one product. An order trades at once with the best ones of the other side, the oldest first. The
 * rest waits in the book until somebody takes it, or it is cancelled or expires.
 */
public final class OrderBook implements StateMachine
{
    /** A command is four longs: operation, price or id of the order to cancel, quantity, lifetime in nanoseconds. */
    public static final int COMMAND_LENGTH = 4 * Long.BYTES;
    /** A reply is two longs: the order's id, or why nothing was done; and the quantity that was traded at once. */
    public static final int REPLY_LENGTH = 2 * Long.BYTES;
    /** A message is four longs: what has happened, price, quantity, id of the order that was in the book. */
    public static final int MESSAGE_LENGTH = 4 * Long.BYTES;
    public static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;

    public static final long BUY = 1;
    public static final long SELL = 2;
    public static final long CANCEL = 3;

    public static final long NO_SUCH_ORDER = -1;
    public static final long BAD_ORDER = -2;
    public static final long BOOK_FULL = -3;

    /** The topic on which everybody can hear what happens. */
    public static final long MARKET = 1;
    public static final long TRADED = 1;
    public static final long EXPIRED = 2;

    private static final int MAX_ORDERS = 100_000;
    private static final int RECORD_LENGTH = 4 * Long.BYTES;

    /** Orders by price, the best first, and those of a price by age. */
    private final TreeMap<Long, Map<Long, Order>> bids = new TreeMap<>(Collections.reverseOrder());
    private final TreeMap<Long, Map<Long, Order>> asks = new TreeMap<>();
    private final Map<Long, Order> orders = new LinkedHashMap<>();
    private final UnsafeBuffer message = new UnsafeBuffer(new byte[MESSAGE_LENGTH]);
    private Services services;

    private static final class Order
    {
        private final long id;
        private final long side;
        private final long price;
        private long quantity;

        Order(final long id, final long side, final long price, final long quantity)
        {
            this.id = id;
            this.side = side;
            this.price = price;
            this.quantity = quantity;
        }

        long digest()
        {
            final long product = ((id * 31 + side) * 31 + price) * 0x9E3779B97F4A7C15L + quantity;
            return (product ^ product >>> 32) * 0xBF58476D1CE4E5B9L;
        }
    }

    @Override
    public void onStart(final Services ofEngine)
    {
        services = ofEngine;
    }

    @Override
    public void onCommand(
        final CommandHeader header, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        if (COMMAND_LENGTH != length)
        {
            answer(reply, BAD_ORDER, 0);
            return;
        }
        final long operation = buffer.getLong(offset, ORDER);
        final long price = buffer.getLong(offset + Long.BYTES, ORDER);
        final long quantity = buffer.getLong(offset + 2 * Long.BYTES, ORDER);
        final long lifetimeNs = buffer.getLong(offset + 3 * Long.BYTES, ORDER);
        if (CANCEL == operation)
        {
            answer(reply, cancel(price), 0);
        }
        else if (BUY != operation && SELL != operation || price <= 0 || quantity <= 0 || lifetimeNs < 0)
        {
            answer(reply, BAD_ORDER, 0);
        }
        else if (MAX_ORDERS == orders.size())
        {
            answer(reply, BOOK_FULL, 0);
        }
        else
        {
            place(header, new Order(header.index(), operation, price, quantity), lifetimeNs, reply);
        }
    }

    private static void answer(final Reply reply, final long id, final long traded)
    {
        reply.buffer(REPLY_LENGTH).putLong(0, id, ORDER);
        reply.buffer(REPLY_LENGTH).putLong(Long.BYTES, traded, ORDER);
        reply.length(REPLY_LENGTH);
    }

    private void place(final CommandHeader header, final Order order, final long lifetimeNs, final Reply reply)
    {
        final long wanted = order.quantity;
        match(order);
        if (order.quantity > 0)
        {
            add(order);
            if (lifetimeNs > 0)
            {
                services.schedule(order.id, header.clusterTimeNs() + lifetimeNs);
            }
        }
        answer(reply, order.id, wanted - order.quantity);
    }

    private void match(final Order taker)
    {
        final TreeMap<Long, Map<Long, Order>> others = BUY == taker.side ? asks : bids;
        while (taker.quantity > 0 && !others.isEmpty() && isAcceptable(taker, others.firstKey()))
        {
            final Order best = others.firstEntry().getValue().values().iterator().next();
            final long traded = Math.min(taker.quantity, best.quantity);
            taker.quantity -= traded;
            best.quantity -= traded;
            publish(TRADED, best.price, traded, best.id);
            if (0 == best.quantity)
            {
                remove(best);
                services.cancel(best.id);
            }
        }
    }

    private static boolean isAcceptable(final Order taker, final long price)
    {
        return BUY == taker.side ? price <= taker.price : price >= taker.price;
    }

    private long cancel(final long id)
    {
        final Order order = orders.get(id);
        if (null == order)
        {
            return NO_SUCH_ORDER;
        }
        remove(order);
        services.cancel(id);
        return id;
    }

    @Override
    public void onTimer(final CommandHeader header, final long orderId)
    {
        final Order order = orders.get(orderId);
        remove(order);
        publish(EXPIRED, order.price, order.quantity, orderId);
    }

    private void publish(final long event, final long price, final long quantity, final long id)
    {
        message.putLong(0, event, ORDER);
        message.putLong(Long.BYTES, price, ORDER);
        message.putLong(2 * Long.BYTES, quantity, ORDER);
        message.putLong(3 * Long.BYTES, id, ORDER);
        services.publish(MARKET, message, 0, MESSAGE_LENGTH);
    }

    private void add(final Order order)
    {
        orders.put(order.id, order);
        (BUY == order.side ? bids : asks).computeIfAbsent(order.price, price -> new LinkedHashMap<>())
            .put(order.id, order);
    }

    private void remove(final Order order)
    {
        final TreeMap<Long, Map<Long, Order>> side = BUY == order.side ? bids : asks;
        final Map<Long, Order> samePrice = side.get(order.price);
        orders.remove(order.id);
        samePrice.remove(order.id);
        if (samePrice.isEmpty())
        {
            side.remove(order.price);
        }
    }

    @Override
    public long stateDigest()
    {
        // Not 0, which means that there is no digest.
        return 1 + orders.values().stream().mapToLong(Order::digest).sum();
    }

    /** A record for each order, the oldest first. The engine keeps the timers and messages. */
    @Override
    public SnapshotTask onTakeSnapshot()
    {
        return new OrderWriter(orders.values().iterator());
    }

    private static final class OrderWriter implements SnapshotTask
    {
        private final Iterator<Order> left;
        private final UnsafeBuffer record = new UnsafeBuffer(new byte[RECORD_LENGTH]);
        private boolean isUnwritten;

        OrderWriter(final Iterator<Order> orders)
        {
            left = orders;
        }

        @Override
        public boolean doWork(final SnapshotWriter writer)
        {
            while (isUnwritten || left.hasNext())
            {
                if (!isUnwritten)
                {
                    final Order order = left.next();
                    record.putLong(0, order.id, ORDER);
                    record.putLong(Long.BYTES, order.side, ORDER);
                    record.putLong(2 * Long.BYTES, order.price, ORDER);
                    record.putLong(3 * Long.BYTES, order.quantity, ORDER);
                }
                isUnwritten = !writer.write(record, 0, RECORD_LENGTH);
                if (isUnwritten)
                {
                    return false;
                }
            }
            return true;
        }
    }

    @Override
    public SnapshotLoader onLoadSnapshot()
    {
        bids.clear();
        asks.clear();
        orders.clear();
        return (buffer, offset, length) -> add(new Order(
            buffer.getLong(offset, ORDER), buffer.getLong(offset + Long.BYTES, ORDER),
            buffer.getLong(offset + 2 * Long.BYTES, ORDER), buffer.getLong(offset + 3 * Long.BYTES, ORDER)));
    }
}
