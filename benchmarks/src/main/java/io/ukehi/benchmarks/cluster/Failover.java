package io.ukehi.benchmarks.cluster;

import static io.ukehi.benchmarks.Turns.median;

import io.ukehi.internal.cli.load.EchoStateMachine;
import java.io.PrintStream;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.ToLongFunction;
import org.agrona.collections.LongHashSet;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.YieldingIdleStrategy;

/**
 * How long nothing is committed after the leader's process gets SIGKILL: from the kill to the first echo of a command
 * that was due after it, with a command due each millisecond. It also counts the commands that the client
 * accepted, those that were never answered, and those that the service applied. A new cluster for each kill.
 */
final class Failover
{
    private static final int LENGTH = 64;
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long LOAD_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long LIMIT_NS = TimeUnit.SECONDS.toNanos(60);
    private static final long DRAIN_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long SHOWN_NS = TimeUnit.MILLISECONDS.toNanos(Acknowledgements.TO_MS);
    /** Stamps so close to that of the question are answers to it. */
    private static final long COUNT_LIMIT = 1L << 40;
    /** One a millisecond, as long as is waited for at most. */
    private static final int ECHO_LIMIT = 100_000;

    private final UnsafeBuffer message = new UnsafeBuffer(new byte[LENGTH]);
    private final long[] echoesNs = new long[ECHO_LIMIT];
    private final FailoverFiles files = new FailoverFiles();
    private int echoCount;
    private long newestStampNs;
    /** Stamps of the accepted commands that have no answer yet. */
    private final LongHashSet unanswered = new LongHashSet();
    private int acceptedCount;
    /** As the service has told it; -1 while its answer is awaited. */
    private long appliedCount;

    private record Kill(double startMs, double gapMs, int accepted, int lost, long applied)
    {
        int answered()
        {
            return accepted - lost;
        }
    }

    /** What is known of all kills so far. */
    FailoverFiles files()
    {
        return files;
    }

    /** Prints the gaps of a system. */
    void run(final EchoSystem system, final ClusterSettings settings, final int kills, final PrintStream out)
        throws Exception
    {
        final List<Kill> all = new ArrayList<>();
        while (all.size() < kills)
        {
            final Kill kill = kill(system, settings);
            all.add(kill);
            out.printf("%-20s kill %d: %d accepted, %d answered, %s applied, no commit for %.0f ms%n", system.title(),
                all.size(), kill.accepted, kill.answered(), countText(kill.applied), kill.gapMs);
        }
        final DoubleSummaryStatistics gapsMs = all.stream().mapToDouble(Kill::gapMs).summaryStatistics();
        final IntSummaryStatistics lost = all.stream().mapToInt(Kill::lost).summaryStatistics();
        out.printf("%-20s %2d kills: no commit for %.0f ms (median), %.0f to %.0f ms; " +
            "%.0f commands accepted (median), %.0f answered (median), %.0f never answered (median), %d to %d; " +
            "%s applied (median); %d processes to first commit %.0f ms (median)%n",
            system.title(), kills, median(all, Kill::gapMs), gapsMs.getMin(), gapsMs.getMax(),
            median(all, Kill::accepted), median(all, Kill::answered),
            median(all, Kill::lost), lost.getMin(), lost.getMax(),
            countText(Math.round(median(all, Kill::applied))), settings.nodes(), median(all, Kill::startMs));
    }

    private static String countText(final long count)
    {
        return 0 == count ? "unknown how many" : Long.toString(count);
    }

    private Kill kill(final EchoSystem system, final ClusterSettings settings) throws Exception
    {
        final long startNs = System.nanoTime();
        try (EchoCluster cluster = EchoCluster.launch(system, settings, true))
        {
            loadUntilEchoOf(cluster, System.nanoTime());
            final double startMs = (System.nanoTime() - startNs) / 1e6;
            final long appliedBefore = askForCount(cluster);
            echoCount = 0;
            acceptedCount = 0;
            unanswered.clear();
            poll(cluster, this::sendCommand, after(LOAD_NS));
            cluster.kill(cluster.leaderId());
            final long killedNs = System.nanoTime();
            loadUntilEchoOf(cluster, killedNs);
            final long gapNs = System.nanoTime() - killedNs;
            poll(cluster, this::sendCommand, after(SHOWN_NS - gapNs));
            files.add(system.title(), new Acknowledgements(echoesNs, echoCount, killedNs, gapNs));
            final BooleanSupplier isLate = after(DRAIN_NS);
            poll(cluster, ignore -> LIMIT_NS, () -> unanswered.isEmpty() || isLate.getAsBoolean());
            final int lost = unanswered.size();
            return new Kill(startMs, gapNs / 1e6, acceptedCount, lost, askForCount(cluster) - appliedBefore);
        }
    }

    private void loadUntilEchoOf(final EchoCluster cluster, final long stampNs)
    {
        newestStampNs = stampNs - 1;
        poll(cluster, this::sendCommand, () -> newestStampNs - stampNs >= 0);
    }

    /** The commands that the service has applied; 0 if it does not count, and so sends the question back. */
    private long askForCount(final EchoCluster cluster)
    {
        appliedCount = -1;
        poll(cluster, to -> offer(to, EchoStateMachine.COUNT_STAMP) ? DRAIN_NS : 0, () -> appliedCount >= 0);
        return appliedCount;
    }

    /** @param sender sends something, and returns the nanoseconds until its next turn. */
    private void poll(final EchoCluster cluster, final ToLongFunction<EchoCluster> sender, final BooleanSupplier isDone)
    {
        final BooleanSupplier isLate = after(LIMIT_NS);
        long dueNs = System.nanoTime();
        while (!isDone.getAsBoolean())
        {
            if (isLate.getAsBoolean())
            {
                throw new IllegalStateException("nothing is committed any more");
            }
            YieldingIdleStrategy.INSTANCE.idle(cluster.poll(this::onEcho));
            final long nowNs = System.nanoTime();
            if (nowNs - dueNs >= 0)
            {
                dueNs = nowNs + sender.applyAsLong(cluster);
            }
        }
    }

    private static BooleanSupplier after(final long durationNs)
    {
        final long endNs = System.nanoTime() + durationNs;
        return () -> System.nanoTime() - endNs >= 0;
    }

    private long sendCommand(final EchoCluster cluster)
    {
        final long stampNs = System.nanoTime();
        if (offer(cluster, stampNs))
        {
            acceptedCount++;
            unanswered.add(stampNs);
        }
        return INTERVAL_NS;
    }

    private boolean offer(final EchoCluster cluster, final long stampNs)
    {
        message.putLong(0, stampNs, ByteOrder.LITTLE_ENDIAN);
        return cluster.offer(message, 0, LENGTH);
    }

    private void onEcho(final long stampNs)
    {
        if (stampNs < EchoStateMachine.COUNT_STAMP + COUNT_LIMIT)
        {
            appliedCount = stampNs - EchoStateMachine.COUNT_STAMP;
            return;
        }
        unanswered.remove(stampNs);
        if (echoCount < ECHO_LIMIT)
        {
            echoesNs[echoCount++] = System.nanoTime();
        }
        if (stampNs - newestStampNs > 0)
        {
            newestStampNs = stampNs;
        }
    }
}
