package io.ukehi.benchmarks;

import io.ukehi.internal.replica.Replica;
import io.ukehi.internal.snapshot.SnapshotConfig;
import io.ukehi.internal.snapshot.SnapshotStore;
import io.ukehi.statemachine.SnapshotTask;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Measures the duty cycles of a replica whose table is written as a snapshot with and without load, left by an
 * abandoned snapshot, and loaded: {@code java -jar benchmarks.jar tables ROWS}. A cycle's time is the CPU time of its
 * thread, commands included, so other processes do not add to it. The storage is memory, and the work of the helper
 * threads is not counted. The exit code is 1 if a cycle of a snapshot takes more than 2 ms.
 */
final class TableSnapshotCycles
{
    private static final long BAR_NS = 2_000_000;
    /** Long enough for the rate of writing to allow a whole slice in each cycle. */
    private static final long CYCLE_NS = 10_000;
    private static final long IDLE_NS = 100_000;
    private static final int COMMANDS_PER_CYCLE = 100;
    private static final int WARM_UP_ROWS = 200_000;
    private static final int WARM_UP_ROUNDS = 3;
    private static final long CLIENT_ID = 7;
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    private final long rows;
    private final SplittableRandom random = new SplittableRandom(1);
    private final UnsafeBuffer payload =
        new UnsafeBuffer(new byte[SoleReplica.BLOCK_LENGTH + Transfers.COMMAND_LENGTH]);
    private final MemoryStorage storage = new MemoryStorage();
    private final SnapshotStore store =
        SnapshotStore.open(storage, new SnapshotConfig(1, 0, SnapshotConfig.CHUNK_LENGTH_DEFAULT, 1));
    private final SoleReplica sole = new SoleReplica(1);
    private final StringBuilder report = new StringBuilder();
    private final Histogram cycles = new Histogram(TimeUnit.MINUTES.toNanos(1), 3);
    private Transfers machine;
    private int commandsPerCycle = COMMANDS_PER_CYCLE;
    private long sessionId;
    private long sequence;
    private boolean hasBackgroundWork;

    private TableSnapshotCycles(final long rows)
    {
        this.rows = rows;
    }

    static void measure(final String[] args)
    {
        if (1 != args.length || !args[0].matches("[1-9][0-9]{0,9}"))
        {
            System.err.println("usage: tables ROWS");
            System.exit(2);
        }
        for (int i = 0; i < WARM_UP_ROUNDS; i++)
        {
            new TableSnapshotCycles(WARM_UP_ROWS).run();
        }
        final TableSnapshotCycles measured = new TableSnapshotCycles(Long.parseLong(args[0]));
        final boolean isMet = measured.run() <= BAR_NS;
        System.out.print(measured.report);
        System.out.println(isMet ? "shown" : "NOT shown");
        System.exit(isMet ? 0 : 1);
    }

    /** Returns the longest cycle of a snapshot. */
    private long run()
    {
        start();
        sole.lead();
        sessionId = sole.open(CLIENT_ID);
        fill();
        for (int i = 0; i < 2000; i++)
        {
            cycle(() -> {});
        }
        endPhase("no snapshot");
        long longestNs = write("writing");
        commandsPerCycle = 0;
        longestNs = Math.max(longestNs, write("writing idle"));
        commandsPerCycle = COMMANDS_PER_CYCLE;
        longestNs = Math.max(longestNs, abandon());
        longestNs = Math.max(longestNs, load());
        sole.close();
        storage.close();
        return longestNs;
    }

    private void start()
    {
        machine = new Transfers();
        sole.newReplica(machine, store).start();
    }

    private void fill()
    {
        for (long account = 0; account < rows; account += 2)
        {
            propose(account, Math.min(account + 1, rows - 1));
            if (0 == sequence % COMMANDS_PER_CYCLE)
            {
                sole.settle();
                sole.makeRoom();
            }
        }
        sole.settle();
        report.append(String.format("%,d rows, counted as %d MiB; %d transfers in each cycle%n",
            machine.rowCount(), machine.stateSize() >> 20, COMMANDS_PER_CYCLE));
    }

    private void propose(final long payer, final long receiver)
    {
        final int length = Transfers.encode(payload, SoleReplica.BLOCK_LENGTH, payer, receiver);
        if (sole.propose(CLIENT_ID, sessionId, ++sequence, payload, length) <= 0)
        {
            throw new IllegalStateException("not taken: " + sequence);
        }
    }

    /** Measures a cycle with new commands and a further step. */
    private void cycle(final Runnable step)
    {
        final long beginNs = THREADS.getCurrentThreadCpuTime();
        sole.begin(CYCLE_NS);
        for (int i = 0; i < commandsPerCycle; i++)
        {
            propose(random.nextLong(rows), random.nextLong(rows));
        }
        step.run();
        sole.replica().doWork();
        hasBackgroundWork = sole.replica().doBackgroundWork() > 0;
        cycles.recordValue(THREADS.getCurrentThreadCpuTime() - beginNs);
        sole.makeRoom();
        store.worker().doWork();
    }

    private long write(final String name)
    {
        final Replica replica = sole.replica();
        final long lastIndex = replica.snapshotIndex();
        cycle(replica::takeSnapshot);
        while (lastIndex == replica.snapshotIndex())
        {
            cycle(() -> {});
        }
        return endPhase(name);
    }

    /** The snapshot waits, as for its turn, until most rows have changed. Then the node gives it up. */
    private long abandon()
    {
        final SnapshotTask[] task = new SnapshotTask[1];
        cycle(() -> task[0] = machine.onTakeSnapshot());
        for (long changed = 0; changed < rows; changed += 2 * COMMANDS_PER_CYCLE)
        {
            cycle(() -> {});
        }
        final long waitingNs = endPhase("waiting");
        cycle(task[0]::close);
        while (hasBackgroundWork)
        {
            cycle(() -> {});
        }
        return Math.max(waitingNs, endPhase("abandoned"));
    }

    private long load()
    {
        sole.replica().stop();
        start();
        while (sole.replica().snapshotLoadedPercent() >= 0)
        {
            final long beginNs = THREADS.getCurrentThreadCpuTime();
            sole.begin(IDLE_NS);
            final boolean hasWorked = sole.replica().doWork() > 0;
            final long cycleNs = THREADS.getCurrentThreadCpuTime() - beginNs;
            if (hasWorked)
            {
                cycles.recordValue(cycleNs);
            }
            if (0 == store.worker().doWork() && !hasWorked)
            {
                // The table waits for memory from another thread.
                LockSupport.parkNanos(IDLE_NS);
            }
        }
        if (rows != machine.rowCount())
        {
            throw new IllegalStateException("the snapshot has " + machine.rowCount() + " rows");
        }
        return endPhase("loading");
    }

    /** Reports the cycles since the last call, and returns the longest one. */
    private long endPhase(final String name)
    {
        final long longestNs = cycles.getMaxValue();
        report.append(String.format(
            "%-12s %,7d cycles, %6.2f s; median %.2f ms, p99.9 %.2f ms, longest %.2f ms, %d above 2 ms; %d MiB%n",
            name, cycles.getTotalCount(), cycles.getMean() * cycles.getTotalCount() / 1e9,
            cycles.getValueAtPercentile(50) / 1e6, cycles.getValueAtPercentile(99.9) / 1e6, longestNs / 1e6,
            cycles.getCountBetweenValues(BAR_NS, Math.max(BAR_NS, longestNs)), machine.memoryBytes() >> 20));
        cycles.reset();
        return longestNs;
    }
}
