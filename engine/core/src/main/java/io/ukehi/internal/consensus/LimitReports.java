package io.ukehi.internal.consensus;

import io.ukehi.internal.raft.ClusterListener;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.settings.LimitCause;
import java.util.Arrays;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Tells the operator what sets each agreed limit, and which member is too small for one. Duty-cycle thread; allocates
 * only for a text.
 */
public final class LimitReports
{
    private final int nodeId;
    private final Membership membership;
    private final Peers peers;
    private final ClusterLimits limits;
    private final BooleanSupplier isLeader;
    private final long[] toldLimits = new long[SharedLimit.ALL.size()];
    private final long[] toldCauses = new long[SharedLimit.ALL.size()];

    LimitReports(
        final int nodeId, final Membership membership, final Peers peers, final ClusterLimits limits,
        final BooleanSupplier isLeader)
    {
        this.nodeId = nodeId;
        this.membership = membership;
        this.peers = peers;
        this.limits = limits;
        this.isLeader = isLeader;
    }

    /** Reports what is new. A member speaks of itself, and a leader also of the others and of the causes. */
    void review(final ClusterListener listener)
    {
        final Configuration current = membership.current();
        for (final int id : current.members())
        {
            // The limits of a sole voter are about to follow its capacities.
            final boolean isJudged = (id == nodeId || isLeader.getAsBoolean()) &&
                (current.voters().length > 1 || !current.isVoter(id));
            final SharedLimit exceeded = isJudged ? limits.exceededAt(id) : null;
            final int excess = null == exceeded ? -1 : exceeded.ordinal();
            if (excess >= 0 && excess != peers.of(id).toldExcess)
            {
                listener.onTooSmall(id, lackOf(id));
            }
            peers.of(id).toldExcess = excess;
        }
        for (int i = 0; i < toldLimits.length; i++)
        {
            final SharedLimit limit = SharedLimit.ALL.get(i);
            final long cause = causeOf(limit);
            if (0 != cause && (cause != toldCauses[i] || limit.of(current) != toldLimits[i]))
            {
                toldCauses[i] = cause;
                toldLimits[i] = limit.of(current);
                listener.onLimit(explain(limit), Arrays.stream(current.voters()).anyMatch(id ->
                    LimitCause.DISK.at(id) == cause || limits.isHeard(id) &&
                    !SharedLimit.isEnough(limit.of(current), limits.capacityOf(id, limit))));
            }
        }
    }

    /** What sets a limit, as a code of {@link LimitCause}; 0 if there is no such limit, or this node does not lead. */
    public long causeOf(final SharedLimit limit)
    {
        return isLeader.getAsBoolean() ? limits.causeOf(limit) : 0;
    }

    /** Names a limit, its cause, and what would raise it. */
    public String explain(final SharedLimit limit)
    {
        return "allows " + amountOf(limit) + ". " + LimitCause.explain(causeOf(limit));
    }

    /** Names all limits with their causes; empty if this node does not lead. */
    public String summary()
    {
        return SharedLimit.ALL.stream().filter(limit -> 0 != causeOf(limit))
            .map(limit -> amountOf(limit) + " (" + LimitCause.name(causeOf(limit)) + ")")
            .collect(Collectors.joining(", "));
    }

    private String amountOf(final SharedLimit limit)
    {
        return limit.describe(limit.of(membership.current()));
    }

    /** Says what a member lacks, in words that follow its name; null if the limits fit it. */
    public String lackOf(final int memberId)
    {
        final SharedLimit limit = limits.exceededAt(memberId);
        return null == limit ? null : "has room for " + limit.describe(limits.capacityOf(memberId, limit)) +
            ", and its group may hold " + limit.amount(limit.of(membership.current())) + ". The cause is " +
            LimitCause.name(limits.causeAt(memberId, limit).at(memberId)) + ": " +
            limits.causeAt(memberId, limit).remedy + " there. Or lower the limit on all voters";
    }
}
