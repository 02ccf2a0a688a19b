package io.ukehi.internal.statemachine;

import io.ukehi.internal.raft.EntryCursor;
import io.ukehi.statemachine.Services;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.function.LongPredicate;
import org.agrona.DirectBuffer;

/** The services of the engine, which the state machine may use only while an entry changes its state. */
public final class EngineServices implements Services
{
    /** The thread that is in a callback that changes the state; null if there is none. */
    private Thread caller;
    private final EntryCursor entry;
    private final Sessions sessions;
    private final Pushes pushes;
    private final Timers timers;
    private final AppliedListener listener;
    /** Sessions that the state machine has closed in the present entry, and of whose end it was not told yet. */
    final ArrayDeque<SessionState> closing = new ArrayDeque<>();
    /** Null unless the state machine has one. */
    Decider decider;
    private String scratchDirectoryName;
    /** Only a node can have members of an older release beside it. The simulator and the test kit cannot. */
    private boolean isInNode;
    private boolean hasFollowed;
    private boolean hasFailed;
    private boolean isWithoutDefaultSnapshots;

    EngineServices(
        final EntryCursor entry,
        final Sessions sessions,
        final Pushes pushes,
        final Timers timers,
        final AppliedListener listener)
    {
        this.listener = listener;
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
                "use them only in onCommand, onTimer and the events of sessions and terms, on the calling thread");
        }
    }

    @Override
    public long push(final long sessionId, final DirectBuffer buffer, final int offset, final int length)
    {
        checkOpen();
        pushes.term = entry.term();
        final SessionState session = sessions.get(sessionId);
        return null == session || session.isClosed && !closing.contains(session) ?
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

    /** As {@link #schedule}, up to {@link Services#MAX_TIMERS}. For members whose timers may differ. */
    public boolean scheduleBeyondLimit(final long timerId, final long deadlineNs)
    {
        checkOpen();
        return timers.schedule(timerId, deadlineNs, MAX_TIMERS);
    }

    @Override
    public int timerLimit()
    {
        checkOpen();
        return timers.limit();
    }

    @Override
    public boolean cancel(final long timerId)
    {
        checkOpen();
        return timers.cancel(timerId);
    }

    @Override
    public boolean close(final long sessionId)
    {
        checkOpen();
        final SessionState session = sessions.get(sessionId);
        if (null == session || session.isClosed)
        {
            return false;
        }
        session.isClosed = true;
        return closing.add(session);
    }

    @Override
    public void report(final Throwable problem)
    {
        listener.onReported(Objects.requireNonNull(problem, "problem"));
    }

    /** Lets members send different messages: see {@link Pushes}. To be called at the start, on every member. */
    public void allowUnequalMessages()
    {
        pushes.mayBeUnequal = true;
    }

    /** Lets the readers of some sessions hold entries back: see {@link PushPacing}. To be called at the start. */
    public void paceBy(final LongPredicate isPaced)
    {
        pushes.pacing.isPaced = isPaced;
    }

    /** Lets the leader decide on timers. To be called at the start, on every member. */
    public void decideBy(final Decider ofStateMachine)
    {
        decider = ofStateMachine;
    }

    /** Null unless the state machine has one. */
    public Decider decider()
    {
        return decider;
    }

    /** This member's timers, for a {@link Decider} to read. */
    public Timers timers()
    {
        return timers;
    }

    /** Makes the node take only the snapshots that an operator or a setting asks for. To be called at the start. */
    public void omitDefaultSnapshots()
    {
        isWithoutDefaultSnapshots = true;
    }

    public boolean isWithoutDefaultSnapshots()
    {
        return isWithoutDefaultSnapshots;
    }

    /** A directory for large temporary files; null if this replica has none. */
    public String scratchDirectoryName()
    {
        return scratchDirectoryName;
    }

    public void inNode(final String ofScratchDirectory)
    {
        scratchDirectoryName = ofScratchDirectory;
        isInNode = true;
    }

    public boolean isInNode()
    {
        return isInNode;
    }

    /** Whether the members may differ in their timers. The simulator compares them also before the first decision. */
    boolean areTimersLocal()
    {
        return null != decider && (decider.isInForce() || !isInNode && decider.isWanted());
    }

    /** Whether another member has led since this one started, so that not all members have just started. */
    public boolean hasFollowed()
    {
        return hasFollowed;
    }

    public void onFollowing()
    {
        hasFollowed = true;
    }

    /** Whether the node stops by itself. */
    public boolean hasFailed()
    {
        return hasFailed;
    }

    public void onFailure()
    {
        hasFailed = true;
    }
}
