package io.ukehi.internal.node.admin;

import io.ukehi.codecs.client.AdminCode;
import io.ukehi.internal.consensus.Raft;
import io.ukehi.internal.raft.Refusal;
import io.ukehi.internal.report.VersionText;
import io.ukehi.raft.Role;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Carries out operators' requests about the state machine version in their order, and answers each when its entry is
 * committed. Only the duty-cycle thread uses this class.
 */
final class VersionChanges
{
    private static final int MAX_REQUESTS = 16;
    /** A leader accepts a restarted member at its first introduction after the earlier run was silent for 2.5 s. */
    private static final long RESTART_NS = TimeUnit.SECONDS.toNanos(4);

    /** @param awaitsRestarts whether it waits for a restarting member even if it would not be refused. */
    private record Request(
        LongSupplier proposal, boolean awaitsRestarts, long term, long askedNs, NodeAdmin.Answer answer)
    {
    }

    private final Raft raft;
    private final long timeoutNs;
    private final ArrayDeque<Request> requests = new ArrayDeque<>();
    /** The entry of the first request; 0 or a {@link Refusal} while it has none. */
    private long index;
    /** Whether the first request was refused while a member restarted, and gets another try. */
    private boolean isPutOff;

    /** @param timeoutNs how long a request may wait for an earlier change of the configuration. */
    VersionChanges(final Raft raft, final long timeoutNs)
    {
        this.raft = raft;
        this.timeoutNs = timeoutNs;
    }

    /** A hold does not wait unless it must, because the restarted member may be the last one that a raise needs. */
    void hold(final long nowNs, final NodeAdmin.Answer answer)
    {
        add(raft.rules()::hold, false, nowNs, answer);
    }

    /** @param version as in {@link io.ukehi.internal.consensus.RulesControl#raise}. */
    void raise(final int version, final long nowNs, final NodeAdmin.Answer answer)
    {
        add(() -> raft.rules().raise(version), false, nowNs, answer);
    }

    /** A release is never refused. Without a wait, its answer would name a version that is about to be replaced. */
    void release(final long nowNs, final NodeAdmin.Answer answer)
    {
        add(raft.rules()::release, true, nowNs, answer);
    }

    private void add(
        final LongSupplier proposal, final boolean awaitsRestarts, final long nowNs, final NodeAdmin.Answer answer)
    {
        if (MAX_REQUESTS == requests.size())
        {
            answer.onEnded(AdminCode.IN_PROGRESS, "too many requests wait at the leader");
            return;
        }
        requests.add(new Request(proposal, awaitsRestarts, raft.term(), nowNs, answer));
    }

    /** Returns work done. */
    int doWork(final long nowNs)
    {
        final Request request = requests.peek();
        if (null == request)
        {
            return 0;
        }
        if (Role.LEADER != raft.role() || raft.term() != request.term)
        {
            return end(AdminCode.NOT_LEADER, "");
        }
        if (index <= 0)
        {
            return propose(request, nowNs);
        }
        return raft.commitIndex() < index ?
            0 : end(AdminCode.DONE, VersionText.inForce(raft.rules().inForce(), raft.rules().isHeld()));
    }

    private int propose(final Request request, final long nowNs)
    {
        // A script asks as soon as the last member of a rollout is ready.
        final boolean mayWait = raft.rules().isMemberRestarting() && nowNs - request.askedNs < RESTART_NS;
        if ((isPutOff || request.awaitsRestarts) && mayWait)
        {
            return 0;
        }
        try
        {
            index = request.proposal.getAsLong();
        }
        catch (final IllegalArgumentException refusal)
        {
            isPutOff = mayWait;
            return mayWait ? 0 : end(AdminCode.INVALID, refusal.getMessage());
        }
        if (index > 0)
        {
            return 1;
        }
        return nowNs - request.askedNs < timeoutNs ?
            0 : end(AdminCode.IN_PROGRESS, MemberChanges.delayOf(raft, index));
    }

    private int end(final AdminCode code, final String text)
    {
        index = 0;
        isPutOff = false;
        requests.remove().answer.onEnded(code, text);
        return 1;
    }

    /** The node stops. */
    void close()
    {
        while (!requests.isEmpty())
        {
            end(AdminCode.STOPPED, "");
        }
    }
}
