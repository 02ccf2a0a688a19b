package io.ukehi.internal.node.monitoring;

import io.ukehi.internal.aeron.NetworkException;
import io.ukehi.internal.events.ErrorPrinter;
import io.ukehi.internal.events.EventLine;
import io.ukehi.internal.node.NodeAccess;
import io.ukehi.internal.node.PartSettings;
import io.ukehi.internal.node.Waiting;
import io.ukehi.internal.os.ThisProcess;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.RaftListener;
import io.ukehi.internal.report.ErrorLog;
import io.ukehi.internal.report.EventHistory;
import io.ukehi.internal.security.SecurityWarning;
import io.ukehi.internal.settings.NodeAddress;
import io.ukehi.internal.thread.ThreadGuard;
import io.ukehi.log.CorruptionException;
import io.ukehi.log.StorageFullException;
import io.ukehi.node.ClusterException;
import io.ukehi.node.DoubtException;
import io.ukehi.node.MemberAddress;
import io.ukehi.node.Membership;
import io.ukehi.node.NodeContext;
import io.ukehi.node.NodeListener;
import io.ukehi.node.RoleChange;
import io.ukehi.raft.MemberState;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.concurrent.NanoClock;

/**
 * Tells people and programs what happens to a node: it keeps each event for the status page, logs it, and passes it to
 * the listeners. Only the duty cycle reports roles, members and snapshots; any thread may report the rest.
 */
public final class NodeEvents
{
    private static final long CLOSE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(2);
    /** Only the engine writes the texts of these errors. */
    private static final Set<Class<?>> OPEN_ERRORS = Set.of(
        ClusterException.class, DoubtException.class, NetworkException.class, SecurityWarning.class,
        CorruptionException.class, StorageFullException.class);

    private static final class Recipient
    {
        private final NodeListener listener;
        private final EventThread thread;
        /** What the last event in its queue was about. */
        private Object subject;

        Recipient(final NodeListener listener, final EventThread thread)
        {
            this.listener = listener;
            this.thread = thread;
        }
    }

    public final EventHistory history = new EventHistory();
    public final ErrorLog errors = new ErrorLog(this::onError);
    private final NodeContext context;
    private final String name;
    private final ErrorPrinter errorLines;
    private final EventThread logThread;
    private final ThreadGuard logGuard = new ThreadGuard(this::onLoggerError);
    private final List<Recipient> recipients = new ArrayList<>();
    private volatile boolean isClosed;
    private RoleChange role;
    private RoleChange toldRole;
    private Membership members;
    private long snapshotIndex;

    public NodeEvents(final NodeContext context, final NanoClock clock)
    {
        this.context = context;
        final boolean isAlone = 1 == context.groups();
        name = "member " + context.memberId() + (isAlone ? "" : ", group " + context.groupId());
        errorLines = new ErrorPrinter((text, error) -> log(Level.ERROR, text, withTrace(error)), clock);
        errorLines.prefix(isAlone ? "" : "group " + context.groupId() + ": ");
        final String threadName = PartSettings.of(context).threadName();
        logThread =
            new EventThread(threadName + "-logger", "the logger of " + name, this::onLoggerError, clock);
        for (final NodeListener listener : context.listeners())
        {
            recipients.add(new Recipient(listener, new EventThread(threadName + "-listener",
                "the listener " + listener.getClass().getName() + " of " + name, errors::deliver, clock)));
        }
    }

    /** Idempotent. */
    public void start()
    {
        logThread.start();
        recipients.forEach(recipient -> recipient.thread.start());
    }

    /**
     * A logger cannot log its own faults, so the error handler gets them. But what blocks the logger, such as a full
     * pipe, may block the handler too. So no other thread than the logger's calls it.
     */
    private void onLoggerError(final Throwable error)
    {
        keep(error);
        if (logThread.isCurrent())
        {
            new ErrorLog(context.errorHandler()).onError(error);
        }
    }

    /** Anybody may read the page, and the user's code may have quoted stored values in the text of an error. */
    private void keep(final Throwable error)
    {
        final String text = EventLine.describe(error);
        final boolean isOpen = null == error.getCause() && OPEN_ERRORS.contains(error.getClass());
        history.add(EventLine.Level.ERROR, text, isOpen ? text : error.getClass().getName() + ": see the member's log");
    }

    /** Waits a moment for the logger, because a program may exit as soon as it learns that its node has failed. */
    public void awaitLogger()
    {
        final CompletableFuture<Void> written = new CompletableFuture<>();
        logThread.post(EventThread.Kind.FAILURE, () -> written.complete(null));
        Waiting.until(written::isDone, System.nanoTime() + EventThread.SLOW_NS);
    }

    /** A message that was written for operators needs no stack trace. */
    private static Throwable withTrace(final Throwable error)
    {
        return null == error.getCause() && EventLine.describe(error).equals(error.getMessage()) ? null : error;
    }

    /** An error goes to the program's handler or to the logger. Both would print it twice. */
    private void onError(final Throwable error)
    {
        keep(error);
        (NodeAccess.get().hasOwnErrorHandler(context) ? context.errorHandler() : errorLines).onError(error);
    }

    /** Something that the program or its operator should correct. It does not count as an error. */
    public void warn(final RuntimeException warning)
    {
        if (NodeAccess.get().hasOwnErrorHandler(context))
        {
            history.add(EventLine.Level.WARN, warning.getMessage());
            new ErrorLog(context.errorHandler()).onError(warning);
        }
        else
        {
            warn(warning.getMessage());
        }
    }

    /** As {@link #warn(RuntimeException)}, but only for the log. */
    public void warn(final String text)
    {
        history.add(EventLine.Level.WARN, text);
        log(Level.WARNING, text, null);
    }

    public void info(final String text)
    {
        history.add(EventLine.Level.INFO, text);
        log(Level.INFO, text.startsWith(name + " ") ? text : name + ": " + text, null);
    }

    private void log(final Level level, final String text, final Throwable error)
    {
        final Runnable call = () -> write(level, text, error);
        if (isClosed)
        {
            // The duty cycle has ended, and so has the logger's thread.
            call.run();
        }
        else
        {
            logThread.post(EventThread.Kind.LINE, () -> logGuard.repeat(call));
        }
    }

    private void write(final Level level, final String text, final Throwable error)
    {
        if (Level.INFO != level && !NodeAccess.get().hasOwnLogger(context) && ThisProcess.isEnding())
        {
            // The JDK's logging drops its handlers in a shutdown hook, and programs close their nodes in another.
            System.err.println(EventLine.of(Level.ERROR == level ? EventLine.Level.ERROR : EventLine.Level.WARN, text));
        }
        else
        {
            context.logger().log(level, EventLine.asOneEvent(text), error);
        }
    }

    /** A call that has lacked memory can be repeated with the same subject, and then skips the listeners that know. */
    private void tell(final EventThread.Kind kind, final Object subject, final Consumer<NodeListener> event)
    {
        for (final Recipient recipient : recipients)
        {
            if (recipient.subject != subject)
            {
                recipient.thread.post(kind, () -> event.accept(recipient.listener));
                recipient.subject = subject;
            }
        }
    }

    public void onRole(final MemberState state, final long term, final int leaderId)
    {
        // Not with equals(), whose first call would hold up the duty cycle while the JVM links it.
        if (null == role || role.role() != state || role.term() != term || role.leaderId() != leaderId)
        {
            role = new RoleChange(state, term, leaderId);
        }
        if (role == toldRole)
        {
            return;
        }
        final RoleChange change = role;
        tell(EventThread.Kind.ROLE, change, listener -> listener.onRoleChange(change));
        info(switch (state)
        {
            case LEADER -> "leads in term " + term;
            case CANDIDATE -> "stands for election in term " + term;
            case PRE_CANDIDATE -> "hears no leader";
            case STOPPED -> "has stopped";
            default -> leaderId < 0 ?
                "waits for a leader in term " + term : "follows member " + leaderId + " in term " + term;
        });
        toldRole = change;
    }

    /** Many configurations change only limits, and those are no event for a listener. */
    public void onConfiguration(final Configuration configuration)
    {
        if (recipients.isEmpty())
        {
            return;
        }
        final List<MemberAddress> voters = new ArrayList<>();
        final List<MemberAddress> learners = new ArrayList<>();
        for (final int id : configuration.members())
        {
            final NodeAddress address = NodeAddress.of(id, configuration.endpoint(id));
            if (null != address)
            {
                (configuration.isVoter(id) ? voters : learners).add(NodeAccess.get().memberAddress(address));
            }
        }
        final Membership found = new Membership(voters, learners);
        if (!voters.isEmpty() && !found.equals(members))
        {
            members = found;
            tell(EventThread.Kind.MEMBERS, found, listener -> listener.onMembers(found));
        }
    }

    /** Called in every cycle. Allocates nothing unless the index has risen. */
    public void onSnapshotIndex(final long index)
    {
        if (index > snapshotIndex)
        {
            snapshotIndex = index;
            info("has a snapshot at index " + index);
            tell(EventThread.Kind.SNAPSHOT, index, listener -> listener.onSnapshot(index));
        }
    }

    public void onStopped(final long term)
    {
        onRole(MemberState.STOPPED, term, RaftListener.NO_LEADER);
    }

    /** @param failure was reported as an error already. */
    public void onFailure(final Throwable failure)
    {
        tell(EventThread.Kind.FAILURE, failure, listener -> listener.onFailure(failure));
    }

    /** Reports a listener that blocks, even if no further event comes. */
    public void watchListeners()
    {
        for (int i = 0; i < recipients.size(); i++)
        {
            recipients.get(i).thread.reportIfSlow();
        }
    }

    /** Waits until the logger and the listeners have handled the events up to now, or this is closed. */
    public void awaitAll(final long timeoutNs)
    {
        final CountDownLatch handled = new CountDownLatch(recipients.size() + 1);
        recipients.forEach(recipient -> recipient.thread.post(EventThread.Kind.LINE, handled::countDown));
        logThread.post(EventThread.Kind.LINE, handled::countDown);
        Waiting.until(() -> isClosed || 0 == handled.getCount(), System.nanoTime() + timeoutNs);
    }

    public boolean isListenerThread()
    {
        return recipients.stream().anyMatch(recipient -> recipient.thread.isCurrent());
    }

    /** Delivers the last events. A listener that closes the node does not wait for listeners. */
    public void close(final boolean isForListener)
    {
        recipients.forEach(recipient -> recipient.thread.end());
        if (!isForListener)
        {
            final long deadlineNs = System.nanoTime() + CLOSE_TIMEOUT_NS;
            recipients.forEach(recipient -> recipient.thread.awaitEnd(deadlineNs));
        }
        isClosed = true;
        logThread.end();
        logThread.awaitEnd(System.nanoTime() + CLOSE_TIMEOUT_NS);
    }
}
