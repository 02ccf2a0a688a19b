package io.ukehi.node;

import io.ukehi.codecs.client.ConnectCode;
import io.ukehi.codecs.client.QueryCode;
import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.internal.ErrorLog;
import io.ukehi.internal.EventHistory;
import io.ukehi.internal.EventLine;
import io.ukehi.internal.Stage;
import io.ukehi.internal.aeron.NodeDriver;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.RaftListener;
import io.ukehi.internal.raft.ReconfigurationOutcome;
import io.ukehi.internal.replica.Replica;
import io.ukehi.internal.replica.ReplicaListener;
import io.ukehi.internal.statemachine.EntryHeader;
import io.ukehi.internal.statemachine.SessionState;
import io.ukehi.log.StorageException;
import io.ukehi.raft.Role;
import org.agrona.DirectBuffer;

/**
 * Passes on what happens in the replica: answers to clients and the embedding program, and news for operators.
 * Duty-cycle thread.
 */
final class ReplicaEvents implements ReplicaListener
{
    private final int memberId;
    private final NodeDriver driver;
    private final NodeAeron aeron;
    private final NodeCounters counters;
    private final ErrorLog errors;
    private final EmbeddedCommands commands;
    private final EmbeddedRequests requests;
    private final EventHistory events;
    /** The newest members in the log, committed or not. For any thread. */
    volatile Configuration configuration = Configuration.NONE;
    private Replica replica;
    private NodeAdmin admin;
    private Role role = Role.FOLLOWER;
    /** Whether this node has known a leader since its start. */
    boolean hasKnownLeader;
    /** Messages and entries that no correct member sends or writes. */
    long refusedCount;
    /** Damaged entries that were repaired. */
    long repairCount;

    ReplicaEvents(final NodeParts parts, final int memberId)
    {
        this.memberId = memberId;
        driver = parts.driver;
        aeron = parts.aeron;
        counters = parts.counters;
        errors = parts.errors;
        commands = parts.commands;
        requests = parts.requests;
        events = parts.events;
    }

    /** Sets the parts that need this one themselves. */
    void wire(final Replica newReplica, final NodeAdmin newAdmin)
    {
        replica = newReplica;
        admin = newAdmin;
        configuration = replica.raft().configuration();
    }

    @Override
    public void onRecovered()
    {
        counters.set(NodeCounters.Kind.ROLE, ClientService.roleOf(replica.raft()).value());
        aeron.gateway().onLeader(replica.raft().term(), RaftListener.NO_LEADER, false, false);
    }

    @Override
    public void onRoleChange(final Role newRole, final long term, final int leaderId)
    {
        role = newRole;
        hasKnownLeader |= RaftListener.NO_LEADER != leaderId;
        counters.set(NodeCounters.Kind.ROLE, ClientService.roleOf(replica.raft()).value());
        counters.set(NodeCounters.Kind.TERM, term);
        counters.set(NodeCounters.Kind.LEADER_ID, leaderId);
        aeron.gateway().onLeader(term, leaderId, Role.LEADER == newRole, false);
        events.add(EventLine.Level.INFO, switch (newRole)
        {
            case LEADER -> "leads in term " + term;
            case CANDIDATE -> "stands for election in term " + term;
            case PRE_CANDIDATE -> "hears no leader";
            case FOLLOWER -> RaftListener.NO_LEADER == leaderId ?
                "waits for a leader in term " + term : "follows member " + leaderId + " in term " + term;
        });
    }

    @Override
    public void onConfiguration(final Configuration newConfiguration, final long index)
    {
        configuration = newConfiguration;
        events.add(EventLine.Level.INFO, "the voters are " + newConfiguration + " by entry " + index);
        admin.onConfiguration(newConfiguration, index);
    }

    @Override
    public void onReconfigured(final Configuration target, final ReconfigurationOutcome outcome)
    {
        admin.onReconfigured(outcome);
    }

    @Override
    public void onCommitTold()
    {
        // A driver on this thread sends nothing while the state machine is busy.
        driver.flush();
    }

    @Override
    public void onStateDifference(final long index)
    {
        errors.onError(new IllegalStateException("the states of members differ at index " + index +
            ": their state machines are of different versions or not deterministic, or memory is faulty." +
            (replica.raft().digests().isDisputed() ? " No majority has one state: member " + memberId +
            " answers only stale queries until one has" : "")));
    }

    @Override
    public void onRefused(final int fromId, final String reason)
    {
        refusedCount++;
    }

    @Override
    public void onDamage(final long index)
    {
        if (index > 0)
        {
            errors.onError(new StorageException("entry " + index + " of the log is damaged on the disk of member " +
                memberId + ". It asks the others for it. Peers and the state machine wait if they need it"));
        }
    }

    @Override
    public void onRepaired(final long index, final int fromId)
    {
        repairCount++;
        events.add(EventLine.Level.INFO, "a damaged entry was repaired from member " + fromId);
    }

    @Override
    public void onCommitted(
        final EntryHeader header,
        final DirectBuffer reply,
        final int offset,
        final int length,
        final boolean isProposedHere)
    {
        if (header.sessionId() == commands.sessionId())
        {
            commands.onEnded(
                header.correlationId(), CommandOutcome.COMMITTED, header.index(), header.fencingToken(),
                reply, offset, length);
        }
        else if (header.sessionId() > 0 && (isProposedHere || Role.LEADER == role))
        {
            Stage.APPLY.mark(header.index());
            // This leader also answers commands of the one before, if their client is connected here now.
            aeron.gateway().reply(
                header.clientId(), header.correlationId(), ReplyCode.COMMITTED, header.index(),
                header.fencingToken(), reply, offset, length);
        }
    }

    @Override
    public void onSuperseded(final long sessionId, final long correlationId)
    {
        // A client sends unanswered commands again, to the next leader.
        if (sessionId == commands.sessionId())
        {
            commands.onEnded(correlationId, CommandOutcome.SUPERSEDED);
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
        if (sessionId == commands.sessionId())
        {
            requests.onQueryEnded(correlationId, code, index, reply, offset, length);
        }
        else
        {
            aeron.gateway().queryReply(sessionId, correlationId, code, index, reply, offset, length);
        }
    }

    @Override
    public void onAbandoned(final long sessionId, final long correlationId)
    {
        // A client notices the loss of its connection.
        if (sessionId == commands.sessionId())
        {
            commands.onEnded(correlationId, CommandOutcome.UNKNOWN);
        }
    }

    @Override
    public void onMalformed(final long index, final long term, final int payloadLength)
    {
        refusedCount++;
    }

    @Override
    public void onSessionOpened(final long clientId, final SessionState session)
    {
        if (Role.LEADER == role)
        {
            if (null == session)
            {
                aeron.gateway().sessionOpened(clientId, 0, 0, ConnectCode.SESSION_LIMIT, 0);
            }
            else
            {
                aeron.gateway().sessionOpened(
                    clientId, session.id(), session.replyLimit(), ConnectCode.OK, session.timeoutNs());
            }
        }
    }

    @Override
    public void onSessionClosed(final SessionState session, final boolean isExpired)
    {
        if (Role.LEADER == role && isExpired)
        {
            aeron.gateway().reject(session.clientId(), 0, ReplyCode.SESSION_LOST);
        }
    }

    @Override
    public void onShutOut(final SessionState session)
    {
        if (Role.LEADER == role)
        {
            // Index and token tell the client which replies and messages it can still fetch.
            aeron.gateway().reply(session.clientId(), 0, ReplyCode.SESSION_LOST, session.lastSequence() + 1,
                replica.pushes().lastOfSession(session.id()), session.replyBuffer(), 0, 0);
        }
    }

    @Override
    public void onRepeated(final SessionState session, final long sequence)
    {
        if (Role.LEADER == role)
        {
            aeron.gateway().reply(
                session.clientId(), sequence, ReplyCode.COMMITTED, session.replyIndex(sequence),
                session.replyToken(sequence), session.replyBuffer(), session.replyOffset(sequence),
                session.replyLength(sequence));
        }
    }

    @Override
    public void onNotTaken(final SessionState session, final long sequence)
    {
        if (Role.LEADER == role)
        {
            aeron.gateway().reject(session.clientId(), sequence, ReplyCode.REJECTED_BACK_PRESSURED);
        }
    }
}
