package io.ukehi.tap;

import io.ukehi.internal.mirror.PlainReply;
import io.ukehi.internal.observe.Unsent;
import io.ukehi.statemachine.Callback;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Services;
import io.ukehi.statemachine.SessionEnd;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.statemachine.StateMachine;
import org.agrona.DirectBuffer;

/** Passes each call on to a copy of the state machine: see {@link MirrorListener#feeding}. */
final class MachineFeed implements MirrorListener, SnapshotLoader
{
    /** The index of a copy that has a part of a snapshot. */
    static final long NOWHERE = -1;

    private final StateMachine machine;
    private final PlainReply reply = new PlainReply();
    /** The entry that the copy needs next, and the calls that it has got of that entry. */
    private long nextIndex = 1;
    private int callCount;
    private int version;
    /** Whether a snapshot has begun whose version is not known yet. */
    private boolean isLoadDue;
    private SnapshotLoader loader;
    /** What the copy has thrown; null while it is sound. */
    private Throwable failure;

    MachineFeed(final StateMachine machine)
    {
        this.machine = machine;
        machine.onStart(new IdleServices());
    }

    /** Throws unless the copy can go on at a subscriber's position. */
    void checkAt(final long index, final int calls)
    {
        if (null != failure)
        {
            throw new IllegalStateException("the copy of the state machine has thrown, and may contain a part of " +
                "that call: feed a new copy from index 1", failure);
        }
        if (index != nextIndex || calls != callCount)
        {
            throw new IllegalArgumentException("the subscriber is at index " + index + ", so the copy of the state " +
                "machine would miss calls or get them twice: feed a new copy from index 1, or a used one from the " +
                "position() of its last subscriber, and keep one listener for all polls");
        }
    }

    void onPolled(final long index, final int calls)
    {
        nextIndex = index;
        callCount = calls;
    }

    void onThrown(final Throwable thrown)
    {
        failure = thrown;
    }

    @Override
    public void onCommand(final CommandHeader header, final DirectBuffer buffer, final int offset, final int length)
    {
        machine.onCommand(header, buffer, offset, length, reply.clear());
    }

    @Override
    public void onTimer(final CommandHeader header, final long timerId)
    {
        machine.onTimer(header, timerId);
    }

    @Override
    public void onSessionOpened(final long sessionId, final long clusterTimeNs)
    {
        machine.onSessionOpened(sessionId, clusterTimeNs);
    }

    @Override
    public void onSessionClosed(final long sessionId, final long clusterTimeNs, final SessionEnd reason)
    {
        machine.onSessionClosed(sessionId, clusterTimeNs, reason);
    }

    @Override
    public void onNewTerm(final CommandHeader header)
    {
        // Nobody announces version 0.
        checkKnown(version);
        machine.onNewTerm(header);
    }

    @Override
    public void onRulesVersion(final int newVersion)
    {
        checkKnown(newVersion);
        if (newVersion != version)
        {
            machine.onRulesVersion(newVersion);
            version = newVersion;
        }
        loader = isLoadDue ? machine.onLoadSnapshot() : null;
        isLoadDue = false;
    }

    private void checkKnown(final int used)
    {
        if (used < machine.lowestRulesVersion() || used > machine.rulesVersion())
        {
            throw new IllegalStateException("the log has state machine version " + used + ", but this copy knows " +
                "only " + machine.lowestRulesVersion() + " to " + machine.rulesVersion() + ": run a build that has it");
        }
    }

    @Override
    public void onRulesVersionRaised(final CommandHeader header)
    {
        machine.onRulesVersionRaised(header);
    }

    @Override
    public void onStateLimit(final long maxBytes)
    {
        machine.onStateLimit(maxBytes);
    }

    @Override
    public void onSkipped(final CommandHeader header, final Callback callback, final long id)
    {
        machine.onSkipped(header, callback, id);
    }

    /** A state machine learns the version first, so it begins to load only in {@link #onRulesVersion}. */
    @Override
    public SnapshotLoader onSnapshot(final long wantedIndex, final long snapshotIndex)
    {
        isLoadDue = true;
        return this;
    }

    @Override
    public void onRecord(final DirectBuffer buffer, final int offset, final int length)
    {
        loader.onRecord(buffer, offset, length);
    }

    @Override
    public void onEnd()
    {
        loader.onEnd();
        loader = null;
    }

    /** The members fire the timers, send the messages and close the sessions. */
    private static final class IdleServices implements Services
    {
        @Override
        public long push(final long sessionId, final DirectBuffer buffer, final int offset, final int length)
        {
            return Unsent.NUMBER;
        }

        @Override
        public long publish(final long topic, final DirectBuffer buffer, final int offset, final int length)
        {
            return Unsent.NUMBER;
        }

        @Override
        public long lastPublished(final long topic)
        {
            return 0;
        }

        @Override
        public boolean schedule(final long timerId, final long deadlineNs)
        {
            return true;
        }

        @Override
        public boolean cancel(final long timerId)
        {
            return true;
        }

        @Override
        public boolean close(final long sessionId)
        {
            return true;
        }
    }
}
