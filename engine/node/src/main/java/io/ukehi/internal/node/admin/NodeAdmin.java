package io.ukehi.internal.node.admin;

import io.ukehi.codecs.client.AdminCode;
import io.ukehi.codecs.client.AdminOperation;
import io.ukehi.internal.consensus.Raft;
import io.ukehi.internal.node.monitoring.NodeEvents;
import io.ukehi.internal.node.resources.MemberLinks;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.ReconfigurationOutcome;
import io.ukehi.internal.replica.Replica;
import io.ukehi.raft.Role;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.NanoClock;

/**
 * Handles operators' requests from clients and from the embedding program. Only the duty-cycle thread uses it. Such
 * requests are rare, so it may allocate.
 * <p>
 * A client repeats its request until it gets an answer. So <b>a request whose aim is reached, or is being pursued, gets
 * the answer of the first one</b>. Only the client can tell that of a step down, since it means the leader of one term.
 */
public final class NodeAdmin
{
    /** Gets the answer to a request. */
    public interface Answer
    {
        /** @param text an explanation for people; may be empty. */
        void onEnded(AdminCode code, String text);

        default void onEnded(final AdminCode code)
        {
            onEnded(code, "");
        }
    }

    /** For {@link AdminOperation#TRANSFER_LEADERSHIP}: to the voter whose log is closest. */
    private static final int ANYBODY = 0;

    private final int nodeId;
    private final Replica replica;
    private final Raft raft;
    private final MemberLinks links;
    private final MemberChanges changes;
    private final VersionChanges versions;
    private final NodeEvents events;
    private final NanoClock clock;
    private final LearnerDelay learners = new LearnerDelay();
    private long learnerDelayNs;
    private boolean isReplacedTold;
    private String lastRequest;

    /** @param timeoutNs how long a change of the members may wait for an earlier one. */
    public NodeAdmin(
        final int nodeId,
        final Replica replica,
        final MemberLinks links,
        final long timeoutNs,
        final NodeEvents events,
        final NanoClock clock)
    {
        this.nodeId = nodeId;
        this.replica = replica;
        this.raft = replica.raft();
        this.links = links;
        this.changes = new MemberChanges(nodeId, replica, timeoutNs);
        this.versions = new VersionChanges(raft, timeoutNs);
        this.events = events;
        this.clock = clock;
    }

    /**
     * Carries out a request.
     *
     * @param operation requested operation.
     * @param targetId  id of the affected member, or the state machine version, if any.
     * @param member    the new node as {@code ID=HOST:PEERPORT:CLIENTPORT}, if any.
     * @param answer    called once: now, or when a change of the configuration has ended.
     */
    public void ask(final AdminOperation operation, final int targetId, final String member, final Answer answer)
    {
        final String request = ("operator's request: " + operation.name().toLowerCase(Locale.ROOT).replace('_', ' ') +
            (targetId > 0 ? " " + targetId : "") + " " + member).strip();
        // Clients repeat a request while they wait for its end.
        if (AdminOperation.LIST_MEMBERS != operation && !(changes.isBusy() && request.equals(lastRequest)))
        {
            lastRequest = request;
            events.info(request.replaceAll("\\p{Cc}", " "));
        }
        if (replica.isRecovering())
        {
            answer.onEnded(AdminCode.RECOVERING);
            return;
        }
        switch (operation)
        {
            case TAKE_SNAPSHOT -> answer.onEnded(replica.takeSnapshot() ? AdminCode.STARTED : AdminCode.UNSUPPORTED);
            case STEP_DOWN -> answer.onEnded(raft.stepDown() ? AdminCode.STARTED : AdminCode.NOT_LEADER);
            case TRANSFER_LEADERSHIP -> transfer(targetId, answer);
            case ADD_MEMBER, ADD_LEARNER, REMOVE_MEMBER, REPLACE_MEMBER, PROMOTE_MEMBER ->
                changes.change(operation, targetId, member, clock.nanoTime(), answer);
            case HOLD_RULES_VERSION -> versions.hold(clock.nanoTime(), answer);
            case RAISE_RULES_VERSION -> versions.raise(targetId, clock.nanoTime(), answer);
            case RELEASE_RULES_VERSION -> versions.release(clock.nanoTime(), answer);
            case LIST_MEMBERS -> answer.onEnded(AdminCode.DONE, changes.describe());
            // ClientService lists the senders.
            case LIST_SENDERS, NULL_VAL -> answer.onEnded(AdminCode.UNSUPPORTED);
        }
    }

    /** Begins to transfer leadership because the node is being closed, which no operator has asked for. */
    public void handOverBeforeClose(final Answer answer)
    {
        final AdminCode code = transferTo(ANYBODY);
        if (AdminCode.STARTED == code)
        {
            events.info("hands over leadership, because it is closing");
        }
        answer.onEnded(code);
    }

    private void transfer(final int targetId, final Answer answer)
    {
        final boolean isForPeer = Role.LEADER == raft.role() && !raft.isTransferring() && nodeId != targetId &&
            raft.configuration().isVoter(targetId);
        if (isForPeer && !raft.isHeard(targetId))
        {
            answer.onEnded(AdminCode.NOT_CAUGHT_UP,
                "member " + targetId + " is not heard by the leader: start it, or open the peer ports");
        }
        else if (isForPeer && raft.isBehind(targetId))
        {
            answer.onEnded(AdminCode.NOT_CAUGHT_UP, "member " + targetId + " has too many entries to apply, and " +
                "clients would wait for that: try again when \"ukehi status\" shows that it has caught up");
        }
        else
        {
            answer.onEnded(transferTo(targetId));
        }
    }

    private AdminCode transferTo(final int targetId)
    {
        if (Role.LEADER != raft.role())
        {
            return AdminCode.NOT_LEADER;
        }
        if (raft.isTransferring())
        {
            return raft.isTransferringTo(targetId) ? AdminCode.STARTED : AdminCode.BUSY;
        }
        final boolean isBegun = nodeId == targetId ||
            (ANYBODY == targetId ? raft.transferLeadershipToAnybody() : raft.transferLeadership(targetId));
        return isBegun ? AdminCode.STARTED : AdminCode.NO_SUCH_MEMBER;
    }

    /** Returns the work done. */
    public int doWork(final long nowNs)
    {
        final long lastIndex = replica.log().lastIndex();
        long learnedIndex = lastIndex;
        if (Role.LEADER == raft.role())
        {
            for (final int id : raft.configuration().learners())
            {
                // A leader that has made itself a learner leads until that is committed.
                learnedIndex = id == nodeId ? learnedIndex : Math.min(learnedIndex, raft.matchIndex(id));
            }
        }
        learnerDelayNs = learners.update(learnedIndex, lastIndex, nowNs);
        return changes.doWork(nowNs) + versions.doWork(nowNs) + links.doWork(raft, nowNs);
    }

    /** See {@link LearnerDelay}. 0 if this member does not lead. */
    public long learnerDelayMs()
    {
        return TimeUnit.NANOSECONDS.toMillis(learnerDelayNs);
    }

    public void onConfiguration(final Configuration configuration, final long index)
    {
        links.onConfiguration(configuration, index);
        if (raft.isReplaced() && !isReplacedTold)
        {
            links.onReplaced(nodeId);
        }
        isReplacedTold = raft.isReplaced();
    }

    public void onReconfigured(final ReconfigurationOutcome outcome)
    {
        changes.onReconfigured(outcome);
    }

    /** The node stops. */
    public void close()
    {
        changes.close();
        versions.close();
    }
}
