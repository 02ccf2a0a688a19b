package io.ukehi.table;

import org.agrona.collections.Long2LongCounterMap;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.Services;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Notes the calls of the services, and accepts all of them. It is also the header and the reply of every command. */
final class RecordingEngine implements Services, CommandHeader, Reply
{
    final UnsafeBuffer reply = new UnsafeBuffer(new byte[64]);
    /** Null if calls are not noted. */
    List<String> calls = new ArrayList<>();
    final List<Throwable> reports = new ArrayList<>();
    int timerLimit = MAX_TIMERS;
    private final Long2LongCounterMap pushed = new Long2LongCounterMap(0);
    private final Long2LongCounterMap published = new Long2LongCounterMap(0);
    private int replyLength;

    private boolean note(final String call, final long id, final long argument)
    {
        return null == calls || calls.add(call + " " + id + " " + argument);
    }

    @Override
    public long push(final long sessionId, final DirectBuffer buffer, final int offset, final int length)
    {
        note("push", sessionId, 0 == length ? 0 : buffer.getByte(offset + length - 1));
        return pushed.incrementAndGet(sessionId);
    }

    @Override
    public long publish(final long topic, final DirectBuffer buffer, final int offset, final int length)
    {
        note("publish", topic, 0 == length ? 0 : buffer.getByte(offset + length - 1));
        return published.incrementAndGet(topic);
    }

    @Override
    public long lastPublished(final long topic)
    {
        return published.get(topic);
    }

    @Override
    public boolean schedule(final long timerId, final long deadlineNs)
    {
        return note("schedule", timerId, deadlineNs);
    }

    @Override
    public int timerLimit()
    {
        return timerLimit;
    }

    @Override
    public boolean cancel(final long timerId)
    {
        return note("cancel", timerId, 0);
    }

    @Override
    public boolean close(final long sessionId)
    {
        return note("close", sessionId, 0);
    }

    @Override
    public void report(final Throwable problem)
    {
        reports.add(problem);
    }

    @Override
    public long index()
    {
        return 1;
    }

    @Override
    public long term()
    {
        return 3;
    }

    @Override
    public long fencingToken()
    {
        return 1;
    }

    @Override
    public long clusterTimeNs()
    {
        return 0;
    }

    @Override
    public long sessionId()
    {
        return 0;
    }

    @Override
    public long correlationId()
    {
        return 0;
    }

    @Override
    public MutableDirectBuffer buffer(final int capacity)
    {
        return reply;
    }

    @Override
    public void length(final int length)
    {
        replyLength = length;
    }

    @Override
    public int length()
    {
        return replyLength;
    }
}
