package io.ukehi.internal.cli;

import io.aeron.CommonContext;
import io.ukehi.client.ClusterStatus;
import io.ukehi.client.UkehiClient;
import io.ukehi.internal.cli.common.ClusterOptions;
import io.ukehi.internal.cli.common.Output;
import io.ukehi.internal.cli.common.SecondsConverter;
import io.ukehi.internal.cli.load.FsyncProbe;
import io.ukehi.internal.cli.load.LoadGenerator;
import io.ukehi.internal.cli.load.LoadObserver;
import io.ukehi.internal.cli.load.LoadResult;
import io.ukehi.internal.cli.load.LoopbackProbe;
import io.ukehi.internal.cli.trial.DemoLatencies;
import io.ukehi.internal.cli.trial.DemoLoad;
import io.ukehi.internal.cli.trial.DemoVerifier;
import io.ukehi.internal.cli.trial.DemoWrites;
import io.ukehi.internal.cli.trial.ScratchDirectory;
import io.ukehi.internal.cli.trial.TrialCluster;
import io.ukehi.internal.shm.DriverDirectory;
import io.ukehi.log.Durability;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.agrona.LangUtil;
import org.agrona.concurrent.SleepingIdleStrategy;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code ukehi demo}: kills the leader of three processes under load, and checks that nothing was lost. */
@Command(
    name = "demo",
    description = {
        "Runs a cluster of three processes under load, kills its leader in the middle, and checks that no " +
            "acknowledged write is lost. Exits with 0 only if none is.",
        "It prints the latency with one write in flight, under load, and from the kill on."})
final class DemoCommand implements Callable<Integer>, LoadObserver
{
    private static final int SIZE = 3;
    private static final int MAX_VALUE_LENGTH = 65_536;
    private static final int MAX_COMMAND_LENGTH = MAX_VALUE_LENGTH + 1024;
    /** The members share a disk. Without this pause, the fsyncs of all three would keep it busy all the time. */
    private static final String FSYNC_PAUSE = "500us";
    private static final int SEGMENT_LENGTH = 4 * 1024 * 1024;
    private static final long LONE_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long RESTART_DELAY_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long DRAIN_NS = TimeUnit.SECONDS.toNanos(10);
    /** Writes that are due within this time are sent together. */
    private static final long PAUSE_NS = TimeUnit.MICROSECONDS.toNanos(200);

    @Option(
        names = "--duration",
        paramLabel = "SECONDS",
        converter = SecondsConverter.class,
        description = "How long the load runs. Default: ${DEFAULT-VALUE}.",
        defaultValue = "15")
    private int durationSeconds;

    @Option(
        names = "--warm-up",
        paramLabel = "SECONDS",
        converter = SecondsConverter.class,
        description = "How long the load runs before that, while the JVMs compile their code. These writes are " +
            "checked like all others, but not timed. Default: ${DEFAULT-VALUE}.",
        defaultValue = "10")
    private int warmUpSeconds;

    @Option(
        names = "--rate",
        paramLabel = "PER_SECOND",
        description = "Writes due each second. Default: ${DEFAULT-VALUE}.",
        defaultValue = "10000")
    private int rate;

    @Option(
        names = "--outstanding",
        paramLabel = "N",
        description = "Keeps this many writes in flight, instead of a rate.")
    private int outstanding;

    @Option(
        names = "--durability",
        paramLabel = "LEVEL",
        description = "ASYNC, BATCH or EVERY. Default: ${DEFAULT-VALUE}.",
        defaultValue = "BATCH")
    private Durability durability;

    @Option(
        names = "--value-length",
        paramLabel = "BYTES",
        description = "Length of each value. Default: ${DEFAULT-VALUE}.",
        defaultValue = "64")
    private int valueLength;

    @Option(
        names = "--directory",
        paramLabel = "DIRECTORY",
        description = "Directory of the logs, on a disk: empty, new, or left by an earlier run. Default: " +
            "${DEFAULT-VALUE}.",
        defaultValue = "ukehi-data/demo")
    private Path directory;

    @Option(names = "--keep", description = "Keeps the directory.")
    private boolean isKept;

    @Option(names = "--no-kill", description = "Leaves the leader alive.")
    private boolean isPeaceful;

    @Mixin
    private Output output;

    /** Latencies since the last line. */
    private final Histogram recent = DemoLatencies.newHistogram();
    private DemoLatencies latencies;
    /** Of all writes of the timed load. */
    private Histogram timed;
    /** Writes of the timed load that were due, and that the client has not taken. */
    private long unsentCount;
    private UkehiClient client;
    private DemoLoad load;
    private TrialCluster cluster;
    private long beganNs;
    private long killedNs;
    private int killedId;
    private boolean isRestarted;
    private long lineNs;
    private long lineCount;
    @Override
    public Integer call() throws IOException
    {
        checkOptions();
        output.explain();
        try (ScratchDirectory scratch = ScratchDirectory.open(directory);
            DriverDirectory driverDirectory = DriverDirectory.create(
                CommonContext.getAeronDirectoryName(), 3 * TrialCluster.DRIVER_LENGTH);
            TrialCluster members = new TrialCluster(SIZE, scratch.path(), driverDirectory.name(), durability, null))
        {
            if (isKept)
            {
                scratch.keep();
                System.out.println("logs and output of the members stay in " + directory);
            }
            cluster = members;
            // With these settings the members soon reuse their memory. On some virtual machines the first touch of each
            // page takes 10 us.
            cluster.setting("ukehi.force.pause", FSYNC_PAUSE)
                .setting("ukehi.segment.length", SEGMENT_LENGTH)
                .setting("ukehi.max.command.length", MAX_COMMAND_LENGTH)
                .setting("ukehi.max.append.length", MAX_COMMAND_LENGTH);
            latencies = new DemoLatencies(
                Durability.ASYNC == durability ? 0 : FsyncProbe.medianNs(scratch.path()), LoopbackProbe.medianNs());
            return run();
        }
    }

    private void checkOptions()
    {
        if (durationSeconds < 1 || warmUpSeconds < 0 || rate < 1 || outstanding < 0 || outstanding > 1 << 15 ||
            valueLength < 0 || valueLength > MAX_VALUE_LENGTH ||
            rate * ((long)warmUpSeconds + durationSeconds) > Integer.MAX_VALUE)
        {
            throw new IllegalStateException(
                "--duration and --rate must be 1 or more, --warm-up 0 or more, and together " +
                "write less than 2^31 values; --value-length must be 0 to 65536, --outstanding 1 to 32768");
        }
    }

    private int run() throws IOException
    {
        System.out.printf("%d members, a process each, on loopback UDP; logs in %s, durability %s%n",
            SIZE, directory, durability);
        System.out.println("in a browser: " + cluster.page(1));
        final long startNs = System.nanoTime();
        cluster.startAll();
        try (UkehiClient connected = UkehiClient.connect(ClusterOptions.newClientContext()
            .embeddedDriver(true)
            .useDriverInvoker(true)
            .endpoints(cluster.endpoints())
            .maxCommandLength(MAX_COMMAND_LENGTH)
            .connectTimeoutNs(TimeUnit.SECONDS.toNanos(30))
            .messageTimeoutNs(TimeUnit.SECONDS.toNanos(5))))
        {
            client = connected;
            load = new DemoLoad(client, valueLength);
            System.out.printf("member %d leads %.1f s after the first process was started%n",
                client.leaderId(), (System.nanoTime() - startNs) / 1e9);
            warmUp();
            timeLoneWrites();
            drive();
            return verify();
        }
    }

    private void warmUp()
    {
        if (warmUpSeconds > 0)
        {
            System.out.printf("warm-up of %d s: these writes are checked, not timed%n", warmUpSeconds);
            runLoad(LoadObserver.NONE, warmUpSeconds, 0);
            final long leftOutCount = unsentCount(warmUpSeconds, 0);
            if (leftOutCount > 0)
            {
                System.out.printf("the warm-up has left out %d writes that were late%n", leftOutCount);
            }
        }
    }

    private void timeLoneWrites()
    {
        System.out.printf("%d s with one write in flight%n%n", TimeUnit.NANOSECONDS.toSeconds(LONE_NS));
        latencies.lone.add(
            load.generator(client.idleStrategy(), LoadObserver.NONE).closedLoop(1, 0, LONE_NS).histogram());
        load.close();
    }

    private Histogram runLoad(final LoadObserver observer, final int untimedSeconds, final int timedSeconds)
    {
        final LoadGenerator generator = load
            .generator(0 == outstanding ? new SleepingIdleStrategy(PAUSE_NS) : client.idleStrategy(), observer)
            .drainNs(DRAIN_NS);
        final long untimedNs = TimeUnit.SECONDS.toNanos(untimedSeconds);
        final long timedNs = TimeUnit.SECONDS.toNanos(timedSeconds);
        final LoadResult result = 0 == outstanding ?
            generator.openLoop(rate, untimedNs, timedNs) : generator.closedLoop(outstanding, untimedNs, timedNs);
        load.close();
        return result.histogram();
    }

    private long unsentCount(final long seconds, final long sentBefore)
    {
        return 0 == outstanding ? rate * seconds - (load.sentCount - sentBefore) : 0;
    }

    private void drive() throws IOException
    {
        System.out.printf("%6s %10s %10s %10s %10s  %s%n", "time", "writes/s", "p50 us", "p99 us", "leader", "term");
        final long sentBefore = load.sentCount;
        timed = runLoad(this, 0, durationSeconds);
        unsentCount = unsentCount(durationSeconds, sentBefore);
        if (0 != killedId && !isRestarted)
        {
            restart();
        }
    }

    @Override
    public void onBegin(final long fromNs, final boolean isWarmUp)
    {
        beganNs = fromNs;
        lineNs = fromNs;
        recent.reset();
    }

    @Override
    public void onEcho(final long index, final long dueNs, final long nowNs, final boolean isMeasured)
    {
        final long latencyNs = Math.clamp(nowNs - dueNs, 0, LoadGenerator.LONGEST_NS);
        recent.recordValue(latencyNs);
        latencies.onAcknowledged(latencyNs, nowNs);
    }

    @Override
    public boolean onTick(final long nowNs)
    {
        try
        {
            followPlan(nowNs);
        }
        catch (final IOException ex)
        {
            LangUtil.rethrowUnchecked(ex);
        }
        return true;
    }

    private void followPlan(final long nowNs) throws IOException
    {
        if (nowNs - beganNs >= TimeUnit.SECONDS.toNanos(lineCount + 1))
        {
            printLine(nowNs);
            cluster.checkRunning();
        }
        if (!isPeaceful && 0 == killedId && client.leaderId() > 0 &&
            nowNs - beganNs >= TimeUnit.SECONDS.toNanos(durationSeconds) / 2)
        {
            killLeader();
        }
        if (0 != killedId && !isRestarted && nowNs - killedNs > RESTART_DELAY_NS)
        {
            restart();
        }
    }

    private void killLeader()
    {
        killedId = client.leaderId();
        cluster.kill(killedId);
        killedNs = System.nanoTime();
        latencies.onKill(killedNs);
        System.out.printf("%5.1fs  SIGKILL to member %d, the leader%n", (killedNs - beganNs) / 1e9, killedId);
    }

    private void restart() throws IOException
    {
        isRestarted = true;
        cluster.start(killedId);
        System.out.printf("%5.1fs  member %d is started again%n", (System.nanoTime() - beganNs) / 1e9, killedId);
    }

    private void printLine(final long nowNs)
    {
        System.out.printf("%5.0fs %10.0f %10s %10s %10s  %d%n",
            (nowNs - beganNs) / 1e9,
            recent.getTotalCount() * 1e9 / (nowNs - lineNs),
            DemoLatencies.micros(recent, 50),
            DemoLatencies.micros(recent, 99),
            load.leaderText(),
            client.term());
        recent.reset();
        lineNs = nowNs;
        lineCount = TimeUnit.NANOSECONDS.toSeconds(nowNs - beganNs);
    }

    private int verify()
    {
        System.out.println();
        final DemoVerifier verifier = new DemoVerifier(client);
        final DemoWrites writes = load.writes();
        verifier.readAll(writes);
        final ClusterStatus status = verifier.awaitEqual();
        StatusCommand.print(status);
        System.out.println();
        latencies.print(
            System.out, 0 == outstanding ? String.format("%,d a second", rate) : outstanding + " in flight");
        printConditions();
        System.out.println();
        final long lost = writes.lostCount();
        System.out.printf("%d writes were sent, %d acknowledged, %d unknown (%d of them are there)%n",
            load.sentCount, writes.acknowledgedCount(), writes.unknownCount(), writes.foundUnknownCount);
        if (unsentCount > 0)
        {
            System.out.printf(
                "%d more were due, but the members did not take so many: choose a lower --rate%n", unsentCount);
        }
        System.out.printf("%d acknowledged writes lost, %d wrong values, %d writes that nobody made, " +
            "%d that the store refused%n", lost, writes.wrongCount, writes.ghostCount, load.badReplyCount);
        final boolean isEqual = printEquality(status);
        final boolean isGood = 0 == lost && 0 == writes.wrongCount && 0 == writes.ghostCount &&
            0 == load.badReplyCount && isEqual && writes.acknowledgedCount() > 0;
        if (output.isJson())
        {
            output.printObject("isGood", isGood, "acknowledged", writes.acknowledgedCount(), "unknown",
                writes.unknownCount(), "lost", lost, "wrong", writes.wrongCount, "isEqual", isEqual,
                "p50Ns", timed.getValueAtPercentile(50), "p99Ns", timed.getValueAtPercentile(99),
                "outageNs", latencies.silenceNs(), "floorNs", latencies.floorNs(),
                "oneInFlightP50Ns", latencies.lone.getValueAtPercentile(50),
                "steadyP50Ns", latencies.steady.getValueAtPercentile(50),
                "steadyP99Ns", latencies.steady.getValueAtPercentile(99));
        }
        return isGood ? 0 : 1;
    }

    /** Prints and returns whether all members have the same state. */
    static boolean printEquality(final ClusterStatus status)
    {
        final boolean isEqual = DemoVerifier.hasEqualDigests(status);
        System.out.println(isEqual ?
            "the digests of all members are equal" : "THE MEMBERS DIFFER, or did not catch up in time");
        return isEqual;
    }

    /** Names what makes these figures worse than those of a cluster in production. */
    private void printConditions()
    {
        final int cores = Runtime.getRuntime().availableProcessors();
        if (cores <= SIZE)
        {
            System.out.printf("this machine has too few cores: %d processes share %d, so a write also waits for a " +
                "CPU%n", SIZE + 1, cores);
        }
        if (ManagementFactory.getRuntimeMXBean().getInputArguments().contains("-XX:TieredStopAtLevel=1"))
        {
            System.out.println("the JVMs run without the optimizing compiler, which would be busy for the whole demo");
        }
        if (Durability.BATCH == durability)
        {
            System.out.println("under load each member pauses for " + FSYNC_PAUSE + " between fsyncs, because all " +
                "share one disk");
        }
        if (0 == outstanding)
        {
            System.out.println("under load the client sleeps for " + TimeUnit.NANOSECONDS.toMicros(PAUSE_NS) +
                "us when it has nothing to do");
        }
    }
}
