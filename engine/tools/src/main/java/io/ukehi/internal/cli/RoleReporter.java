package io.ukehi.internal.cli;

import io.ukehi.internal.events.EventLine;
import io.ukehi.internal.report.VersionText;
import io.ukehi.node.NodeContext;
import io.ukehi.node.NodeCounters;
import io.ukehi.node.NodeListener;
import io.ukehi.node.RoleChange;
import io.ukehi.node.UkehiNode;
import io.ukehi.raft.MemberState;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Prints a line when a node begins to lead or to follow another leader, when it has had no leader for a while, and now
 * and then while it loads its state. It does not print the steps of an election that succeeds.
 */
final class RoleReporter implements NodeListener
{
    private static final long PROGRESS_INTERVAL_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long FIRST_WARNING_NS = TimeUnit.SECONDS.toNanos(5);

    private final Consumer<String> output;
    /** Null while the reporter is silent. */
    private String name;
    /** Null while the node recovers. */
    private RoleChange present;
    private RoleChange printed;
    private String printedVersions;
    private long progressNs = System.nanoTime();
    private long leaderlessNs = progressNs;
    private long warningNs = FIRST_WARNING_NS;

    RoleReporter(final Consumer<String> output)
    {
        this.output = output;
    }

    /** The reporter is silent until this call, so that the command's first lines come first. */
    synchronized void begin(final NodeContext context)
    {
        name = "member " + context.memberId() + (1 == context.groups() ? "" : ", group " + context.groupId());
        printLeader();
    }

    /** The reporter prints nothing about the handover of a member that stops. */
    synchronized void end()
    {
        name = null;
    }

    synchronized boolean hasLeader()
    {
        return null != present && present.leaderId() > 0;
    }

    @Override
    public synchronized void onRoleChange(final RoleChange change)
    {
        if (null == present || hasLeader())
        {
            leaderlessNs = System.nanoTime();
            warningNs = FIRST_WARNING_NS;
        }
        present = change;
        // A healthy new member is doubtful only for a moment, so reportDelay prints that role if it lasts.
        if (MemberState.DOUBTFUL != change.role())
        {
            printLeader();
        }
    }

    private void printLeader()
    {
        if (null != name && hasLeader() && !present.equals(printed))
        {
            printed = present;
            print(EventLine.Level.INFO, present.role().name().toLowerCase(Locale.ROOT) + ", term " + present.term() +
                ", leader " + present.leaderId());
        }
    }

    /** Prints what no event says: the version, and that the recovery or the wait for a leader takes long. */
    synchronized void reportDelay(final UkehiNode node)
    {
        final long nowNs = System.nanoTime();
        printLeader();
        printVersions(node);
        if (null == present)
        {
            if (nowNs - progressNs > PROGRESS_INTERVAL_NS && MemberState.RECOVERING == node.state())
            {
                progressNs = nowNs;
                reportProgress(node);
            }
        }
        else if (!hasLeader() && nowNs - leaderlessNs > warningNs)
        {
            print(EventLine.Level.WARN, "no leader for " + TimeUnit.NANOSECONDS.toSeconds(nowNs - leaderlessNs) +
                " s: more than half of the members must run and reach each other, and all for a new cluster (" +
                node.context().members() + ")");
            warningNs *= 4;
            // The next leader is printed even if it is the same as before.
            printed = null;
        }
    }

    private void printVersions(final UkehiNode node)
    {
        final long inForce = node.counter(NodeCounters.Kind.RULES_VERSION);
        final String text = VersionText.ofMember(inForce, 0 != node.counter(NodeCounters.Kind.RULES_VERSION_HELD),
            node.counter(NodeCounters.Kind.LOWEST_RULES_VERSION),
            node.counter(NodeCounters.Kind.HIGHEST_RULES_VERSION));
        if (null != name && inForce >= 0 && !text.equals(printedVersions))
        {
            printedVersions = text;
            print(EventLine.Level.INFO, text);
        }
    }

    private void reportProgress(final UkehiNode node)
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
        output.accept(EventLine.of(level, name + ": " + text));
    }
}
