package io.ukehi.sim.world;

import io.ukehi.codecs.client.QueryCode;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.ReconfigurationOutcome;
import io.ukehi.internal.replica.Replica;
import io.ukehi.internal.service.ClientReplies;
import io.ukehi.internal.statemachine.EntryHeader;
import io.ukehi.internal.statemachine.SessionState;
import io.ukehi.internal.statemachine.Sessions;
import io.ukehi.raft.Role;
import io.ukehi.sim.Violation;
import io.ukehi.sim.environment.Rule;
import io.ukehi.statemachine.QueryFailedException;
import org.agrona.DirectBuffer;

/**
 * Passes on what a node tells its clients and the program that embeds it, and checks that correct nodes complain of
 * nothing.
 */
final class NodeListener extends ClientReplies
{
    private final SimWorld world;
    private final SimNode node;

    NodeListener(final SimWorld world, final SimNode node)
    {
        super(() -> node.frontend().frontend);
        this.world = world;
        this.node = node;
    }

    @Override
    protected Replica replica()
    {
        return node.replica();
    }

    @Override
    public void onRoleChange(final Role role, final long term, final int leaderId)
    {
        Rule.check(Role.PRE_CANDIDATE != role || node.hasListenedInVain(),
            "a node stands when it has listened in vain for a timeout, however long it stood still", node.id(), term);
        world.onRoleChange(node, role, term, leaderId);
        super.onRoleChange(role, term, leaderId);
        final Sessions sessions = node.replica().sessions();
        for (int i = 0; Role.LEADER == role && i < sessions.count(); i++)
        {
            // A client would hide this: it closes a session whose command gets no reply.
            Rule.check(sessions.at(i).nextToPropose(term) == sessions.at(i).lastSequence() + 1,
                "a new leader takes the next command of each session", node.id(), sessions.at(i).id());
        }
    }

    @Override
    public void onConfiguration(final Configuration configuration, final long index)
    {
        world.members().onInForce(node, configuration, index);
        node.frontend().onConfiguration(configuration, index);
        if (node.isLeader())
        {
            world.users().onMembers(configuration);
        }
    }

    @Override
    public void onReconfigured(final Configuration target, final ReconfigurationOutcome outcome)
    {
        world.members().onEnded(node, target, outcome);
    }

    @Override
    public void onSnapshotsDiffer(final long index)
    {
        throw new Violation("states are the same at the same index: node " + node.id() + ", at " + index);
    }

    @Override
    public void onRefused(final int fromId, final String reason)
    {
        if (!node.isHearingDamage())
        {
            throw new Violation("correct nodes refuse nothing of one another (" + reason + "): node " + node.id() +
                " of node " + fromId);
        }
    }

    @Override
    public void onCommitted(
        final EntryHeader header,
        final DirectBuffer reply,
        final int offset,
        final int length,
        final boolean isProposedHere)
    {
        world.longCommands().onApplied(node, header.index());
        if (header.sessionId() > 0)
        {
            final Call call = world.calls().onApplied(node, header, Calls.bytes(reply, offset, length));
            world.workload().onCommitted(node, header, call.op, reply, offset, length);
            return;
        }
        final int op = (int)header.correlationId();
        world.workload().onCommitted(node, header, op, reply, offset, length);
        if (isProposedHere || Role.LEADER == node.raft().role())
        {
            world.workload().answer(node, op, reply, offset, length);
        }
    }

    @Override
    public void onFailed(final long sessionId, final long correlationId, final long index)
    {
        Rule.check(!world.dialect().isKeyValue() || world.workload().isDoomed((int)correlationId),
            "only a command that throws is called failed", node.id(), index);
        world.workload().onRejected(node, (int)correlationId);
    }

    @Override
    public void onSuperseded(final long sessionId, final long correlationId)
    {
        // A client with a session sends it again.
        if (sessionId < 0)
        {
            world.workload().onRejected(node, (int)correlationId);
        }
    }

    @Override
    public void onQuery(
        final long sessionId,
        final long correlationId,
        final QueryCode code,
        final long index,
        final DirectBuffer reply,
        final int offset,
        final int length)
    {
        if (0 == sessionId)
        {
            world.readers().onEnded(node, (int)correlationId, code, index, reply, offset, length);
        }
        else
        {
            super.onQuery(sessionId, correlationId, code, index, reply, offset, length);
        }
    }

    @Override
    public boolean isAnswerWanted(final long clientId, final long correlationId)
    {
        return 0 == clientId || super.isAnswerWanted(clientId, correlationId);
    }

    @Override
    public boolean hasRoomForAnswer(final long clientId, final int length)
    {
        return 0 == clientId || super.hasRoomForAnswer(clientId, length);
    }

    @Override
    public void onSessionOpened(final long clientId, final SessionState session)
    {
        Rule.check(null == session || clientId == session.clientId(), "a session is its client's", node.id(), 0);
        super.onSessionOpened(clientId, session);
    }

    @Override
    public void onRepeated(final SessionState session, final long sequence)
    {
        world.keys().onTime(node.replica().appliedClusterTimeNs());
        super.onRepeated(session, sequence);
    }

    @Override
    public void onQueryFailed(final QueryFailedException failure)
    {
        if (!(failure.getCause() instanceof User.Planned))
        {
            throw world.fail(new Violation(failure.toString(), failure));
        }
    }

    @Override
    public void onMalformed(final long index, final long term, final int payloadLength)
    {
        throw new Violation("a command without a sender: node " + node.id() + ", at " + index);
    }
}
