package io.ukehi.benchmarks.book;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.Services;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.statemachine.SnapshotTask;
import io.ukehi.statemachine.StateMachine;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Matches orders by price and time, at the price of the resting order. Each resting order has a timer with its id. An
 * execution goes once to each session that it concerns, and to the topic {@link #MARKET}. {@link BookMessages} has the
 * bytes. The book uses only what Ukehi 0.7.0 has too, so that it can compare releases.
 */
public final class MatchingEngine implements StateMachine
{
    public static final long MARKET = 1;

    private final RestingOrders orders = new RestingOrders();
    private final UnsafeBuffer execution = new UnsafeBuffer(new byte[BookMessages.EXECUTION_LENGTH]);
    private Services services;
    /** Of the present command. */
    private int leaves;
    private int fills;

    @Override
    public void onStart(final Services ofEngine)
    {
        services = ofEngine;
    }

    @Override
    public void onCommand(
        final CommandHeader header, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        if (BookMessages.ORDER_LENGTH != length && BookMessages.CANCEL_LENGTH != length)
        {
            return;
        }
        final long id = buffer.getLong(offset + BookMessages.ID_OFFSET, LITTLE_ENDIAN);
        final long account = buffer.getLong(offset + BookMessages.ACCOUNT_OFFSET, LITTLE_ENDIAN);
        leaves = 0;
        fills = 0;
        final byte status =
            BookMessages.ORDER_LENGTH == length ? place(header, id, account, buffer, offset) : cancel(id, account);
        final MutableDirectBuffer ack = reply.buffer(BookMessages.ACK_LENGTH);
        ack.putLong(BookMessages.STAMP_OFFSET, buffer.getLong(offset + BookMessages.STAMP_OFFSET));
        ack.putLong(BookMessages.ID_OFFSET, id, LITTLE_ENDIAN);
        ack.putInt(BookMessages.LEAVES_OFFSET, leaves, LITTLE_ENDIAN);
        ack.putInt(BookMessages.FILLS_OFFSET, fills, LITTLE_ENDIAN);
        ack.putByte(BookMessages.STATUS_OFFSET, status);
        reply.length(BookMessages.ACK_LENGTH);
    }

    private byte place(
        final CommandHeader header, final long id, final long account, final DirectBuffer buffer, final int offset)
    {
        final long limit = buffer.getLong(offset + BookMessages.PRICE_OFFSET, LITTLE_ENDIAN);
        final int quantity = buffer.getInt(offset + BookMessages.QUANTITY_OFFSET, LITTLE_ENDIAN);
        final int instrument = buffer.getInt(offset + BookMessages.INSTRUMENT_OFFSET, LITTLE_ENDIAN);
        final int side = buffer.getByte(offset + BookMessages.SIDE_OFFSET);
        if (id <= 0 || limit <= 0 || limit >= RestingOrders.TICKS || quantity <= 0 || instrument < 0 ||
            instrument >= RestingOrders.INSTRUMENTS || side < BookMessages.BUY || side > BookMessages.SELL ||
            RestingOrders.NONE != orders.find(id))
        {
            return BookMessages.REFUSED;
        }
        leaves = quantity;
        for (int maker; leaves > 0 && RestingOrders.NONE != (maker = orders.match(instrument, side, limit));)
        {
            fill(maker, id, header.sessionId());
        }
        if (0 == leaves || 0 == buffer.getByte(offset + BookMessages.RESTS_OFFSET))
        {
            return BookMessages.DONE;
        }
        final long lifetimeNs = buffer.getLong(offset + BookMessages.LIFETIME_OFFSET, LITTLE_ENDIAN);
        if (!services.schedule(id, header.clusterTimeNs() + lifetimeNs))
        {
            return BookMessages.REFUSED;
        }
        orders.add(id, account, header.sessionId(), instrument, side, limit, leaves);
        return BookMessages.RESTS;
    }

    private void fill(final int maker, final long takerId, final long takerSessionId)
    {
        final long makerId = orders.id(maker);
        final int quantity = Math.min(leaves, orders.quantity(maker));
        leaves -= quantity;
        fills++;
        report(maker, takerId, takerSessionId, quantity);
        if (orders.reduce(maker, quantity))
        {
            services.cancel(makerId);
        }
    }

    private byte cancel(final long id, final long account)
    {
        final int order = orders.find(id);
        if (RestingOrders.NONE == order || account != orders.account(order))
        {
            return BookMessages.TOO_LATE;
        }
        leaves = orders.quantity(order);
        orders.reduce(order, leaves);
        services.cancel(id);
        return BookMessages.CANCELLED;
    }

    /** On Aeron Cluster a cancelled timer fires too, and its order is then gone. */
    @Override
    public void onTimer(final CommandHeader header, final long timerId)
    {
        final int order = orders.find(timerId);
        if (RestingOrders.NONE != order)
        {
            report(order, 0, orders.sessionId(order), orders.quantity(order));
            orders.reduce(order, orders.quantity(order));
        }
    }

    private void report(final int maker, final long takerId, final long takerSessionId, final int quantity)
    {
        execution.putLong(BookMessages.MAKER_OFFSET, orders.id(maker), LITTLE_ENDIAN);
        execution.putLong(BookMessages.TAKER_OFFSET, takerId, LITTLE_ENDIAN);
        execution.putLong(BookMessages.ACCOUNT_OFFSET, orders.account(maker), LITTLE_ENDIAN);
        execution.putLong(BookMessages.PRICE_OFFSET, orders.price(maker), LITTLE_ENDIAN);
        execution.putInt(BookMessages.EXECUTED_QUANTITY_OFFSET, quantity, LITTLE_ENDIAN);
        execution.putInt(BookMessages.EXECUTED_INSTRUMENT_OFFSET, orders.instrument(maker), LITTLE_ENDIAN);
        services.push(orders.sessionId(maker), execution, 0, BookMessages.EXECUTION_LENGTH);
        if (takerSessionId != orders.sessionId(maker))
        {
            services.push(takerSessionId, execution, 0, BookMessages.EXECUTION_LENGTH);
        }
        services.publish(MARKET, execution, 0, BookMessages.EXECUTION_LENGTH);
    }

    @Override
    public long stateDigest()
    {
        return orders.digest() | 1;
    }

    @Override
    public boolean isAppliedDuringSnapshot()
    {
        return true;
    }

    @Override
    public SnapshotTask onTakeSnapshot()
    {
        return orders.freeze();
    }

    @Override
    public SnapshotLoader onLoadSnapshot()
    {
        return orders.load();
    }
}
