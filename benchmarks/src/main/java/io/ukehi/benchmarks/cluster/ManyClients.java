package io.ukehi.benchmarks.cluster;

import io.ukehi.internal.cli.load.EchoClient;
import io.ukehi.internal.cli.load.EchoListener;
import io.ukehi.internal.thread.ResetByWork;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.IdleStrategy;

/**
 * Lets one thread play many clients, each with at most one command in flight. A client without a command is polled only
 * now and then, as in a program whose callers come and go. The thread idles as the client does that has waited longest,
 * because the next reply is for that one.
 */
final class ManyClients implements EchoClient, ResetByWork
{
    private static final long IDLE_POLL_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private final class Caller implements EchoListener
    {
        private final EchoClient client;
        private boolean isWaiting;
        private long offerNumber;

        Caller(final EchoClient client)
        {
            this.client = client;
        }

        @Override
        public void onEcho(final long stampNs)
        {
            end();
            listener.onEcho(stampNs);
        }

        @Override
        public void onLost()
        {
            end();
            listener.onLost();
        }

        @Override
        public void onAllInDoubt()
        {
            if (isWaiting)
            {
                onLost();
            }
        }

        private void end()
        {
            if (isWaiting)
            {
                isWaiting = false;
                free.addFirst(this);
            }
        }
    }

    private final List<Caller> callers = new ArrayList<>();
    /** The latest one comes first, so that the others stay idle if fewer commands are in flight. */
    private final ArrayDeque<Caller> free = new ArrayDeque<>();
    private final Drivers.Connection connection;
    /** As of the last poll; any caller if none waited. */
    private Caller longestWaiting;
    private long offerCount;
    private EchoListener listener;
    private long allPolledNs;

    /** @param connection that all clients use, and that this runs and closes; null if they need none. */
    ManyClients(final int count, final IntFunction<EchoClient> connector, final Drivers.Connection connection)
    {
        this.connection = connection;
        try
        {
            for (int i = 0; i < count; i++)
            {
                callers.add(new Caller(connector.apply(i)));
                poll(EchoListener.NONE);
            }
        }
        catch (final RuntimeException ex)
        {
            close();
            throw ex;
        }
        free.addAll(callers);
    }

    @Override
    public boolean offer(final DirectBuffer buffer, final int offset, final int length)
    {
        final Caller caller = free.pollFirst();
        if (null == caller)
        {
            return false;
        }
        caller.isWaiting = caller.client.offer(buffer, offset, length);
        caller.offerNumber = ++offerCount;
        if (!caller.isWaiting)
        {
            free.addLast(caller);
        }
        return caller.isWaiting;
    }

    @Override
    public int poll(final EchoListener echoListener)
    {
        listener = echoListener;
        final long nowNs = System.nanoTime();
        final boolean isForAll = Math.abs(nowNs - allPolledNs) >= IDLE_POLL_NS;
        allPolledNs = isForAll ? nowNs : allPolledNs;
        int workCount = null == connection ? 0 : connection.invoke();
        longestWaiting = callers.getFirst();
        for (int i = 0; i < callers.size(); i++)
        {
            final Caller caller = callers.get(i);
            workCount += caller.isWaiting || isForAll ? caller.client.poll(caller) : 0;
            if (caller.isWaiting && (!longestWaiting.isWaiting || caller.offerNumber < longestWaiting.offerNumber))
            {
                longestWaiting = caller;
            }
        }
        return workCount;
    }

    @Override
    public IdleStrategy idleStrategy()
    {
        return this;
    }

    @Override
    public void idle()
    {
        longestWaiting.client.idleStrategy().idle();
    }

    @Override
    public void reset()
    {
        longestWaiting.client.idleStrategy().reset();
    }

    /** The lowest one, so -1 while any client has none. */
    @Override
    public int leaderId()
    {
        return callers.stream().mapToInt(caller -> caller.client.leaderId()).min().orElseThrow();
    }

    @Override
    public long term()
    {
        return callers.stream().mapToLong(caller -> caller.client.term()).max().orElseThrow();
    }

    @Override
    public void close()
    {
        callers.forEach(caller -> CloseHelper.quietClose(caller.client));
        CloseHelper.quietClose(connection);
    }
}
