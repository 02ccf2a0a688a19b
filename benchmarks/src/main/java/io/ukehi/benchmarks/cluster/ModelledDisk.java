package io.ukehi.benchmarks.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import org.agrona.concurrent.NanoClock;

/**
 * One member's disk as a {@link DiskModel} describes it. A thread that fsyncs sleeps, and takes no CPU. Writes wait in
 * one queue, without the bursts that cloud volumes allow for a while. Thread-safe.
 */
final class ModelledDisk
{
    /** Cloud volumes count each 256 KiB of a longer write as a further one. */
    static final int WRITE_LENGTH = 256 * 1024;

    private static final ThreadLocal<Boolean> IS_PUNCTUAL = ThreadLocal.withInitial(ModelledDisk::removeTimerSlack);

    private final DiskModel model;
    private final NanoClock clock;
    private final LongConsumer sleeper;
    private long freeAtNs;

    ModelledDisk(final DiskModel model)
    {
        this(model, System::nanoTime, ModelledDisk::sleepUntil);
    }

    /** @param sleeper waits until a time of the clock. */
    ModelledDisk(final DiskModel model, final NanoClock clock, final LongConsumer sleeper)
    {
        this.model = model;
        this.clock = clock;
        this.sleeper = sleeper;
        freeAtNs = clock.nanoTime();
    }

    /** Waits as long as an fsync with so many writes takes. */
    void fsync(final int writes)
    {
        final long nowNs = clock.nanoTime();
        sleeper.accept(nowNs + Math.max(TimeUnit.MICROSECONDS.toNanos(model.fsyncUs()), enqueue(writes, nowNs)));
    }

    /** Returns the time until the writes are done. */
    private synchronized long enqueue(final int writes, final long nowNs)
    {
        final long sliceNs = TimeUnit.MILLISECONDS.toNanos(model.sliceMs());
        final long sliceBeganNs = 0 == sliceNs ? nowNs : nowNs - Math.floorMod(nowNs, sliceNs);
        freeAtNs = sliceBeganNs + Math.max(0, freeAtNs - sliceBeganNs) + writes * model.writeNs();
        // With slices the writes are done as soon as the one whose quota they use begins.
        return (0 == sliceNs ? freeAtNs : freeAtNs - 1 - Math.floorMod(freeAtNs - 1, sliceNs)) - nowNs;
    }

    private static void sleepUntil(final long timeNs)
    {
        IS_PUNCTUAL.get();
        for (long leftNs = timeNs - System.nanoTime(); leftNs > 0; leftNs = timeNs - System.nanoTime())
        {
            LockSupport.parkNanos(leftNs);
        }
    }

    /** Linux may let a sleep last 50 us longer than asked, which is half the time of a quick disk. */
    private static boolean removeTimerSlack()
    {
        try
        {
            final Path thread = Files.readSymbolicLink(Path.of("/proc/thread-self")).getFileName();
            Files.writeString(Path.of("/proc").resolve(thread).resolve("timerslack_ns"), "1");
            return true;
        }
        catch (final IOException ex)
        {
            System.err.println("the modelled disk may take 50 us longer than it should: " + ex);
            return false;
        }
    }
}
