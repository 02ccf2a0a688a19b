package io.ukehi.tap;

import io.ukehi.internal.observe.Unsent;
import io.ukehi.statemachine.Callback;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.Services;
import io.ukehi.statemachine.SessionEnd;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.statemachine.StateMachine;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;

/** Passes each call on to a copy of the state machine: see {@link MirrorListener#feeding}. */
final class MachineFeed implements MirrorListener
{
    private final StateMachine machine;
    private final Reply reply = new UnsentReply();

    /** Whether a subscriber has polled with this listener. Until then the machine is empty. */
    boolean isBegun;

    MachineFeed(final StateMachine machine)
    {
        this.machine = machine;
        machine.onStart(new IdleServices());
    }

    @Override
    public void onCommand(final CommandHeader header, final DirectBuffer buffer, final int offset, final int length)
    {
        reply.length(0);
        machine.onCommand(header, buffer, offset, length, reply);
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
        machine.onNewTerm(header);
    }

    @Override
    public void onRulesVersion(final int version)
    {
        if (version > machine.rulesVersion())
        {
            throw new IllegalStateException("the cluster uses state machine version " + version + ", but this copy " +
                "knows only up to " + machine.rulesVersion() + ": run the members' build");
        }
        machine.onRulesVersion(version);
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

    @Override
    public SnapshotLoader onSnapshot(final long wantedIndex, final long snapshotIndex)
    {
        return machine.onLoadSnapshot();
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

    private static final class UnsentReply implements Reply
    {
        private final ExpandableArrayBuffer bytes = new ExpandableArrayBuffer();
        private int length;

        @Override
        public MutableDirectBuffer buffer(final int capacity)
        {
            bytes.checkLimit(capacity);
            return bytes;
        }

        @Override
        public void length(final int newLength)
        {
            length = newLength;
        }

        @Override
        public int length()
        {
            return length;
        }
    }
}
