package io.ukehi.example;

import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.Services;
import io.ukehi.statemachine.StateMachine;
import org.agrona.DirectBuffer;

/** Publishes every command as a price, and confirms it to its sender. */
final class PriceFeed implements StateMachine
{
    private static final long PRICES = 1;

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
        services.push(header.sessionId(), buffer, offset, length);  // to one client
        services.publish(PRICES, buffer, offset, length);           // to all subscribers of a topic
    }
}
