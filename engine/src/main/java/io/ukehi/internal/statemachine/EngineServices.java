package io.ukehi.internal.statemachine;

import io.ukehi.internal.raft.EntryCursor;
import io.ukehi.statemachine.Services;
import org.agrona.DirectBuffer;

/** The services of the engine, which the state machine may use only while an entry changes its state. */
final class EngineServices implements Services
{
    /** The thread that is in a callback that changes the state; null if there is none. */
    private Thread caller;
    private final EntryCursor entry;
    private final Sessions sessions;
    private final Pushes pushes;
    private final Timers timers;

    EngineServices(final EntryCursor entry, final Sessions sessions, final Pushes pushes, final Timers timers)
    {
        this.timers = timers;
        this.entry = entry;
        this.sessions = sessions;
        this.pushes = pushes;
    }

    /** A callback begins that changes the state. */
    void open()
    {
        caller = Thread.currentThread();
    }

    /** It has ended. */
    void close()
    {
        caller = null;
    }

    private void checkOpen()
    {
        if (Thread.currentThread() != caller)
        {
            throw new IllegalStateException("the engine's services change replicated state, so a state machine may " +
                "use them only in onCommand, onTimer and the events of sessions, on the thread that calls these");
        }
    }

    @Override
    public long push(final long sessionId, final DirectBuffer buffer, final int offset, final int length)
    {
        checkOpen();
        return null == sessions.get(sessionId) ?
            NO_SESSION : pushes.push(sessionId, entry.index(), buffer, offset, length);
    }

    @Override
    public long publish(final long topic, final DirectBuffer buffer, final int offset, final int length)
    {
        checkOpen();
        return pushes.publish(topic, entry.index(), buffer, offset, length);
    }

    @Override
    public long lastPublished(final long topic)
    {
        checkOpen();
        return pushes.lastOfTopic(topic);
    }

    @Override
    public boolean schedule(final long timerId, final long deadlineNs)
    {
        checkOpen();
        return timers.schedule(timerId, deadlineNs);
    }

    @Override
    public boolean cancel(final long timerId)
    {
        checkOpen();
        return timers.cancel(timerId);
    }
}
