package io.ukehi.internal.checks;

import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.table.BufferTable;
import io.ukehi.table.RefusedException;
import io.ukehi.table.TableMachine;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import static java.nio.charset.StandardCharsets.US_ASCII;

/** One build of a shop. It stores each command in table 1, and a fee in table 7 for those that begin with "pay". */
final class Build extends TableMachine
{
    static final int TIMERS = 5;
    static final long TOPIC = 1;

    private final BufferTable orders = table(1);
    private final BufferTable fees = table(7);
    private String fee = "1";
    private String words = "ok";
    private String bug = "none";
    private boolean failsAlone = true;
    private boolean isPublishing;
    private int version;

    Build fee(final String value)
    {
        fee = value;
        return this;
    }

    Build words(final String value)
    {
        words = value;
        return this;
    }

    /** The build throws after it has stored an order that matches. */
    Build bug(final String pattern)
    {
        bug = pattern;
        return this;
    }

    /** The build publishes each order with its fee. */
    Build publishing()
    {
        isPublishing = true;
        return this;
    }

    /** Version 1 copies the orders into table 8. */
    Build filling(final int highestVersion)
    {
        final BufferTable copies = table(8);
        version = highestVersion;
        copies.fillFrom(orders, 1, (key, value) ->
        {
            copies.put(key, 0, key.capacity(), value, 0, 0);
            store("filled");
        });
        return this;
    }

    @Override
    public int rulesVersion()
    {
        return version;
    }

    Build stopping()
    {
        failsAlone = false;
        return this;
    }

    @Override
    protected boolean failsAlone()
    {
        return failsAlone;
    }

    @Override
    protected void apply(
        final CommandHeader header, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        final String order = buffer.getStringWithoutLengthAscii(offset, length);
        for (int id = 1; id <= TIMERS && "timers".equals(order); id++)
        {
            services().schedule(id, header.clusterTimeNs());
        }
        store(order);
        reply.put(words.getBytes(US_ASCII));
    }

    @Override
    protected void applyTimer(final CommandHeader header, final long timerId)
    {
        store("timer " + timerId);
    }

    private void store(final String order)
    {
        final DirectBuffer key = new UnsafeBuffer(order.getBytes(US_ASCII));
        orders.put(key, 0, key.capacity(), key, 0, 0);
        if (order.startsWith("pay"))
        {
            fees.put(key, 0, key.capacity(), new UnsafeBuffer(fee.getBytes(US_ASCII)), 0, fee.length());
        }
        if (isPublishing)
        {
            final DirectBuffer message = new UnsafeBuffer((order + " costs " + fee).getBytes(US_ASCII));
            services().publish(TOPIC, message, 0, message.capacity());
        }
        if ("error".equals(order))
        {
            throw new StackOverflowError();
        }
        if (order.matches(bug))
        {
            throw new NullPointerException(order);
        }
    }

    @Override
    protected boolean query(
        final long index, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        reply.put((orders.size() + " orders").getBytes(US_ASCII));
        return true;
    }

    @Override
    protected void onRefused(
        final RefusedException refusal, final CommandHeader header, final DirectBuffer buffer, final int offset,
        final int length, final Reply reply)
    {
        throw refusal;
    }
}
