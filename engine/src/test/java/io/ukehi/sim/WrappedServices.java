package io.ukehi.sim;

import io.ukehi.statemachine.Services;
import org.agrona.DirectBuffer;

/** Passes each call on to other services. Subclasses decide about new timers. */
abstract class WrappedServices implements Services
{
    final Services services;

    WrappedServices(final Services services)
    {
        this.services = services;
    }

    @Override
    public long push(final long sessionId, final DirectBuffer buffer, final int offset, final int length)
    {
        return services.push(sessionId, buffer, offset, length);
    }

    @Override
    public long publish(final long topic, final DirectBuffer buffer, final int offset, final int length)
    {
        return services.publish(topic, buffer, offset, length);
    }

    @Override
    public long lastPublished(final long topic)
    {
        return services.lastPublished(topic);
    }

    @Override
    public int timerLimit()
    {
        return services.timerLimit();
    }

    @Override
    public boolean cancel(final long timerId)
    {
        return services.cancel(timerId);
    }

    @Override
    public boolean close(final long sessionId)
    {
        return services.close(sessionId);
    }

    @Override
    public void report(final Throwable problem)
    {
        services.report(problem);
    }
}
