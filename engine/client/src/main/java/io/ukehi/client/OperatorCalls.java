package io.ukehi.client;

import io.ukehi.codecs.client.AdminOperation;
import io.ukehi.internal.client.ClientSettings;
import io.ukehi.internal.client.Codes;
import io.ukehi.internal.client.calls.Explanations;
import io.ukehi.internal.client.calls.WaitingCalls;
import io.ukehi.internal.client.cycle.ClientCore;
import io.ukehi.internal.client.leader.LeaderLink;
import io.ukehi.internal.client.link.Member;
import io.ukehi.internal.client.link.Members;
import io.ukehi.internal.client.reads.OperatorRequests;
import io.ukehi.raft.AdminOutcome;
import org.agrona.concurrent.NanoClock;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/** The calls of {@link UkehiClient} that ask members for their status or for an operation, and wait for the answer. */
final class OperatorCalls
{
    private static final long TRANSFER_PAUSE_NS = 100_000_000;
    private static final String WHEN = "while waiting for an operation";

    private final ClientCore core;
    private final ClientSettings settings;
    private final WaitingCalls<?> calls;
    private final Members members;
    private final LeaderLink leader;
    private final OperatorRequests requests;
    /** By the member's id: the answers to the latest call. */
    private final Map<Integer, MemberStatus> statuses = new HashMap<>();
    private final NanoClock clock;

    /** What the last answer has said besides its code. */
    String lastText = "";

    OperatorCalls(final ClientCore core, final WaitingCalls<?> calls)
    {
        this.core = core;
        this.calls = calls;
        settings = core.settings();
        members = core.members();
        leader = core.leader();
        requests = core.operatorRequests();
        clock = settings.nanoClock();
    }

    private Member member(final int id)
    {
        final Member member = members.withId(id);
        if (null == member)
        {
            throw new IllegalArgumentException("member " + id + " is not among the endpoints " + settings.endpoints());
        }
        return member;
    }

    MemberStatus status(final int memberId, final long timeoutNs)
    {
        askStatus(timeoutNs, member(memberId).id);
        if (member(memberId).hasOtherVersion())
        {
            throw ClientExceptions.INSTANCE.general(
                "member " + memberId + " " + member(memberId).describeVersion() + members.versionRemedy(), null);
        }
        if (!statuses.containsKey(memberId))
        {
            throw new ClientTimeoutException("member " + memberId + " did not answer" + Explanations.within(timeoutNs));
        }
        return statuses.get(memberId);
    }

    ClusterStatus clusterStatus(final long timeoutNs)
    {
        askStatus(timeoutNs, Arrays.stream(members.all()).mapToInt(member -> member.id).toArray());
        if (core.hasOtherVersion())
        {
            throw ClientExceptions.INSTANCE.general(members.describeOtherVersion(), null);
        }
        final List<MemberStatus> answered = new ArrayList<>();
        final List<Integer> silent = new ArrayList<>();
        for (final Member member : members.all())
        {
            if (statuses.containsKey(member.id))
            {
                answered.add(statuses.get(member.id));
            }
            else
            {
                silent.add(member.id);
            }
        }
        return new ClusterStatus(answered, silent);
    }

    /** Asks members at the same time: each as soon as it is connected, and again while it is silent. */
    private void askStatus(final long timeoutNs, final int... ids)
    {
        final long[] dueNs = new long[ids.length];
        Arrays.fill(dueNs, clock.nanoTime());
        final BooleanSupplier haveAllAnswered = () ->
        {
            if (core.isClosed())
            {
                throw ClientExceptions.INSTANCE.closed(null);
            }
            boolean haveAll = true;
            for (int i = 0; i < ids.length; i++)
            {
                final boolean isSilent = !statuses.containsKey(ids[i]);
                if (isSilent && clock.nanoTime() - dueNs[i] >= 0 && requests.askStatus(member(ids[i])))
                {
                    dueNs[i] = clock.nanoTime() + settings.keepAliveTimeoutNs();
                }
                haveAll &= !isSilent || member(ids[i]).hasOtherVersion() && !member(ids[i]).isConnecting;
            }
            return haveAll;
        };
        final boolean isComplete = calls.call(() ->
        {
            statuses.clear();
            requests.receiveStatuses(reply -> statuses.put(reply.nodeId(), MemberStatus.of(reply)));
            return calls.await(haveAllAnswered, timeoutNs);
        });
        if (!isComplete)
        {
            calls.checkInterrupt("while asking for a member's status");
        }
    }

    AdminAnswer transferLeadership(final int targetId, final long timeoutNs)
    {
        if (core.leaderId() == targetId)
        {
            return new AdminAnswer(AdminOutcome.STARTED, "");
        }
        final long deadlineNs = clock.nanoTime() + timeoutNs;
        AdminAnswer answer = askLeader(AdminOperation.TRANSFER_LEADERSHIP, targetId, "", timeoutNs);
        // A member that has just started is soon ready.
        while (AdminOutcome.NOT_CAUGHT_UP == answer.outcome() && deadlineNs - clock.nanoTime() > TRANSFER_PAUSE_NS)
        {
            awaitChange(() -> core.leaderId() == targetId, TRANSFER_PAUSE_NS);
            answer = askLeader(AdminOperation.TRANSFER_LEADERSHIP, targetId, "", timeoutNs);
        }
        if (AdminOutcome.STARTED == answer.outcome() && !awaitChange(() -> core.leaderId() == targetId, timeoutNs))
        {
            throw new ClientTimeoutException("member " + targetId + " does not lead; the leader is " + core.leaderId());
        }
        return answer;
    }

    AdminAnswer stepDown(final long timeoutNs)
    {
        final long before = leader.term();
        final AdminAnswer answer = askLeader(AdminOperation.STEP_DOWN, 0, "", timeoutNs);
        if (AdminOutcome.STARTED == answer.outcome() &&
            !awaitChange(() -> core.leaderId() > 0 && leader.term() > before, timeoutNs))
        {
            throw new ClientTimeoutException("the leader has stepped down, and no other member leads yet");
        }
        return answer;
    }

    AdminAnswer askLeader(
        final AdminOperation operation, final int targetId, final String subject, final long timeoutNs)
    {
        return calls.call(() -> ask(Members.ANY, operation, targetId, subject, timeoutNs));
    }

    AdminAnswer takeSnapshot(final int memberId, final long timeoutNs)
    {
        return calls.call(() -> ask(memberId, AdminOperation.TAKE_SNAPSHOT, 0, "", timeoutNs));
    }

    /** Each answer has as many senders as fit, and the last one has none. */
    List<SenderStatus> senders(final long timeoutNs)
    {
        final long deadlineNs = clock.nanoTime() + timeoutNs;
        calls.awaitMembers(leader::isFound, timeoutNs);
        final List<SenderStatus> senders = new ArrayList<>();
        while (true)
        {
            final AdminAnswer answer = askLeader(AdminOperation.LIST_SENDERS, 0,
                senders.isEmpty() ? "" : senders.getLast().name(), Math.max(1, deadlineNs - clock.nanoTime()));
            if (AdminOutcome.DONE != answer.outcome())
            {
                throw new ClientTimeoutException("no leader has listed the senders" + Explanations.within(timeoutNs));
            }
            if (answer.text().isEmpty())
            {
                return senders;
            }
            answer.text().lines().map(SenderStatus::parse).forEach(senders::add);
        }
    }

    /** Asks the leader or a given member, again and again until it answers or the timeout has passed. */
    private AdminAnswer ask(
        final int memberId,
        final AdminOperation operation,
        final int targetId,
        final String subject,
        final long timeoutNs)
    {
        final boolean isForLeader = Members.ANY == memberId;
        final long deadlineNs = clock.nanoTime() + timeoutNs;
        final long[] unansweredTerm = {Long.MAX_VALUE};
        // A repeated request must not make the next leader step down too.
        final BooleanSupplier hasSteppedDown =
            () -> AdminOperation.STEP_DOWN == operation && leader.term() > unansweredTerm[0];
        final BooleanSupplier isSent = () ->
        {
            // An operator needs a leader, but no session: the cluster may be unable to confirm one.
            final int id = !isForLeader ? memberId : leader.isFound() ? leader.member().id : -1;
            return hasSteppedDown.getAsBoolean() ||
                id > 0 && requests.ask(member(id), operation, targetId, subject, clock.nanoTime());
        };
        AdminAnswer answer = null;
        for (int asked = 0; 0 == asked ? timeoutNs > 0 : calls.turn(deadlineNs); asked++)
        {
            if (!calls.await(isSent, deadlineNs - clock.nanoTime(), WHEN))
            {
                break;
            }
            if (hasSteppedDown.getAsBoolean())
            {
                return new AdminAnswer(AdminOutcome.STARTED, "");
            }
            final long term = leader.term();
            final long tryNs = Math.min(settings.keepAliveTimeoutNs(), deadlineNs - clock.nanoTime());
            calls.await(() -> null != requests.answer(), tryNs, WHEN);
            final OperatorRequests.Answer last = requests.answer();
            answer = null == last ? null : new AdminAnswer(Codes.as(AdminOutcome.class, last.code()), last.text());
            unansweredTerm[0] = null == answer ? term : unansweredTerm[0];
            lastText = null == answer ? "" : answer.text();
            final AdminOutcome code = null == answer ? null : answer.outcome();
            if (null != code && !(isForLeader && (AdminOutcome.NOT_LEADER == code || AdminOutcome.RECOVERING == code)))
            {
                return answer;
            }
        }
        calls.checkInterrupt(WHEN);
        if (null == answer)
        {
            throw new ClientTimeoutException(
                "no answer to the request" + Explanations.within(timeoutNs) + ":" + core.memberReport().describe());
        }
        return answer;
    }

    private boolean awaitChange(final BooleanSupplier isDone, final long timeoutNs)
    {
        return calls.call(() -> calls.await(isDone, timeoutNs, WHEN));
    }
}
