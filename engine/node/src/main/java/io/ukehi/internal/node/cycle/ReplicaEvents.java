package io.ukehi.internal.node.cycle;

import io.ukehi.codecs.client.NodeRole;
import io.ukehi.codecs.client.QueryCode;
import io.ukehi.internal.aeron.member.NodeDriver;
import io.ukehi.internal.client.Codes;
import io.ukehi.internal.consensus.Raft;
import io.ukehi.internal.consensus.RulesControl;
import io.ukehi.internal.node.NodeAccess;
import io.ukehi.internal.node.embedding.EmbeddedCommands;
import io.ukehi.internal.node.embedding.EmbeddedRequests;
import io.ukehi.internal.node.monitoring.CounterValues;
import io.ukehi.internal.node.monitoring.LimitedReports;
import io.ukehi.internal.node.monitoring.NodeEvents;
import io.ukehi.internal.node.monitoring.RefusedMessages;
import io.ukehi.internal.node.resources.NodeAeron;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.RaftListener;
import io.ukehi.internal.raft.ReconfigurationOutcome;
import io.ukehi.internal.replica.Replica;
import io.ukehi.internal.report.ErrorLog;
import io.ukehi.internal.report.VersionText;
import io.ukehi.internal.service.ClientReplies;
import io.ukehi.internal.service.ClientService;
import io.ukehi.internal.statemachine.EntryHeader;
import io.ukehi.log.StorageException;
import io.ukehi.node.ClusterException;
import io.ukehi.node.CommandOutcome;
import io.ukehi.node.NodeContext;
import io.ukehi.node.NodeCounters;
import io.ukehi.raft.MemberState;
import io.ukehi.raft.Role;
import io.ukehi.statemachine.QueryFailedException;
import io.ukehi.statemachine.StateMachineException;
import io.ukehi.statemachine.VersionNotInForceException;
import java.util.HashSet;
import java.util.Set;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;

/**
 * Passes on what happens in the replica: answers to clients and the embedding program, and events for operators. Only
 * the duty-cycle thread uses it.
 */
public final class ReplicaEvents extends ClientReplies
{
    private final int memberId;
    private final NodeReplica owner;
    private final NodeDriver driver;
    private final CounterValues counters;
    private final ErrorLog errors;
    private final EmbeddedCommands commands;
    private final EmbeddedRequests requests;
    private final NodeEvents events;
    private final LimitedReports failedQueries;
    private final LimitedReports skippedEntries;
    private final LimitedReports failedCalls;
    private final LimitedReports otherStates;
    private final LimitedReports otherReplies;
    private final LimitedReports problems;
    private final Set<StackTraceElement> reportedPlaces = new HashSet<>();
    public final RefusedMessages refusals;
    /** Whether this node has known a leader since its start. */
    boolean hasKnownLeader;
    /** Messages and entries that no correct member sends or writes. */
    long refusedCount;
    /** Damaged entries that were repaired. */
    long repairCount;
    private boolean isPolicyShown;

    /** @param owner has the replica by the time that the first event comes. */
    public ReplicaEvents(
        final int memberId,
        final NodeReplica owner,
        final NodeAeron aeron,
        final CounterValues counters,
        final NodeEvents events,
        final EmbeddedCommands commands,
        final EmbeddedRequests requests,
        final NanoClock clock)
    {
        super(aeron::frontend);
        this.memberId = memberId;
        this.owner = owner;
        this.counters = counters;
        this.commands = commands;
        this.requests = requests;
        this.events = events;
        driver = aeron.driver;
        errors = events.errors;
        failedQueries = new LimitedReports(errors, clock);
        skippedEntries = new LimitedReports(errors, clock);
        failedCalls = new LimitedReports(errors, clock);
        otherStates = new LimitedReports(errors, clock);
        otherReplies = new LimitedReports(errors, clock);
        problems = new LimitedReports(errors, clock);
        refusals = new RefusedMessages(memberId, errors, clock);
    }

    @Override
    protected Replica replica()
    {
        return owner.replica;
    }

    @Override
    public void onRecovered()
    {
        final Raft raft = replica().raft();
        showRole(raft.term(), raft.leaderId());
        super.onRecovered();
    }

    @Override
    public void onRoleChange(final Role newRole, final long term, final int leaderId)
    {
        hasKnownLeader |= RaftListener.NO_LEADER != leaderId;
        showRole(term, leaderId);
        super.onRoleChange(newRole, term, leaderId);
    }

    /** Called in every cycle. Reports the state machine version at the start, and when it or its hold changes. */
    void showVersions()
    {
        final RulesControl rules = replica().raft().rules();
        final int held = rules.isHeld() ? 1 : 0;
        if (rules.inForce() != counters.get(NodeCounters.Kind.RULES_VERSION) ||
            held != counters.get(NodeCounters.Kind.RULES_VERSION_HELD) ||
            rules.highest() != counters.get(NodeCounters.Kind.HIGHEST_RULES_VERSION))
        {
            counters.set(NodeCounters.Kind.LOWEST_RULES_VERSION, rules.lowest());
            counters.set(NodeCounters.Kind.HIGHEST_RULES_VERSION, rules.highest());
            counters.set(NodeCounters.Kind.RULES_VERSION_HELD, held);
            counters.set(NodeCounters.Kind.RULES_VERSION, rules.inForce());
            events.info(VersionText.ofMember(rules.inForce(), rules.isHeld(), rules.lowest(), rules.highest()));
        }
    }

    /** Other state machines get snapshots by default, so an operator may not expect a log without a limit. */
    void showSnapshotPolicy()
    {
        if (!isPolicyShown && replica().takesSnapshotsOnlyOnRequest())
        {
            isPolicyShown = true;
            events.warn("this bridged service gets no snapshot unless you ask for one, so its log grows without a " +
                "limit. Set " + NodeContext.SNAPSHOT_ENTRIES_PROP_NAME + ", or run \"ukehi snapshot\" regularly");
        }
    }

    private void showRole(final long term, final int leaderId)
    {
        final NodeRole role = ClientService.roleOf(replica().raft());
        counters.set(NodeCounters.Kind.ROLE, role.value());
        counters.set(NodeCounters.Kind.TERM, term);
        counters.set(NodeCounters.Kind.LEADER_ID, leaderId);
        events.onRole(Codes.as(MemberState.class, role), term, leaderId);
    }

    @Override
    public void onConfiguration(final Configuration newConfiguration, final long index)
    {
        events.info("the voters are " + newConfiguration + " by entry " + index);
        owner.onConfiguration(newConfiguration, index);
        events.onConfiguration(newConfiguration);
    }

    @Override
    public void onReconfigured(final Configuration target, final ReconfigurationOutcome outcome)
    {
        owner.admin.onReconfigured(outcome);
    }

    @Override
    public void onCommitTold()
    {
        beforeLongWork();
    }

    @Override
    public void beforeLongWork()
    {
        // A driver on this thread sends nothing while the state machine is busy.
        driver.flush();
    }

    @Override
    public void onSnapshotsDiffer(final long index)
    {
        errors.onError(new IllegalStateException("the states of members differ at index " + index +
            ": their state machines are of different versions or not deterministic, or memory is faulty." +
            (replica().raft().snapshots().digests().isDisputed() ? " No majority has one state: member " + memberId +
            " answers only stale queries until one has" : "")));
    }

    @Override
    public void onStatesDiffer(final String message)
    {
        otherStates.report(ClusterException.class, () -> NodeAccess.get().clusterException(message));
    }

    @Override
    public void onRepliesDiffer(final String message)
    {
        otherReplies.report(ClusterException.class, () -> NodeAccess.get().clusterException(message));
    }

    @Override
    public void onCallFailed(final StateMachineException exception)
    {
        failedCalls.report(StateMachineException.class, () -> exception);
    }

    @Override
    public void onCallSkipped(final long index)
    {
        failedCalls.report(ClusterException.class, () -> NodeAccess.get().clusterException("member " + memberId +
            " passes over a command or an event of entry " + index +
            ", which has failed on a majority or is named in " +
            NodeContext.SKIP_ENTRY_PROP_NAME));
    }

    @Override
    public void onUndecided(final String message)
    {
        errors.onError(NodeAccess.get().clusterException(message));
    }

    @Override
    public void onReported(final Throwable problem)
    {
        // A flood of one problem must not hide another, which a machine may report only once.
        final StackTraceElement[] frames = problem.getStackTrace();
        if (problem instanceof VersionNotInForceException || frames.length > 0 && reportedPlaces.add(frames[0]))
        {
            errors.onError(problem);
        }
        else
        {
            problems.report(problem.getClass(), () -> problem);
        }
    }

    @Override
    public void onRefused(final int fromId, final String reason)
    {
        refusedCount++;
        refusals.onRefused(fromId, reason);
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
        events.info("a damaged entry was repaired from member " + fromId);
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
    }

    @Override
    public boolean wantsEachCommand()
    {
        return false;
    }

    @Override
    public void onFailed(final long sessionId, final long correlationId, final long index)
    {
        if (sessionId == commands.sessionId())
        {
            commands.onFailed(correlationId, index);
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
            super.onQuery(sessionId, correlationId, code, index, reply, offset, length);
        }
    }

    @Override
    public boolean isAnswerWanted(final long sessionId, final long correlationId)
    {
        return sessionId == commands.sessionId() ?
            requests.isAwaited(correlationId) : super.isAnswerWanted(sessionId, correlationId);
    }

    @Override
    public boolean hasRoomForAnswer(final long sessionId, final int length)
    {
        return sessionId == commands.sessionId() || super.hasRoomForAnswer(sessionId, length);
    }

    @Override
    public void onQueryFailed(final QueryFailedException failure)
    {
        failedQueries.report(QueryFailedException.class, () -> failure);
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
        skippedEntries.report(ClusterException.class, () -> NodeAccess.get().clusterException(
            "entry " + index + " of term " + term + " is too short for its type, so every member skips it. No " +
            "correct leader writes such an entry: keep the output of \"ukehi wal dump\", and check the member that " +
            "led in that term"));
    }
}
