package io.ukehi.internal.cli.load;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Watches the machine during one run of a {@link LoadGenerator}, and ends the warm-up. It has a thread of its own,
 * because reading /proc takes milliseconds, which would count as latency on the generator's thread.
 */
public final class MachineWatch implements AutoCloseable
{
    private static final long SLEEP_NS = TimeUnit.MILLISECONDS.toNanos(2);
    /** The counts are read this long before the earliest measurement, so that it begins on time. */
    private static final long LEAD_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private record Counts(long atNs, long compiledNs, long othersCpuNs, DiskCounts disk)
    {
    }

    private final WarmUp warmUp;
    private final List<ProcessHandle> others;
    private final List<Path> directories;
    private final CompilerTime compilers;
    private final LongSupplier compiledNs;
    private final BooleanSupplier isCramped;
    private final Standstill standstill = new Standstill();
    private final GarbageCollectorMXBean[] collectors = ManagementFactory.getGarbageCollectorMXBeans().stream()
        // These beans report concurrent work, which does not pause the program.
        .filter(collector -> !collector.getName().endsWith("Cycles")).toArray(GarbageCollectorMXBean[]::new);
    private final Thread thread = Thread.ofPlatform().name("machine-watch").daemon().unstarted(this::watch);

    /** Null until the warm-up is over. */
    private volatile Counts before;
    private volatile Counts after;
    private volatile boolean isClosed;
    private long startNs;
    private long measureFromNs;
    private long stillBeforeNs;
    private double stillShare;

    /**
     * @param others      the processes of members that run on this machine, but not in this process.
     * @param directories of the logs on this machine.
     */
    public MachineWatch(final WarmUp warmUp, final List<ProcessHandle> others, final List<Path> directories)
    {
        this.warmUp = warmUp;
        this.others = others;
        this.directories = directories;
        compilers = new CompilerTime(Stream.concat(Stream.of(ProcessHandle.current()), others.stream()).toList());
        compiledNs = compilers::totalNs;
        // Some systems never delete their log.
        final long freeLength = freeLength();
        isCramped = () -> freeLength() < freeLength / 4 * 3;
        // Loads the classes that count, so that this does not happen right before the measurement.
        count();
    }

    /** The warm-up begins. */
    void start()
    {
        startNs = System.nanoTime();
        thread.start();
    }

    boolean isWarm()
    {
        return null != before;
    }

    void onMeasuring()
    {
        measureFromNs = System.nanoTime();
        stillBeforeNs = standstill.totalNs();
    }

    /** The measurement has ended. The generator still waits for echoes, so the other thread reads the counts. */
    void onMeasured()
    {
        stillShare = (double)(standstill.totalNs() - stillBeforeNs) / (System.nanoTime() - measureFromNs);
        isClosed = true;
    }

    /** The counts cover a few milliseconds more than the measurement, so they are given as rates. */
    MachineFigures figures()
    {
        close();
        if (null == before || null == after)
        {
            return MachineFigures.UNKNOWN;
        }
        final double durationNs = after.atNs - before.atNs;
        return new MachineFigures(
            measureFromNs - startNs,
            Math.min(1, stillShare),
            (after.compiledNs - before.compiledNs) / durationNs,
            (after.othersCpuNs - before.othersCpuNs) / durationNs,
            (after.disk.writes() - before.disk.writes()) * 1e9 / durationNs,
            (after.disk.flushes() - before.disk.flushes()) * 1e9 / durationNs);
    }

    private void watch()
    {
        long collectedNs = collectedNs();
        while (!isClosed)
        {
            if (null == before && warmUp.isOver(System.nanoTime() - startNs + LEAD_NS, compiledNs, isCramped))
            {
                before = count();
            }
            final long fromNs = System.nanoTime();
            LockSupport.parkNanos(SLEEP_NS);
            final long lateNs = System.nanoTime() - fromNs - SLEEP_NS;
            final long collectedBeforeNs = collectedNs;
            collectedNs = collectedNs();
            standstill.onWoken(lateNs, collectedNs - collectedBeforeNs);
        }
        after = count();
    }

    private long freeLength()
    {
        return directories.stream().mapToLong(directory -> directory.toFile().getUsableSpace()).min().orElse(0);
    }

    private long collectedNs()
    {
        long ms = 0;
        for (final GarbageCollectorMXBean collector : collectors)
        {
            ms += collector.getCollectionTime();
        }
        return TimeUnit.MILLISECONDS.toNanos(ms);
    }

    private Counts count()
    {
        final long othersCpuNs = others.stream()
            .mapToLong(process -> process.info().totalCpuDuration().orElse(Duration.ZERO).toNanos()).sum();
        final DiskCounts disk = DiskCounts.of(directories);
        return new Counts(System.nanoTime(), compilers.totalNs(), othersCpuNs, disk);
    }

    @Override
    public void close()
    {
        isClosed = true;
        LockSupport.unpark(thread);
        try
        {
            thread.join();
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();
        }
    }
}
