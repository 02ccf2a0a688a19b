package io.ukehi.benchmarks.recovery;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** Restarts two members in turn under load. The third runs throughout, because a restart would hide its leaks. */
final class Endurance
{
    private final RecoveryOptions options;
    private final StoreCluster cluster;
    private Usage total = Usage.NONE;

    Endurance(final RecoveryOptions options, final StoreCluster cluster)
    {
        this.options = options;
        this.cluster = cluster;
    }

    /** Returns whether each member came back in time, and no command failed. */
    boolean run() throws IOException
    {
        final Latency before = cluster.startLoad();
        final List<MemberProcess> members = cluster.leaderLast();
        System.out.printf(
            "endurance: member %d runs throughout; p50 / p99 / max: %s before%n", members.getFirst().id, before);
        cluster.takeUsage();
        final long startNs = System.nanoTime();
        final long endNs = startNs + TimeUnit.SECONDS.toNanos(options.durationS);
        boolean isInTime = true;
        for (int i = 0; isInTime && System.nanoTime() - endNs < 0; i++)
        {
            final long nextNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(options.intervalS);
            // The signals alternate for each member, and the two begin with different ones.
            isInTime = restart(i + 1, members.get(1 + i % 2), i % 2 != i / 2 % 2);
            cluster.pause(isInTime ? Math.min(nextNs - System.nanoTime(), endNs - System.nanoTime()) : 0);
            printInterval();
        }
        cluster.finishLoad();
        System.out.printf(Locale.ROOT, "endurance: in %.0f s the members %s; %,d commands failed%n",
            (System.nanoTime() - startNs) / 1e9, total.writtenText(), cluster.puts().failedCount());
        return isInTime && 0 == cluster.puts().failedCount();
    }

    private boolean restart(final int number, final MemberProcess member, final boolean isKill) throws IOException
    {
        final long lastIndex = cluster.positive(member, "lastIndex");
        cluster.stop(member, isKill);
        final long entries = Math.max(0, lastIndex - MemberFiles.of(member.data).snapshotIndex());
        final long startNs = System.nanoTime();
        member.start();
        final boolean isInTime = cluster.awaitUpToDate(member);
        System.out.printf(Locale.ROOT,
            "interval %d: %s for member %d; %sup to date after %.2f s, with %,d entries after the snapshot%n",
            number, isKill ? "SIGKILL" : "SIGTERM", member.id, isInTime ? "" : "NOT ",
            (System.nanoTime() - startNs) / 1e9, entries);
        return isInTime;
    }

    private void printInterval()
    {
        System.out.printf(Locale.ROOT, "  p50 / p99 / max: %s; %,d failed so far%n",
            cluster.puts().takeLatency(), cluster.puts().failedCount());
        for (final MemberProcess member : cluster.members)
        {
            final Usage usage = member.takeUsage();
            total = total.and(usage);
            System.out.println("  member " + member.id + ": " + usage.peakText());
        }
    }
}
