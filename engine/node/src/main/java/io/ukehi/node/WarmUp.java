package io.ukehi.node;

import io.aeron.CommonContext;
import io.ukehi.internal.os.MachineLimits;
import io.ukehi.internal.shm.DriverDirectory;
import io.ukehi.internal.thread.Rehearsal;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Decides whether and when a member rehearses the work of a leader in a {@link PrivateCluster}.
 * <p>
 * A follower's JVM has never run the leader's code, and has compiled the shared code without the leader's branches. It
 * would interpret and compile both right after a failover.
 */
final class WarmUp implements Rehearsal.Scene
{
    private static final long MIB = 1 << 20;
    /** What must be spare: several times what the private cluster takes, because the member's state may grow. */
    private static final long HEAP_LENGTH = 96 * MIB;
    private static final int THREAD_COUNT = 256;
    private static final int DESCRIPTOR_COUNT = 2048;

    /** A leader that commits this many entries between two questions runs its code anyway, and needs its CPU. */
    private static final int BUSY_ENTRIES = 100;
    /** It is warm after some seconds of that. */
    private static final int WARM_BUSY_COUNT = 50;

    private static final AtomicInteger MEMBER_COUNT = new AtomicInteger();

    private final NodeContext context;
    private final NodeCounters counters;
    private final Rehearsal rehearsal = new Rehearsal(this);
    /** Null until the first step. */
    private PrivateCluster cluster;
    private long commitIndex;
    private int busyCount;

    WarmUp(final NodeContext context, final NodeCounters counters)
    {
        this.context = context;
        this.counters = counters;
    }

    /**
     * After the member has started. A member without peers leads from its start. Several members in one process run all
     * roles anyway, and are mostly those of a test.
     */
    void start()
    {
        if (!context.isRehearsal && 0 == context.streamGroup() && 1 == MEMBER_COUNT.incrementAndGet() &&
            context.warmUp() && (context.addresses.size() > 1 || context.joining()))
        {
            rehearsal.start();
        }
        Rehearsal.forgo();
    }

    /** Any thread: waits until the private cluster is gone. */
    void stop()
    {
        rehearsal.close();
    }

    @Override
    public Rehearsal.Need need()
    {
        final long lastCommitIndex = commitIndex;
        commitIndex = counters.get(NodeCounters.Kind.COMMIT_INDEX);
        final boolean isBusy = context.memberId() == counters.get(NodeCounters.Kind.LEADER_ID) &&
            commitIndex - lastCommitIndex >= BUSY_ENTRIES;
        busyCount += isBusy ? 1 : 0;
        if (MEMBER_COUNT.get() > 1 || busyCount >= WARM_BUSY_COUNT || null == cluster && !hasRoom())
        {
            return Rehearsal.Need.NEVER;
        }
        return isBusy ? Rehearsal.Need.LATER : Rehearsal.Need.NOW;
    }

    /** The member's budget comes first, so the private cluster takes only what that leaves. */
    private boolean hasRoom()
    {
        final Runtime runtime = Runtime.getRuntime();
        return runtime.maxMemory() - runtime.totalMemory() + runtime.freeMemory() >= HEAP_LENGTH &&
            MachineLimits.memoryBytes() - context.budget().totalLength() >= PrivateCluster.SHARED_LENGTH &&
            DriverDirectory.usableLength(CommonContext.getAeronDirectoryName()) - context.sharedMemoryLength() >=
            2 * PrivateCluster.SHARED_LENGTH &&
            MachineLimits.threads() >= THREAD_COUNT && MachineLimits.descriptors() >= DESCRIPTOR_COUNT;
    }

    @Override
    public boolean play() throws IOException
    {
        cluster = null == cluster ? new PrivateCluster(context) : cluster;
        return cluster.play();
    }

    @Override
    public void close()
    {
        if (null != cluster)
        {
            cluster.close();
            cluster = null;
        }
    }
}
