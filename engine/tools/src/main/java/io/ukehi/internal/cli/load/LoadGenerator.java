package io.ukehi.internal.cli.load;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.ThreadMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.nio.ByteOrder;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.agrona.BufferUtil;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Sends commands and times their echoes, in the same way for every system, on one thread. It makes one run.
 * <p>
 * In a <b>closed loop</b> a fixed number of commands is in flight, and the next is due when one ends. In an <b>open
 * loop</b> commands are due at a steady rate. Latency counts from when a command was due, not from when it could be
 * sent. So a system that holds up one command makes all later ones late too.
 */
public final class LoadGenerator
{
    /** Bytes of a command's stamp, and so of the shortest command. */
    public static final int STAMP_LENGTH = Long.BYTES;

    /** A longer latency counts as this one. */
    public static final long LONGEST_NS = TimeUnit.SECONDS.toNanos(120);

    private static final long SLICE_NS = TimeUnit.MILLISECONDS.toNanos(50);
    /** A client sleeps for 5 ms at most, and may wake up a little late. */
    private static final long LONGEST_SLEEP_NS = TimeUnit.MILLISECONDS.toNanos(6);
    private static final int SEND_LIMIT = 256;
    /**
     * Two readings of the clock would cost a tenth of what a command costs in a whole cluster. So in a closed loop, the
     * echoes of one poll share a reading: as many as this part of those in flight.
     */
    private static final int IN_FLIGHT_PER_SHARER = 1024;

    private final EchoClient client;
    private final IdleStrategy idle;
    private final LoadObserver observer;
    private final NanoClock clock;
    private final UnsafeBuffer message;
    private final Histogram histogram = new Histogram(LONGEST_NS, 3);
    private final EchoListener listener = new Echoes();
    private final ThreadMXBean threads = (ThreadMXBean)ManagementFactory.getThreadMXBean();
    private final List<GarbageCollectorMXBean> collectors = ManagementFactory.getGarbageCollectorMXBeans();
    private final OperatingSystemMXBean process =
        (OperatingSystemMXBean)ManagementFactory.getOperatingSystemMXBean();
    /** Null if an open loop has only one way to wait. */
    private IdleStrategy sleeping;
    /** Null if nobody watches the machine. */
    private MachineWatch machine;
    private long drainNs = TimeUnit.SECONDS.toNanos(2);
    /** 0 in an open loop. */
    private int outstanding;
    /** 0 in a closed loop. */
    private double intervalNs;
    private long startNs;
    private long measureFromNs;
    private long measureToNs;
    private long sent;
    /** Commands of the warm-up that were due, and are never sent. */
    private long skipped;
    /** Commands that have come back or are lost. */
    private long ended;
    /** Commands that hold a place in a closed loop. */
    private long awaited;
    private long lastStampNs;
    /** The commands up to this stamp hold no place any more, although they may still come back. */
    private long givenUpToNs;
    /** The last reading of the clock for an echo, and the further echoes that may share it. */
    private long echoNs;
    private int sharersLeft;
    private long receivedInTime;
    private long expected;
    private long allocatedBefore;
    private long collectionsBefore;
    private long cpuBeforeNs;

    /** @param length of each command, {@link #STAMP_LENGTH} or more. */
    public LoadGenerator(
        final EchoClient client, final int length, final IdleStrategy idle, final LoadObserver observer)
    {
        this(client, length, idle, observer, System::nanoTime);
    }

    LoadGenerator(
        final EchoClient client,
        final int length,
        final IdleStrategy idle,
        final LoadObserver observer,
        final NanoClock clock)
    {
        this.client = client;
        this.idle = idle;
        this.observer = observer;
        this.clock = clock;
        message = new UnsafeBuffer(BufferUtil.allocateDirectAligned(length, 64), 0, length);
        message.setMemory(0, length, (byte)'x');
    }

    /** Sets how long it waits at the end for what has not come back; two seconds at first. Returns this. */
    public LoadGenerator drainNs(final long timeoutNs)
    {
        drainNs = timeoutNs;
        return this;
    }

    /** Lets a watch prolong the warm-up, and add its figures to the result. Returns this. */
    public LoadGenerator watchedBy(final MachineWatch watch)
    {
        machine = watch;
        return this;
    }

    /**
     * Lets an open loop wait with the client's own strategy, but only while that cannot sleep past the time at which
     * the next command is due. Returns this.
     */
    public LoadGenerator sleepingWith(final IdleStrategy ofClient)
    {
        sleeping = ofClient;
        return this;
    }

    /** Keeps this many commands in flight. One measures the latency, and many measure the highest rate. */
    public LoadResult closedLoop(final int count, final long warmupNs, final long measureNs)
    {
        outstanding = count;
        return run(warmupNs, measureNs);
    }

    /** Sends this many commands a second. Each is due at its own time, even if earlier ones have not come back. */
    public LoadResult openLoop(final long perSecond, final long warmupNs, final long measureNs)
    {
        intervalNs = 1e9 / perSecond;
        return run(warmupNs, measureNs);
    }

    /**
     * Runs the load in slices, and measures each slice of the warm-up too. If the measurement did anything for the
     * first time, the JVM would throw away the compiled code there, and interpret it for some tenths of a second.
     */
    private LoadResult run(final long warmupNs, final long measureNs)
    {
        idle.reset();
        startNs = clock.nanoTime();
        lastStampNs = startNs - 1;
        givenUpToNs = lastStampNs;
        long nowNs = startNs;
        boolean isWanted = true;
        if (null != machine)
        {
            machine.start();
        }
        while (isWanted && (nowNs - startNs < warmupNs || null != machine && !machine.isWarm()))
        {
            final long leftNs = startNs + warmupNs - nowNs;
            begin(nowNs, leftNs > 0 ? Math.min(SLICE_NS, leftNs) : SLICE_NS, true);
            nowNs = slice(measureToNs);
            skipBacklog(nowNs);
            isWanted = observer.onTick(nowNs);
        }
        startCounting();
        begin(nowNs, measureNs, false);
        while (isWanted && nowNs - measureToNs < 0)
        {
            nowNs = slice(nowNs + Math.min(SLICE_NS, measureToNs - nowNs));
            isWanted = observer.onTick(nowNs);
        }
        measureToNs = measureFromNs + Math.min(measureNs, nowNs - measureFromNs);
        return end();
    }

    /** Otherwise the latency of a system that cannot keep up with a rate would depend on the length of its warm-up. */
    private void skipBacklog(final long nowNs)
    {
        if (0 == outstanding)
        {
            skipped = Math.max(skipped, dueBefore(nowNs - SLICE_NS) - sent);
        }
    }

    /** Returns the time at which it ended. */
    private long slice(final long untilNs)
    {
        long nowNs = clock.nanoTime();
        while (nowNs - untilNs < 0)
        {
            final int work = poll() + (0 == outstanding ? sendDue(clock.nanoTime()) : fillWindow());
            final boolean maySleep = null != sleeping && 0 == outstanding && nextDueNs() - nowNs > LONGEST_SLEEP_NS;
            if (null != sleeping && work > 0)
            {
                sleeping.reset();
            }
            (maySleep && 0 == work ? sleeping : idle).idle(work);
            nowNs = clock.nanoTime();
        }
        return nowNs;
    }

    private int poll()
    {
        sharersLeft = 0;
        return client.poll(listener);
    }

    private int fillWindow()
    {
        // All of them were due when their places became free. Their stamps differ, because they also serve as ids.
        final long dueNs = awaited < outstanding ? lastStampNs + Math.max(1, clock.nanoTime() - lastStampNs) : 0;
        int count = 0;
        while (count < SEND_LIMIT && awaited < outstanding && send(dueNs + count))
        {
            count++;
        }
        return count;
    }

    private int sendDue(final long untilNs)
    {
        int count = 0;
        while (count < SEND_LIMIT && nextDueNs() - untilNs < 0 && send(nextDueNs()))
        {
            count++;
        }
        return count;
    }

    private long nextDueNs()
    {
        return startNs + (long)((sent + skipped) * intervalNs);
    }

    private boolean send(final long dueNs)
    {
        message.putLong(0, dueNs, ByteOrder.LITTLE_ENDIAN);
        if (!client.offer(message, 0, message.capacity()))
        {
            return false;
        }
        sent++;
        awaited++;
        lastStampNs = dueNs;
        if (isMeasured(dueNs))
        {
            expected++;
        }
        return true;
    }

    private void begin(final long fromNs, final long durationNs, final boolean isWarmUp)
    {
        histogram.reset();
        receivedInTime = 0;
        expected = 0;
        measureFromNs = fromNs;
        measureToNs = fromNs + durationNs;
        observer.onBegin(fromNs, isWarmUp);
    }

    private boolean isMeasured(final long stampNs)
    {
        return stampNs - measureFromNs >= 0 && stampNs - measureToNs < 0;
    }

    private void startCounting()
    {
        collectionsBefore = collectionCount();
        cpuBeforeNs = process.getProcessCpuTime();
        allocatedBefore = threads.getTotalThreadAllocatedBytes();
        if (null != machine)
        {
            machine.onMeasuring();
        }
    }

    private long collectionCount()
    {
        long count = 0;
        for (final GarbageCollectorMXBean collector : collectors)
        {
            count += collector.getCollectionCount();
        }
        return count;
    }

    private LoadResult end()
    {
        final long allocated = threads.getTotalThreadAllocatedBytes() - allocatedBefore;
        final long cpuNs = process.getProcessCpuTime() - cpuBeforeNs;
        final long collections = collectionCount() - collectionsBefore;
        if (null != machine)
        {
            machine.onMeasured();
        }
        drain();
        final long durationNs = measureToNs - measureFromNs;
        final MachineFigures figures = null == machine ? MachineFigures.UNKNOWN : machine.figures();
        return new LoadResult(
            histogram.copy(),
            durationNs,
            receivedInTime * 1e9 / Math.max(1, durationNs),
            Math.max(0, expected - histogram.getTotalCount()) + unsentCount(),
            (double)allocated / Math.max(1, receivedInTime),
            collections,
            (cpuNs + figures.othersCpuShare() * durationNs) / Math.max(1, receivedInTime),
            figures);
    }

    /** Sends in the first half of the time what is still due, and waits for all echoes. */
    private void drain()
    {
        final long fromNs = clock.nanoTime();
        for (long waitedNs = 0; waitedNs < drainNs; waitedNs = clock.nanoTime() - fromNs)
        {
            final boolean isSending = waitedNs < drainNs / 2 && unsentCount() > 0;
            if (!isSending && ended >= sent)
            {
                return;
            }
            idle.idle(poll() + (isSending ? sendDue(measureToNs) : 0));
        }
    }

    /** Commands that were due during the measurement, and that the client has not taken. */
    private long unsentCount()
    {
        return 0 != outstanding || nextDueNs() - measureToNs >= 0 ? 0 :
            dueBefore(measureToNs) - Math.max(sent + skipped, dueBefore(measureFromNs));
    }

    private long dueBefore(final long timeNs)
    {
        return (long)Math.ceil((timeNs - startNs) / intervalNs);
    }

    private final class Echoes implements EchoListener
    {
        @Override
        public void onEcho(final long stampNs)
        {
            onEcho(stampNs, 0);
        }

        @Override
        public void onEcho(final long stampNs, final long index)
        {
            if (!onEnd(stampNs))
            {
                return;
            }
            if (--sharersLeft < 0)
            {
                echoNs = clock.nanoTime();
                sharersLeft = outstanding / IN_FLIGHT_PER_SHARER;
            }
            final long nowNs = echoNs;
            if (isMeasured(nowNs))
            {
                receivedInTime++;
            }
            final boolean isMeasured = isMeasured(stampNs);
            if (isMeasured)
            {
                histogram.recordValue(Math.clamp(nowNs - stampNs, 0, LONGEST_NS));
            }
            observer.onEcho(index, stampNs, nowNs, isMeasured);
        }

        @Override
        public void onLost()
        {
            ended++;
            awaited--;
        }

        @Override
        public void onLost(final long stampNs)
        {
            onEnd(stampNs);
        }

        @Override
        public void onAllInDoubt()
        {
            awaited = 0;
            givenUpToNs = lastStampNs;
        }

        /** Returns false for a command that an earlier run with the same client has given up. */
        private boolean onEnd(final long stampNs)
        {
            if (stampNs - startNs < 0)
            {
                return false;
            }
            ended++;
            awaited -= stampNs - givenUpToNs > 0 ? 1 : 0;
            return true;
        }
    }
}
