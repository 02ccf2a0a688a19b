package io.ukehi.benchmarks.cluster;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.ukehi.benchmarks.book.BookMessages;
import io.ukehi.benchmarks.book.OrderFlow;
import io.ukehi.internal.cli.load.EchoClient;
import io.ukehi.internal.cli.load.EchoListener;
import java.util.function.Function;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2LongCounterMap;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The client of an order book, on any system. It sends the {@link OrderFlow} with the stamps of the load generator, and
 * a command has come back with its ack and its executions. It gets each of these twice: for its session, and from the
 * market. So a system gains nothing by sending acks first.
 */
final class Trader extends ForwardingClient
{
    private final UnsafeBuffer command = new UnsafeBuffer(new byte[BookMessages.ORDER_LENGTH]);
    /** For each order, the executions that its ack has announced, less those that have arrived. */
    private final Long2LongCounterMap missing = new Long2LongCounterMap(0);
    /** Of the orders that have their acks, and wait for executions. */
    private final Long2LongHashMap stamps = new Long2LongHashMap(Long.MIN_VALUE);
    private EchoListener listener = EchoListener.NONE;
    private long sentCount;
    private long expiryCount;

    /** @param connector returns a client that passes all its replies and messages to {@link #onMessage}. */
    Trader(final Function<Trader, EchoClient> connector)
    {
        line = connector.apply(this);
    }

    @Override
    public boolean offer(final DirectBuffer buffer, final int offset, final int length)
    {
        command.putLong(BookMessages.STAMP_OFFSET, buffer.getLong(offset));
        if (!line.offer(command, 0, OrderFlow.encode(sentCount + 1, command)))
        {
            return false;
        }
        sentCount++;
        return true;
    }

    @Override
    public int poll(final EchoListener echoListener)
    {
        listener = echoListener;
        return line.poll(echoListener);
    }

    void onMessage(final DirectBuffer buffer, final int offset, final int length)
    {
        if (BookMessages.EXECUTION_LENGTH == length)
        {
            final long takerId = buffer.getLong(offset + BookMessages.TAKER_OFFSET, LITTLE_ENDIAN);
            if (0 == takerId)
            {
                expiryCount++;
            }
            else if (0 == missing.decrementAndGet(takerId))
            {
                listener.onEcho(stamps.remove(takerId));
            }
            return;
        }
        if (BookMessages.REFUSED == buffer.getByte(offset + BookMessages.STATUS_OFFSET))
        {
            throw new IllegalStateException("the book has refused an order: give the members more heap for timers");
        }
        final long stamp = buffer.getLong(offset + BookMessages.STAMP_OFFSET, LITTLE_ENDIAN);
        final long id = buffer.getLong(offset + BookMessages.ID_OFFSET, LITTLE_ENDIAN);
        final int fills = buffer.getInt(offset + BookMessages.FILLS_OFFSET, LITTLE_ENDIAN);
        if (0 == fills || 0 == missing.addAndGet(id, 2L * fills))
        {
            listener.onEcho(stamp);
        }
        else
        {
            stamps.put(id, stamp);
        }
    }

    /** The messages about expiries that have arrived. */
    long expiryCount()
    {
        return expiryCount;
    }
}
