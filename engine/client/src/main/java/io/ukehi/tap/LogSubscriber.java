package io.ukehi.tap;

import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClientException;
import io.ukehi.internal.client.Turns;
import io.ukehi.internal.client.link.ClientErrors;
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
 * A read model stores {@link #position()} in the same transaction as the changes that it derives from the commands, and
 * resumes there after a restart. It then reflects each command exactly once.
 * <p>
 * The subscriber reads from one member of the list in its settings, and from another one if that fails. It prefers a
 * member that does not lead; name only learners to keep the work away from all voters. It needs no session, and adds no
 * entries to the log. A slow subscriber delays nobody.
 * <p>
 * The subscriber moves to another member at once when its member stops cleanly. By default it also moves when its
 * member has been silent for a second, or has known no leader for five seconds. It counts towards that member's
 * {@code ukehi.session.limit}. A follower delivers a command only when it knows that the command is committed. It
 * learns that with the next command, or, if none follows, after a sixteenth of the heartbeat interval.
 * <p>
 * A subscriber that is behind reads as fast as an idle member can send. A busy member reads 7 to 28 MiB/s for all such
 * subscribers, and less the more its entries slow down. Each may also read twice as fast as the member applies
 * commands, because it could not catch up otherwise.
 * <p>
 * One member that belongs to another cluster causes no {@link LogListener#onOtherHistory}. The subscriber switches to
 * that cluster when most of its endpoints belong to it, or when no endpoint has served its own cluster for a minute.
 * <p>
 * A state machine also changes without a command: when a timer fires, or when a session begins or ends. Poll with a
 * {@link MirrorListener} to get these events too.
 * <p>
 * Only one thread at a time may use a subscriber: a poll during another thread's throws an
 * {@link IllegalStateException}. Any thread may close it. The subscriber works only while it is polled. In the steady
 * state it allocates nothing.
 */
public final class LogSubscriber implements AutoCloseable
{
    /** Pass this instead of an index to begin with the next command that the cluster applies. */
    public static final long NEXT = 0;

    /** Bytes that may be in flight. */
    private static final int WINDOW_LENGTH = 256 * 1024;

    private final NanoClock clock;
    private final LogReceiver receiver;
    private final MemberLink link;
    private final Turns turns = new Turns("polls this subscriber: open a subscriber for each thread, or let threads " +
        "take turns with a lock");
    private volatile boolean isCloseAsked;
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
     * @param ctx       the settings of a client. This method concludes them.
     * @param fromIndex the index of the first command wanted, or {@link #NEXT}. An index beyond that of the next entry
     *                  leads to {@link LogListener#onOtherHistory}.
     * @return a subscriber, which the caller must close.
     * @throws io.ukehi.client.ClientConfigurationException if settings are wrong.
     * @throws UkehiClientException                         if there is no media driver.
     */
    public static LogSubscriber from(final ClientContext ctx, final long fromIndex)
    {
        if (fromIndex < 0)
        {
            throw new IllegalArgumentException("fromIndex must be 1 or more, or NEXT: " + fromIndex);
        }
        return from(ctx, Position.ofIndex(fromIndex));
    }

    /** As {@link #from(ClientContext, long)}, but resumes at the {@link #position()} of an earlier subscriber. */
    public static LogSubscriber from(final ClientContext ctx, final Position from)
    {
        if (!LogReceiver.isOfLog(from))
        {
            throw new IllegalArgumentException(from + " is the position of a watch or a topic, not one of the log");
        }
        ctx.conclude();
        try
        {
            return new LogSubscriber(ctx, from);
        }
        catch (final Exception ex) // Agrona throws checked ones without declaring them.
        {
            throw new UkehiClientException(ClientErrors.whyNotOpened(ex), ex);
        }
    }

    /**
     * Delivers what has arrived, and maintains the connection. Never waits.
     *
     * @return the amount of work done, 0 if there was none.
     * @throws LogGoneException     if the commands are no longer in the log, and the listener takes no snapshot.
     * @throws UkehiClientException if the subscriber is closed, or if the members speak another version of the
     *                              protocol. Then it keeps asking them in later polls.
     * @throws IllegalArgumentException if the position lies within an entry, and the listener is no mirror; see also
     *                              {@link MirrorListener#feeding}.
     * @throws RuntimeException     if the listener throws it; other throwables are passed on too. The same command is
     *                              then delivered again.
     */
    public int poll(final LogListener to)
    {
        if (!turns.claim())
        {
            throw new IllegalStateException("a listener must not poll the subscriber");
        }
        try
        {
            return pollInTurn(to);
        }
        finally
        {
            turns.release();
        }
    }

    private int pollInTurn(final LogListener to)
    {
        if (isClosed || link.transport.port().isClosed())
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
        else if (isCloseAsked)
        {
            closeInTurn();
        }
        receiver.rethrow();
        if (!isClosed && link.transport.members().haveOtherVersion())
        {
            throw new UkehiClientException(link.transport.members().describeOtherVersion());
        }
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
        final IdleStrategy idleStrategy = link.transport.guardedIdleStrategy();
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

    /**
     * Returns the position at which a later subscriber resumes. Inside a call for a command or an event it points after
     * that call. Unlike {@link #nextIndex()}, a position names the history that it belongs to, and you may store it in
     * the middle of a snapshot, or between two events of one entry.
     */
    public Position position()
    {
        return receiver.position();
    }

    /**
     * Returns the index at which a later subscriber resumes: all commands before it were delivered. The index also
     * advances over entries that are not commands. For a subscriber that began at {@link #NEXT}, it is {@link #NEXT}
     * until a member has answered.
     */
    public long nextIndex()
    {
        return receiver.nextIndex();
    }

    /** Returns the id of the member from which the subscriber reads; -1 while it looks for one. */
    public int memberId()
    {
        return link.memberId();
    }

    /** Returns the latest answer of each member as readable text, one line for each member. */
    public String describeMembers()
    {
        return link.transport.members().describe(member -> member.remark) + link.transport.members().versionRemedy() +
            Objects.requireNonNullElse(link.transport.port().keyProblems(), "");
    }

    /**
     * Closes the subscriber. Further calls have no effect. If a listener calls this method, nothing more is delivered,
     * and the subscriber closes at the end of the poll.
     */
    @Override
    public void close()
    {
        turns.close(this::closeInTurn, () -> isCloseAsked = true);
    }

    private void closeInTurn()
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
