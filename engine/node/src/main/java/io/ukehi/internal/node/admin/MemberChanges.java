package io.ukehi.internal.node.admin;

import io.ukehi.codecs.client.AdminCode;
import io.ukehi.codecs.client.AdminOperation;
import io.ukehi.internal.consensus.Raft;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.ReconfigurationOutcome;
import io.ukehi.internal.raft.Refusal;
import io.ukehi.internal.replica.Replica;
import io.ukehi.internal.settings.NodeAddress;
import io.ukehi.raft.Role;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Carries out an operator's changes of the members: turns a request into a configuration, passes it to Raft
 * ({@link Raft#reconfigure}), and answers when it is committed or has failed. One change runs at a time. A repeated
 * request for it gets the same answer, and one for a completed change gets {@link AdminCode#DONE}. So an operator may
 * repeat a request, also to the next leader.
 * <p>
 * <b>A change that would lose the quorum is refused.</b> A majority of the new voters must have answered within an
 * election timeout, or be new members, which catch up before they vote.
 * <p>
 * Only the duty-cycle thread uses this class. Changes are rare, so it may allocate.
 */
public final class MemberChanges
{
    private static final int NOBODY = 0;

    /**
     * Greatest number of callers that wait for one change. If there are more, the oldest get the answer
     * {@link AdminCode#IN_PROGRESS}.
     */
    private static final int MAX_ANSWERS = 16;

    private final int nodeId;
    private final Replica replica;
    private final Raft raft;
    private final long timeoutNs;
    private final List<NodeAdmin.Answer> answers = new ArrayList<>();
    /** The change that was requested but has not begun, because earlier entries are not committed yet. */
    private Configuration waiting;
    private long waitingUntilNs;
    /** The change that has begun. */
    private Configuration inFlight;
    /** The members at the time of the request. Repeated requests are compared with them. */
    private Configuration before;

    /**
     * @param nodeId    the id of this member.
     * @param replica   the replica of this node.
     * @param timeoutNs how long a change may wait for an earlier one.
     */
    MemberChanges(final int nodeId, final Replica replica, final long timeoutNs)
    {
        this.nodeId = nodeId;
        this.replica = replica;
        this.raft = replica.raft();
        this.timeoutNs = timeoutNs;
    }

    /**
     * Changes the members.
     *
     * @param operation a change of the members.
     * @param targetId  id of the affected member.
     * @param member    the new node as {@code ID=HOST:PEERPORT:CLIENTPORT}.
     * @param nowNs     monotonic.
     * @param answer    called once: now, or when the change has ended.
     */
    void change(
        final AdminOperation operation,
        final int targetId,
        final String member,
        final long nowNs,
        final NodeAdmin.Answer answer)
    {
        if (Role.LEADER != raft.role())
        {
            answer.onEnded(AdminCode.NOT_LEADER);
            return;
        }
        final Configuration target;
        try
        {
            target = target(operation, targetId, member);
        }
        catch (final IllegalArgumentException ex)
        {
            answer.onEnded(AdminCode.INVALID, ex.getMessage());
            return;
        }
        if (null == target)
        {
            answer.onEnded(AdminCode.NO_SUCH_MEMBER, "there is no member " + targetId);
        }
        else if (isBusyWithAnother(target))
        {
            answer.onEnded(AdminCode.IN_PROGRESS,
                "the members are being changed to " + (null == inFlight ? waiting : inFlight));
        }
        else
        {
            take(target, nowNs, answer);
        }
    }

    boolean isBusy()
    {
        return null != waiting || null != inFlight;
    }

    private boolean isBusyWithAnother(final Configuration target)
    {
        return (null != waiting && !waiting.equals(target)) || (null != inFlight && !inFlight.equals(target));
    }

    private void take(final Configuration target, final long nowNs, final NodeAdmin.Answer answer)
    {
        if (!isBusy())
        {
            final String loss = quorumLoss(target);
            if (null != loss)
            {
                answer.onEnded(AdminCode.WOULD_LOSE_QUORUM, loss);
                return;
            }
            before = raft.configuration();
            waiting = target;
            waitingUntilNs = nowNs + timeoutNs;
        }
        if (answers.size() == MAX_ANSWERS)
        {
            answers.remove(0).onEnded(AdminCode.IN_PROGRESS);
        }
        answers.add(answer);
        doWork(nowNs);
    }

    /** The configuration after a change; null if there is no such member. */
    private Configuration target(final AdminOperation operation, final int targetId, final String member)
    {
        final Configuration current = (null == before ? raft.configuration() : before).settled();
        return switch (operation)
        {
            case ADD_MEMBER ->
            {
                final NodeAddress added = address(member, current, NOBODY);
                yield current.plusVoter(added.id(), added.endpoint());
            }
            case ADD_LEARNER ->
            {
                final NodeAddress added = address(member, current, NOBODY);
                yield current.plusLearner(added.id(), added.endpoint());
            }
            case REMOVE_MEMBER -> removed(current, targetId);
            case REPLACE_MEMBER -> replaced(current, targetId, member);
            case PROMOTE_MEMBER ->
                current.isMember(targetId) ? current.plusVoter(targetId, current.endpoint(targetId)) : null;
            default -> throw new IllegalArgumentException(operation + " changes no members");
        };
    }

    /** A repeated request changes nothing, but waits until the earlier one is committed. */
    private Configuration removed(final Configuration current, final int targetId)
    {
        if (current.isMember(targetId))
        {
            return current.minus(targetId);
        }
        return raft.hasBeenMember(targetId) ? current : null;
    }

    private Configuration replaced(final Configuration current, final int targetId, final String member)
    {
        final NodeAddress added = address(member, current, targetId);
        if (!current.isMember(targetId))
        {
            // The request is a repetition of a completed one.
            final boolean isThere = added.endpoint().equals(current.endpoint(added.id()));
            return isThere && raft.hasBeenMember(targetId) ? current : null;
        }
        return current.replace(targetId, added.id(), added.endpoint());
    }

    private static NodeAddress address(final String member, final Configuration current, final int replacedId)
    {
        final List<String> problems = new ArrayList<>();
        final List<NodeAddress> parsed = NodeAddress.parse(member, problems);
        if (parsed.size() != 1 || !problems.isEmpty())
        {
            throw new IllegalArgumentException(problems.isEmpty() ? "name exactly one member" : problems.get(0));
        }
        final NodeAddress address = parsed.get(0);
        for (final int id : current.members())
        {
            final NodeAddress other = NodeAddress.of(id, current.endpoint(id));
            if (id != address.id() && id != replacedId && null != other)
            {
                address.checkNoSharedPort(other, problems);
                if (NodeAddress.isWildcard(other.host()))
                {
                    problems.add("member " + id + " is at " + other.host() + ", where a new member cannot reach it: " +
                        "first \"ukehi members add " + id + "=HOST:" + other.peerPort() + ":" + other.clientPort() +
                        "\"");
                }
            }
        }
        if (!problems.isEmpty())
        {
            throw new IllegalArgumentException(problems.get(0));
        }
        return address;
    }

    /** Why a configuration could lose its quorum; null if it would not. */
    private String quorumLoss(final Configuration target)
    {
        final int[] silent = Arrays.stream(target.voters())
            .filter(id -> id != nodeId && raft.configuration().isVoter(id) && !raft.isHeard(id)).toArray();
        return 2 * silent.length < target.voters().length ? null : named(Arrays.stream(silent)) +
            (1 == silent.length ? " does" : " do") + " not answer, so the remaining voters would have no majority: " +
            "start, remove or replace the silent members first";
    }

    /** Begins a waiting change as soon as possible. Returns work done. */
    int doWork(final long nowNs)
    {
        if (null == waiting)
        {
            return 0;
        }
        final Configuration target = waiting;
        // Set before the change begins, because a change without effect may end within this call.
        inFlight = target;
        final long result = raft.reconfigure(target);
        if (result >= 0)
        {
            waiting = null;
            return 1;
        }
        inFlight = null;
        if (Refusal.NOT_LEADER.is(result))
        {
            end(AdminCode.NOT_LEADER, "");
            return 1;
        }
        if (nowNs - waitingUntilNs >= 0)
        {
            end(AdminCode.IN_PROGRESS, delayOf(raft, result));
            return 1;
        }
        return 0;
    }

    /** Tells an operator why the leader could not append a configuration in time. */
    static String delayOf(final Raft raft, final long refusal)
    {
        return Refusal.STORAGE_FULL.is(refusal) ? "the leader's disk is full" :
            0 == raft.commitIndex() ? "the cluster waits for all its members to begin: try again" :
            "the leader has not committed an earlier change yet: try again";
    }

    /** See {@link io.ukehi.internal.raft.RaftEvents#onReconfigured}. */
    void onReconfigured(final ReconfigurationOutcome outcome)
    {
        if (null != inFlight)
        {
            switch (outcome)
            {
                case DONE -> end(AdminCode.DONE, "");
                case NEWCOMER_SILENT -> end(AdminCode.NOT_CAUGHT_UP, newVoters() + " was silent, or did not catch " +
                    "up and pass a check: it stays a learner. See whether it runs, and what its log says. " +
                    "If it was still starting, try again");
                case NEWCOMER_LACKS_VERSION -> end(AdminCode.NOT_CAUGHT_UP, newVoters() + " does not know state " +
                    "machine version " + raft.configuration().rulesVersion() + ", which is in force: it stays a " +
                    "learner. Start it with the build of the other members");
                case NEWCOMER_TOO_SMALL -> end(AdminCode.NOT_CAUGHT_UP, Arrays.stream(inFlight.voters())
                    .filter(id -> !before.isVoter(id) && null != raft.limits().lackOf(id))
                    .mapToObj(id -> "member " + id + " stays a learner, because it " + raft.limits().lackOf(id))
                    .collect(Collectors.joining(". ")));
                case QUORUM_IN_DOUBT -> end(AdminCode.WOULD_LOSE_QUORUM,
                    "most of " + named(Arrays.stream(inFlight.voters())) +
                    " are DOUBTFUL or silent: remove or replace those first");
                case LEADERSHIP_LOST -> end(AdminCode.NOT_LEADER, "");
            }
        }
    }

    private String newVoters()
    {
        return named(Arrays.stream(inFlight.voters()).filter(id -> !before.isVoter(id)));
    }

    /** A bare id would read as a count. */
    private static String named(final IntStream ids)
    {
        return ids.mapToObj(id -> "member " + id).collect(Collectors.joining(" and "));
    }

    /** The node stops. */
    void close()
    {
        end(AdminCode.STOPPED, "");
    }

    private void end(final AdminCode code, final String text)
    {
        waiting = null;
        inFlight = null;
        before = null;
        final List<NodeAdmin.Answer> told = List.copyOf(answers);
        answers.clear();
        told.forEach(answer -> answer.onEnded(code, text));
    }

    /** The members as text: {@code ID=ENDPOINT STATE MATCH CONTACT log:LOGID} of each, separated by commas. */
    String describe()
    {
        final Configuration members = raft.configuration();
        final StringBuilder text = new StringBuilder();
        for (final int id : members.members())
        {
            text.append(text.isEmpty() ? "" : ",").append(id).append('=').append(members.endpoint(id))
                .append(' ').append(stateOf(members, id));
            if (Role.LEADER == raft.role())
            {
                final boolean isSelf = id == nodeId;
                text.append(' ').append(isSelf ? replica.log().durableIndex() : raft.matchIndex(id))
                    .append(isSelf ? " leads" : raft.hasAnswered(id) ? " heard" : " silent");
            }
            if (Configuration.NO_LOG != members.logId(id))
            {
                text.append(" log:").append(Long.toHexString(members.logId(id)));
            }
        }
        return text.toString();
    }

    /** Whether a member is a voter, a learner, or leaving. */
    public static String stateOf(final Configuration members, final int id)
    {
        if (!members.settled().isMember(id))
        {
            return "leaving";
        }
        return members.isVoter(id) ? "voter" : "learner";
    }
}
