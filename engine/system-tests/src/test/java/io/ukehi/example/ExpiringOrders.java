package io.ukehi.example;

import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.Services;
import io.ukehi.statemachine.StateMachine;
import org.agrona.DirectBuffer;
import org.agrona.collections.LongHashSet;

/** Orders that are good for a day. A command places an order; the same command once more withdraws it. */
final class ExpiringOrders implements StateMachine
{
    private static final long GOOD_FOR_NS = 24 * 60 * 60 * 1_000_000_000L;

    private final LongHashSet orders = new LongHashSet();
    private Services services;

    @Override
    public void onStart(final Services newServices)
    {
        services = newServices;
    }

    @Override
    public void onCommand(
        final CommandHeader header, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        final long orderId = buffer.getLong(offset);
        if (orders.add(orderId))
        {
            services.schedule(orderId, header.clusterTimeNs() + GOOD_FOR_NS);
        }
        else
        {
            orders.remove(orderId);
            services.cancel(orderId);
        }
    }

    @Override
    public void onTimer(final CommandHeader header, final long orderId)
    {
        orders.remove(orderId);
    }
}
