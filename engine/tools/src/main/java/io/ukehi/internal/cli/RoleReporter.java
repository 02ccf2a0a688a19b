package io.ukehi.internal.cli;

import io.ukehi.internal.events.EventLine;
import io.ukehi.node.NodeCounters;
import io.ukehi.node.UkehiNode;
import io.ukehi.raft.MemberState;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * Prints a line when a node begins to lead or to follow another leader, when it has had no leader for a while, and now
 * and then while it loads its state. It does not print the steps of an election that succeeds.
 */
final class RoleReporter
{
    private static final long PROGRESS_INTERVAL_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long FIRST_WARNING_NS = TimeUnit.SECONDS.toNanos(5);

    private final UkehiNode node;
    private final String name;
    private MemberState role = MemberState.UNKNOWN;
    private long term = -1;
    private int leaderId;
    private long progressNs = System.nanoTime();
    private long leaderlessNs = progressNs;
    private long warningNs = FIRST_WARNING_NS;
    private boolean isSteady;

    RoleReporter(final UkehiNode node)
    {
        this.node = node;
        this.name = "member " + node.context().memberId() +
            (1 == node.context().groups() ? "" : ", group " + node.context().groupId());
    }

    /** Whether the last report found the same leader as the one before. */
    boolean isSteady()
    {
        return isSteady;
    }

    void report()
    {
        isSteady = false;
        final long nowNs = System.nanoTime();
        final MemberState newRole = node.state();
        final int newLeaderId = node.leaderId();
        if (MemberState.RECOVERING == newRole)
        {
            leaderlessNs = nowNs;
            if (nowNs - progressNs > PROGRESS_INTERVAL_NS)
            {
                progressNs = nowNs;
                reportProgress();
            }
        }
        else if (newLeaderId > 0)
        {
            leaderlessNs = nowNs;
            warningNs = FIRST_WARNING_NS;
            if (fits(newRole, newLeaderId == node.context().memberId()))
            {
                reportLeader(newRole, node.term(), newLeaderId);
            }
        }
        else if (nowNs - leaderlessNs > warningNs)
        {
            print(EventLine.Level.WARN, "no leader for " + TimeUnit.NANOSECONDS.toSeconds(nowNs - leaderlessNs) +
                " s: more than half of the members must run and reach each other (" + node.context().members() + ")");
            warningNs *= 4;
            // The next leader is printed even if it is the same as before.
            term = -1;
        }
    }

    /**
     * Whether a role can go with a known leader. This thread reads the two one after the other, so an election may
     * end in between. The next report then finds both.
     */
    static boolean fits(final MemberState role, final boolean isOwnLeader)
    {
        return switch (role)
        {
            case LEADER -> isOwnLeader;
            case FOLLOWER -> !isOwnLeader;
            case PRE_CANDIDATE, CANDIDATE -> false;
            default -> true;
        };
    }

    private void reportLeader(final MemberState newRole, final long newTerm, final int newLeaderId)
    {
        isSteady = newRole == role && newTerm == term && newLeaderId == leaderId;
        if (!isSteady)
        {
            role = newRole;
            term = newTerm;
            leaderId = newLeaderId;
            print(EventLine.Level.INFO,
                role.name().toLowerCase(Locale.ROOT) + ", term " + term + ", leader " + leaderId);
        }
    }

    private void reportProgress()
    {
        final long loaded = node.counter(NodeCounters.Kind.SNAPSHOT_LOADED_PERCENT);
        print(EventLine.Level.INFO, loaded >= 0 ?
            "loads the snapshot at index " + node.counter(NodeCounters.Kind.SNAPSHOT_INDEX) + ", " +
                loaded + " % done" :
            "has applied the log up to entry " + node.counter(NodeCounters.Kind.APPLIED_INDEX) + " of " +
                node.counter(NodeCounters.Kind.REPLAY_TO_INDEX));
    }

    private void print(final EventLine.Level level, final String text)
    {
        System.out.println(EventLine.of(level, name + ": " + text));
    }
}
