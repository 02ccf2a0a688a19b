package io.ukehi.internal.statemachine;

import io.ukehi.internal.observe.Lookahead;
import io.ukehi.internal.observe.StateTime;
import io.ukehi.statemachine.Services;
import org.agrona.DirectBuffer;

/** The engine's services, for a tool that stands between them and a state machine. */
public class ForwardingServices implements Services, Lookahead.Host, StateTime
{
    private final Services engine;

    public ForwardingServices(final Services engine)
    {
        this.engine = engine;
    }

    @Override
    public long push(final long sessionId, final DirectBuffer buffer, final int offset, final int length)
    {
        return engine.push(sessionId, buffer, offset, length);
    }

    @Override
    public long publish(final long topic, final DirectBuffer buffer, final int offset, final int length)
    {
        return engine.publish(topic, buffer, offset, length);
    }

    @Override
    public long lastPublished(final long topic)
    {
        return engine.lastPublished(topic);
    }

    @Override
    public boolean schedule(final long timerId, final long deadlineNs)
    {
        return engine.schedule(timerId, deadlineNs);
    }

    @Override
    public int timerLimit()
    {
        return engine.timerLimit();
    }

    @Override
    public boolean cancel(final long timerId)
    {
        return engine.cancel(timerId);
    }

    @Override
    public boolean close(final long sessionId)
    {
        return engine.close(sessionId);
    }

    @Override
    public void report(final Throwable problem)
    {
        engine.report(problem);
    }

    @Override
    public long stateTimeNs()
    {
        return engine instanceof final StateTime time ? time.stateTimeNs() : 0;
    }

    @Override
    public void lookAheadWith(final Lookahead lookahead)
    {
        if (engine instanceof final Lookahead.Host host)
        {
            host.lookAheadWith(lookahead);
        }
    }
}
