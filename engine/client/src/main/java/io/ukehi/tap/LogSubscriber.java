package io.ukehi.tap;

import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClientException;
import io.ukehi.push.Position;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;

/**
 * Delivers the commands that a cluster has applied, in order, each exactly once: first those that are in the log, then
 * new ones as they are applied.
 * <pre>{@code
 * try (LogSubscriber subscriber = LogSubscriber.from(context, readModel.position()))
 * {
 *     while (isRunning)
 *     {
 *         subscriber.poll(readModel, Duration.ofSeconds(1));
 *     }
 * }
 * }</pre>
 * A read model stores {@link #position()} together with what it makes of the commands, in one transaction, and begins
 * there after a restart. Then it contains each command exactly once.
 * <p>
 * The subscriber reads from one member of the list in its settings, and from another one if that fails. It prefers a
 * member that does not lead; name only learners to keep the work away from all voters. It needs no session, and costs
 * the log nothing. A slow subscriber delays nobody.
 * <p>
 * Changes that no command makes are not delivered: what a state machine does when a timer fires, or when a session
 * begins or ends.
 * <p>
 * One thread uses a subscriber. It works only while it is polled. In the steady state it allocates nothing.
 */
public final class LogSubscriber implements AutoCloseable
{
    /** Instead of an index: from the command that is applied next. */
    public static final long NEXT = 0;

    /** Bytes that may be on their way. */
    private static final int WINDOW_LENGTH = 256 * 1024;

    private final NanoClock clock;
    private final LogReceiver receiver;
    private final MemberLink link;
    private boolean isClosed;
    private boolean isPolling;

    private LogSubscriber(final ClientContext ctx, final Position from)
    {
        clock = ctx.nanoClock();
        receiver = new LogReceiver(from, WINDOW_LENGTH, ctx.keepAliveTimeoutNs(), clock);
        link = new MemberLink(ctx, receiver);
    }

    /**
     * Opens a subscriber. It looks for a member while it is polled.
     *
     * @param ctx       settings of a client; concluded here.
     * @param fromIndex of the first command wanted, or {@link #NEXT}. An index beyond that of the next entry leads to
     *                  {@link LogListener#onOtherHistory}.
     * @return a subscriber, to be closed.
     * @throws io.ukehi.client.ClientConfigurationException if settings are wrong.
     * @throws UkehiClientException                         if there is no media driver.
     */
    public static LogSubscriber from(final ClientContext ctx, final long fromIndex)
    {
        if (fromIndex < 0)
        {
            throw new IllegalArgumentException("an index is 1 or more, or NEXT: " + fromIndex);
        }
        return from(ctx, Position.ofIndex(fromIndex));
    }

    /** As {@link #from(ClientContext, long)}, from the {@link #position()} of an earlier subscriber on. */
    public static LogSubscriber from(final ClientContext ctx, final Position from)
    {
        if (from.number() > 1)
        {
            throw new IllegalArgumentException(from + " is the position of a watch or a topic, not one of the log");
        }
        ctx.conclude();
        try
        {
            return new LogSubscriber(ctx, from);
        }
        catch (final RuntimeException ex)
        {
            throw new UkehiClientException("no media driver to talk to: " + ex.getMessage(), ex);
        }
    }

    /**
     * Delivers what has arrived, and maintains the connection. Never waits.
     *
     * @return work done, 0 if there was nothing.
     * @throws LogGoneException     if the commands are no longer in the log, and the listener takes no snapshot.
     * @throws UkehiClientException if the subscriber is closed.
     * @throws RuntimeException     or whatever else the listener throws. The same command then comes again.
     */
    public int poll(final LogListener to)
    {
        if (isPolling)
        {
            throw new IllegalStateException("a listener does not poll");
        }
        if (isClosed || link.transport.port.isClosed())
        {
            throw new UkehiClientException("the subscriber is closed");
        }
        receiver.listener(to);
        isPolling = true;
        final int workCount;
        try
        {
            workCount = link.poll() + receiver.doWork(clock.nanoTime());
        }
        finally
        {
            isPolling = false;
            receiver.listener(null);
        }
        if (isClosed)
        {
            link.close();
        }
        receiver.rethrow();
        return workCount;
    }

    /**
     * Polls until something was delivered, or the time has passed. The thread sleeps meanwhile.
     *
     * @param timeout the longest wait.
     * @return whether something was delivered.
     */
    public boolean poll(final LogListener to, final Duration timeout)
    {
        final IdleStrategy idleStrategy = link.transport.port.idleStrategy();
        final long deadlineNs = clock.nanoTime() + TimeUnit.NANOSECONDS.convert(timeout);
        final long before = receiver.deliveredCount();
        try
        {
            while (before == receiver.deliveredCount() && !isClosed && clock.nanoTime() - deadlineNs < 0 &&
                !Thread.currentThread().isInterrupted())
            {
                idleStrategy.idle(poll(to));
            }
        }
        finally
        {
            idleStrategy.reset();
        }
        return before != receiver.deliveredCount();
    }

    /** @deprecated Use {@link #poll(LogListener, Duration)}. */
    @Deprecated(since = "0.4.0")
    public boolean poll(final LogListener to, final long timeoutNs)
    {
        return poll(to, Duration.ofNanos(timeoutNs));
    }

    /**
     * From where on a later subscriber continues. In {@link LogListener#onCommand} it is behind the present command.
     * Unlike {@link #nextIndex()} it names its history, and you may store it in the middle of a snapshot.
     */
    public Position position()
    {
        return receiver.position();
    }

    /**
     * From where on a later subscriber continues: all commands before this index were delivered. It also passes entries
     * that are no commands. {@link #NEXT} until a member has answered a subscriber that began there.
     */
    public long nextIndex()
    {
        return receiver.nextIndex();
    }

    /** The member that is being read from; -1 while the subscriber looks for one. */
    public int memberId()
    {
        return link.memberId();
    }

    /** What each member has answered last, a line for each, for people. */
    public String describeMembers()
    {
        return link.transport.members.describe(member -> member.remark) +
            Objects.requireNonNullElse(link.transport.port.keyProblems(), "");
    }

    /** Idempotent. If a listener calls this, nothing more is delivered, and it takes effect at the end of the poll. */
    @Override
    public void close()
    {
        if (!isClosed)
        {
            isClosed = true;
            receiver.close();
            if (!isPolling)
            {
                link.close();
            }
        }
    }
}
