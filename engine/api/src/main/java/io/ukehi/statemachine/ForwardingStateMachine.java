package io.ukehi.statemachine;

import io.ukehi.raft.Role;
import java.util.Objects;
import org.agrona.DirectBuffer;

/**
 * Passes every call on to another state machine. Extend it to add something, such as metrics, and call {@code super} in
 * the methods that you override. A wrapper that implements {@link StateMachine} itself silently hides each method that
 * it forgets or that a later release adds.
 * <p>
 * An exception of the wrapper's own code stops the node, also if the other machine lets its commands fail alone. If
 * the wrapper has replicated state of its own, override {@link #undoCallback()} to undo that too.
 */
public abstract class ForwardingStateMachine implements StateMachine
{
    private final StateMachine delegate;

    protected ForwardingStateMachine(final StateMachine delegate)
    {
        this.delegate = Objects.requireNonNull(delegate, "delegate");
    }

    /** The node calls only {@link #onStart(Services)}, so override that method. */
    @Override
    public final void onStart()
    {
        delegate.onStart();
    }

    @Override
    public void onStart(final Services services)
    {
        delegate.onStart(services);
    }

    @Override
    public int maxReplyLength()
    {
        return delegate.maxReplyLength();
    }

    @Override
    public void onMemoryPlan(final int groups, final long nodeBytes)
    {
        delegate.onMemoryPlan(groups, nodeBytes);
    }

    @Override
    public long stateCapacity()
    {
        return delegate.stateCapacity();
    }

    @Override
    public long stateSize()
    {
        return delegate.stateSize();
    }

    @Override
    public void onStateLimit(final long maxBytes)
    {
        delegate.onStateLimit(maxBytes);
    }

    @Override
    public int rulesVersion()
    {
        return delegate.rulesVersion();
    }

    @Override
    public int lowestRulesVersion()
    {
        return delegate.lowestRulesVersion();
    }

    @Override
    public void onRulesVersion(final int version)
    {
        delegate.onRulesVersion(version);
    }

    @Override
    public void onRulesVersionRaised(final CommandHeader header)
    {
        delegate.onRulesVersionRaised(header);
    }

    @Override
    public void onCommand(
        final CommandHeader header, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        delegate.onCommand(header, buffer, offset, length, reply);
    }

    @Override
    public void onTimer(final CommandHeader header, final long timerId)
    {
        delegate.onTimer(header, timerId);
    }

    @Override
    public boolean onQuery(
        final long index, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        return delegate.onQuery(index, buffer, offset, length, reply);
    }

    @Override
    public void onSessionOpened(final long sessionId, final long clusterTimeNs)
    {
        delegate.onSessionOpened(sessionId, clusterTimeNs);
    }

    /** The node calls only {@link #onSessionClosed(long, long, SessionEnd)}, so override that method. */
    @Override
    public final void onSessionClosed(final long sessionId, final long clusterTimeNs)
    {
        delegate.onSessionClosed(sessionId, clusterTimeNs);
    }

    @Override
    public void onSessionClosed(final long sessionId, final long clusterTimeNs, final SessionEnd reason)
    {
        delegate.onSessionClosed(sessionId, clusterTimeNs, reason);
    }

    @Override
    public void onNewTerm(final CommandHeader header)
    {
        delegate.onNewTerm(header);
    }

    @Override
    public int doBackgroundWork(final long nowNs)
    {
        return delegate.doBackgroundWork(nowNs);
    }

    @Override
    public void onRoleChange(final Role role, final long term)
    {
        delegate.onRoleChange(role, term);
    }

    @Override
    public SnapshotTask onTakeSnapshot()
    {
        return delegate.onTakeSnapshot();
    }

    @Override
    public boolean isAppliedDuringSnapshot()
    {
        return delegate.isAppliedDuringSnapshot();
    }

    @Override
    public SnapshotLoader onLoadSnapshot()
    {
        return delegate.onLoadSnapshot();
    }

    @Override
    public long stateDigest()
    {
        return delegate.stateDigest();
    }

    @Override
    public void tableDigests(final TableDigests digests)
    {
        delegate.tableDigests(digests);
    }

    @Override
    public boolean undoCallback()
    {
        return delegate.undoCallback();
    }

    @Override
    public void onSkipped(final CommandHeader header, final Callback callback, final long id)
    {
        delegate.onSkipped(header, callback, id);
    }

    @Override
    public void onStop()
    {
        delegate.onStop();
    }
}
