package io.ukehi.internal.node.assembly;

import io.aeron.CommonContext;
import io.ukehi.internal.aeron.stream.ClientStreams;
import io.ukehi.internal.node.NodeBudget;
import io.ukehi.internal.node.PartSettings;
import io.ukehi.internal.node.ThreadLayout;
import io.ukehi.internal.node.monitoring.CounterValues;
import io.ukehi.internal.node.monitoring.NodeEvents;
import io.ukehi.internal.os.MachineLimits;
import io.ukehi.internal.shm.DriverDirectory;
import io.ukehi.internal.thread.Rehearsal;
import io.ukehi.node.NodeContext;
import io.ukehi.node.NodeCounters;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/**
 * Decides whether and when a member rehearses the work of a leader in a {@link PrivateCluster}.
 * <p>
 * A follower's JVM has never run the leader's code, and has compiled the shared code without the leader's branches. It
 * would interpret and compile both right after a failover.
 */
final class WarmUp implements Rehearsal.Scene
{
    private static final long MIB = 1 << 20;
    /** The private cluster takes less than half of this, and ends if the rest is taken too. */
    private static final long HEAP_LENGTH = 64 * MIB;
    private static final int THREAD_COUNT = 256;
    private static final int DESCRIPTOR_COUNT = 2048;

    /** A leader that commits this many entries between two questions runs its code anyway, and needs its CPU. */
    private static final int BUSY_ENTRIES = 100;
    /** It is warm after some seconds of that. */
    private static final int WARM_BUSY_COUNT = 50;

    /** Several members in one process run all roles anyway, and are mostly those of a test. */
    private static final AtomicInteger MEMBER_COUNT = new AtomicInteger();

    private final NodeContext context;
    private final CounterValues counters;
    private final NodeEvents events;
    /** Null with an external media driver. */
    private final ClientStreams streams;
    private final BooleanSupplier isAlone;
    private final Rehearsal rehearsal = new Rehearsal(this, System::nanoTime);
    private final AtomicBoolean isCounted = new AtomicBoolean();
    /** Null until the first step. */
    private PrivateCluster cluster;
    private long refusedCount;
    private long commitIndex;
    private int busyCount;

    /** @param isAlone whether the member is the only one of its cluster, so that it leads from its start. */
    WarmUp(
        final NodeContext context,
        final CounterValues counters,
        final NodeEvents events,
        final ClientStreams streams,
        final BooleanSupplier isAlone)
    {
        this.context = context;
        this.counters = counters;
        this.events = events;
        this.streams = streams;
        this.isAlone = isAlone;
    }

    /** After the member has started. */
    void start()
    {
        isCounted.set(!PartSettings.of(context).isRehearsal && 0 == PartSettings.of(context).streamGroup());
        if (isCounted.get() && 1 == MEMBER_COUNT.incrementAndGet() && context.warmUp())
        {
            rehearsal.start();
        }
    }

    /** Any thread: waits until the private cluster is gone. */
    void stop()
    {
        rehearsal.close();
        if (isCounted.getAndSet(false))
        {
            MEMBER_COUNT.decrementAndGet();
        }
    }

    @Override
    public Rehearsal.Need need()
    {
        final long lastCommitIndex = commitIndex;
        commitIndex = counters.get(NodeCounters.Kind.COMMIT_INDEX);
        final boolean isBusy = context.memberId() == counters.get(NodeCounters.Kind.LEADER_ID) &&
            commitIndex - lastCommitIndex >= BUSY_ENTRIES;
        busyCount += isBusy ? 1 : 0;
        if (MEMBER_COUNT.get() > 1 || isAlone.getAsBoolean() || busyCount >= WARM_BUSY_COUNT)
        {
            return Rehearsal.Need.NEVER;
        }
        if (isBusy && null == cluster)
        {
            return Rehearsal.Need.LATER;
        }
        final String lack = null == cluster ? takeRoom() : lackMeanwhile();
        if (null != lack)
        {
            events.info("does not warm up, because it lacks " + lack + ". Its first seconds as a leader are slower");
            return Rehearsal.Need.NEVER;
        }
        return isBusy ? Rehearsal.Need.LATER : Rehearsal.Need.NOW;
    }

    /** Returns what is missing, or null. The shared memory is borrowed from the clients, so the budget still holds. */
    private String takeRoom()
    {
        final long length = PrivateCluster.SHARED_LENGTH;
        // With a quota of one CPU, Linux would stop the member too.
        if (ThreadLayout.wholeCpus() < 2)
        {
            return "a second CPU";
        }
        if (MachineLimits.threads() < THREAD_COUNT || MachineLimits.descriptors() < DESCRIPTOR_COUNT)
        {
            return "limits of " + THREAD_COUNT + " threads and " + DESCRIPTOR_COUNT + " open files";
        }
        if (freeHeap() < HEAP_LENGTH)
        {
            return HEAP_LENGTH / MIB + " MiB of free heap";
        }
        final String place = DriverDirectory.nameOf(CommonContext.getAeronDirectoryName(), DriverDirectory.REHEARSAL);
        final NodeBudget budget = PartSettings.of(context).budget();
        if (budget.totalLength() + (null == streams ? length : 0) > MachineLimits.memoryBytes() ||
            DriverDirectory.usableLength(DriverDirectory.choose(place, length)) < 2 * length ||
            null != streams && !streams.lend(length))
        {
            return length / MIB + " MiB of spare shared memory";
        }
        refusedCount = null == streams ? 0 : streams.refusedCount();
        return null;
    }

    private String lackMeanwhile()
    {
        return freeHeap() < HEAP_LENGTH / 4 ? "free heap" :
            null != streams && streams.refusedCount() > refusedCount ? "shared memory for its clients" : null;
    }

    private static long freeHeap()
    {
        final Runtime runtime = Runtime.getRuntime();
        return runtime.maxMemory() - runtime.totalMemory() + runtime.freeMemory();
    }

    @Override
    public boolean play() throws IOException
    {
        cluster = null == cluster ? new PrivateCluster(context) : cluster;
        return cluster.play();
    }

    @Override
    public void onDone()
    {
        events.info("has warmed up");
    }

    @Override
    public void close()
    {
        if (null != cluster)
        {
            cluster.close();
            cluster = null;
        }
        if (null != streams)
        {
            streams.lend(0);
        }
    }
}
