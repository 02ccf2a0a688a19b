package io.ukehi.benchmarks.recovery;

import io.ukehi.client.UkehiClient;
import io.ukehi.internal.segment.EntryFrame;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** One measurement of one scenario. */
final class Round
{
    private final RecoveryOptions options;
    private final StoreCluster cluster;
    private final List<Long> entries = new ArrayList<>();
    private long floorLength;
    private long tookNs;
    private boolean isInTime = true;

    Round(final RecoveryOptions options, final StoreCluster cluster)
    {
        this.options = options;
        this.cluster = cluster;
    }

    RoundResult run(final RecoveryOptions.Scenario scenario) throws IOException
    {
        final Latency before = cluster.startLoad();
        final List<MemberProcess> voters = cluster.leaderLast();
        cluster.takeUsage();
        switch (scenario)
        {
            case RESTART -> restart(voters.getFirst(), 0);
            case REBOOT -> restart(voters.getFirst(), options.awayS);
            case NEW_MEMBER -> join(voters.getLast());
            case ROLLING -> roll(voters);
            case ENDURANCE -> throw new IllegalArgumentException(scenario + " has no rounds");
        }
        final Usage usage = cluster.takeUsage();
        cluster.finishLoad();
        final double floorS;
        if (RecoveryOptions.Scenario.NEW_MEMBER == scenario)
        {
            cluster.remove(cluster.members.getLast());
            floorS = FileFloor.copy(voters.getLast().data, floorLength);
        }
        else
        {
            floorS = FileFloor.read(voters.getFirst().data, floorLength);
        }
        return new RoundResult(tookNs / 1e9, isInTime, entries, floorLength, floorS, before,
            cluster.puts().takeLatency(), cluster.puts().failedCount(), usage);
    }

    /** It ends at a member that is not back, because the cluster cannot spare a second one. */
    private void roll(final List<MemberProcess> voters) throws IOException
    {
        for (int i = 0; i < voters.size() && isInTime; i++)
        {
            restart(voters.get(i), 0);
        }
    }

    private void restart(final MemberProcess member, final int awayS) throws IOException
    {
        final long lastIndex = cluster.positive(member, "lastIndex");
        cluster.stop(member, false);
        countWork(member, lastIndex);
        if (awayS > 0)
        {
            cluster.pause(TimeUnit.SECONDS.toNanos(awayS));
            // The quiet time would hide what the return costs the clients.
            cluster.puts().takeLatency();
        }
        final long startNs = System.nanoTime();
        member.start();
        awaitUpToDate(member, startNs);
    }

    private void join(final MemberProcess leader) throws IOException
    {
        final MemberProcess member = cluster.newMember();
        member.configure(member.address(), true);
        final long startNs;
        try (UkehiClient client = cluster.connect())
        {
            countWork(leader, cluster.positive(leader, "lastIndex"));
            cluster.puts().takeLatency();
            startNs = System.nanoTime();
            member.start();
            cluster.addLearner(client, member);
        }
        awaitUpToDate(member, startNs);
    }

    /** Counts the newest snapshot of a member, and the log after it. */
    private void countWork(final MemberProcess member, final long lastIndex)
    {
        final MemberFiles files = MemberFiles.of(member.data);
        final long count = Math.max(0, lastIndex - files.snapshotIndex());
        entries.add(count);
        floorLength += files.lengthOf(files.snapshot()) + count * EntryFrame.alignedLength(options.putLength());
    }

    private void awaitUpToDate(final MemberProcess member, final long startNs)
    {
        isInTime = cluster.awaitUpToDate(member);
        tookNs += System.nanoTime() - startNs;
    }
}
