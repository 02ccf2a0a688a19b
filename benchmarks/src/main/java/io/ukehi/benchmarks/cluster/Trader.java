package io.ukehi.benchmarks.cluster;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.ukehi.benchmarks.book.BookMessages;
import io.ukehi.benchmarks.book.OrderFlow;
import io.ukehi.internal.cli.load.EchoClient;
import io.ukehi.internal.cli.load.EchoListener;
import java.util.function.Function;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The client of an order book, on any system. It sends the {@link OrderFlow} with the stamps of the load generator, and
 * a command has come back with its ack. It gets each execution twice: for its session, and from the market.
 */
final class Trader implements EchoClient
{
    /** No command is sent while more executions are missing, so a system gains nothing by sending only acks. */
    static final int MAX_MISSING = 16_384;

    private final UnsafeBuffer command = new UnsafeBuffer(new byte[BookMessages.ORDER_LENGTH]);
    private final EchoClient line;
    private EchoListener listener = EchoListener.NONE;
    private long sentCount;
    private long missingCount;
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
        if (missingCount > MAX_MISSING || !line.offer(command, 0, OrderFlow.encode(sentCount + 1, command)))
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
            final boolean isExpiry = 0 == buffer.getLong(offset + BookMessages.TAKER_OFFSET);
            expiryCount += isExpiry ? 1 : 0;
            missingCount -= isExpiry ? 0 : 1;
            return;
        }
        if (BookMessages.REFUSED == buffer.getByte(offset + BookMessages.STATUS_OFFSET))
        {
            throw new IllegalStateException("the book has refused an order: give the members more heap for timers");
        }
        missingCount += 2L * buffer.getInt(offset + BookMessages.FILLS_OFFSET, LITTLE_ENDIAN);
        listener.onEcho(buffer.getLong(offset + BookMessages.STAMP_OFFSET, LITTLE_ENDIAN));
    }

    /** The executions that acks have announced, and that have not arrived. */
    long missingCount()
    {
        return missingCount;
    }

    /** The messages about expiries that have arrived. */
    long expiryCount()
    {
        return expiryCount;
    }

    @Override
    public IdleStrategy idleStrategy()
    {
        return line.idleStrategy();
    }

    @Override
    public long term()
    {
        return line.term();
    }

    @Override
    public int leaderId()
    {
        return line.leaderId();
    }

    @Override
    public void close()
    {
        line.close();
    }
}
