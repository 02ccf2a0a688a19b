package io.ukehi.kv;

import org.agrona.concurrent.NanoClock;

/**
 * Holds a lock for as long as possible, to elect one of several programs as the leader of something outside the
 * cluster. The program calls {@link #doWork} again and again, acts while {@link #isHeld}, and passes {@link #token()}
 * to every resource that it writes to.
 * <pre>{@code
 * lease.doWork(System.nanoTime());
 * if (lease.isHeld(System.nanoTime()))
 * {
 *     venue.send(lease.token(), order);
 * }
 * }</pre>
 * A lease alone is a hint: a program may be paused between the check and the write for longer than any lease. The
 * resource must then refuse the write by its token; see the page "Fencing" of the manual. The lease makes sure that one
 * program works most of the time, the token that two never do.
 * <p>
 * The lease counts from before the request, on this program's monotonic clock, and is a twentieth shorter than the
 * cluster's, because clocks differ. A session that expires loses its locks, so a lease counts for no longer than
 * {@code ukehi.session.timeout}. It is renewed after a third of that time. Release it before you close the client.
 * <p>
 * Used by the thread of the {@link KvClient}, which must also poll the client below it. Any thread may call
 * {@link #isHeld} and {@link #token()}, also while {@link #doWork} waits for a cluster that is out of reach.
 */
public final class LeaderLease
{
    /** The token while the lock is not held. No token has this value. */
    public static final long NO_TOKEN = 0;

    private static final int RENEWALS = 3;
    private static final int DRIFT_PART = 20;

    /** What a lease needs of a cluster and of its clock, so that both can be simulated. */
    interface Cluster extends NanoClock
    {
        /** Renews a lock, or acquires it if there is none. Returns null if it is not held. */
        KvLock hold(KvLock lock, long leaseNs);

        void release(KvLock lock);

        long sessionTimeoutNs();
    }

    private record Store(KvClient store, String name) implements Cluster
    {
        @Override
        public KvLock hold(final KvLock lock, final long leaseNs)
        {
            return null == lock ? store.acquire(name, leaseNs) : store.renew(lock, leaseNs);
        }

        @Override
        public void release(final KvLock lock)
        {
            store.release(lock);
        }

        @Override
        public long sessionTimeoutNs()
        {
            return store.client().sessionTimeoutNs();
        }

        @Override
        public long nanoTime()
        {
            return System.nanoTime();
        }
    }

    private final Cluster cluster;
    private final long leaseNs;
    private volatile KvLock lock;
    private volatile long endNs;
    private long dueNs;
    private boolean hasBegun;

    /**
     * @param store   that has the lock.
     * @param name    of the lock: a key of the store.
     * @param leaseNs after which the lock of a lost holder is free, 1 to {@link KvCodec#MAX_LEASE_NS}.
     */
    public LeaderLease(final KvClient store, final String name, final long leaseNs)
    {
        this(new Store(store, name), leaseNs);
    }

    LeaderLease(final Cluster cluster, final long leaseNs)
    {
        this.cluster = cluster;
        this.leaseNs = leaseNs;
    }

    /**
     * Acquires or renews the lock if that is due, and waits for the answer. It throws like {@link KvClient}; the next
     * call then tries again.
     *
     * @param nowNs monotonic time in nanoseconds.
     * @return whether the lock is held when this call ends.
     */
    public boolean doWork(final long nowNs)
    {
        if (hasBegun && nowNs - dueNs < 0)
        {
            return isHeld(nowNs);
        }
        final long askedNs = cluster.nanoTime();
        final KvLock held = cluster.hold(lock, leaseNs);
        // The request was also a sign of life of the session.
        final long safeNs = Math.min(leaseNs, cluster.sessionTimeoutNs());
        if (null != held)
        {
            endNs = nowNs + safeNs - safeNs / DRIFT_PART;
        }
        lock = held;
        dueNs = nowNs + safeNs / RENEWALS;
        hasBegun = true;
        return isHeld(nowNs + cluster.nanoTime() - askedNs);
    }

    /**
     * Whether the lock is held, as far as this program can know.
     *
     * @param nowNs monotonic time in nanoseconds.
     */
    public boolean isHeld(final long nowNs)
    {
        return null != lock && nowNs - endNs < 0;
    }

    /** The fencing token of the acquisition, or {@link #NO_TOKEN}; the same for as long as the lock is held. */
    public long token()
    {
        final KvLock held = lock;
        return null == held ? NO_TOKEN : held.token();
    }

    /** Releases the lock, so that others need not wait for the end of the lease. */
    public void release()
    {
        if (null != lock)
        {
            final KvLock held = lock;
            lock = null;
            hasBegun = false;
            cluster.release(held);
        }
    }
}
