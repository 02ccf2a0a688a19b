package io.ukehi.kv;

import io.ukehi.client.OutcomeUnknownException;
import io.ukehi.client.UkehiClient.State;
import io.ukehi.client.UkehiClient;
import io.ukehi.client.UkehiClientException;
import java.util.concurrent.TimeUnit;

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
 * resource must then refuse the write by its token; see "Fencing tokens" in the manual. The lease makes sure that one
 * program works most of the time, and the token makes sure that two never do.
 * <p>
 * The lease counts from the time before the request was sent, on this program's monotonic clock, and is a twentieth
 * shorter than the cluster's, because clocks differ. It is renewed after a third of its time, or of
 * {@code ukehi.session.timeout} if that is shorter. It ends at once when the client is closed. A call that times out
 * does not end it. The client's clock limits the lease too, so a program that passes milliseconds or an old time does
 * not trust it for longer. While the store's state machine version is below 3, the lease counts for at most one session
 * timeout, and ends with the session.
 * <p>
 * In three cases the holder cannot learn in time that it has lost the lock: somebody has broken it, the cluster
 * was restored, or cluster time has followed a wrong wall clock after all members were down. Then only the token
 * protects the resource.
 * <p>
 * While another program has the lock, this one reads it every 100 ms, and tries to acquire it at least once a second.
 * <p>
 * The thread of the {@link KvClient} uses this class, and must also poll the underlying client. Any thread may call
 * {@link #isHeld} and {@link #token()}, also while {@link #doWork} waits for a cluster that is out of reach.
 */
public final class LeaderLease
{
    /** The result of {@link #token()} while the lock is not held. No token has this value. */
    public static final long NO_TOKEN = 0;

    private static final long ANY_SESSION = -1;
    private static final int RENEWALS = 3;
    private static final int DRIFT_PART = 20;
    private static final long LOOK_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long MAX_RETRY_NS = TimeUnit.SECONDS.toNanos(1);

    /**
     * A lock, and when the trust in it ends, by the program's and the client's clock.
     *
     * @param sessionId the session with which the lock may end; {@link #ANY_SESSION} if it outlives sessions.
     */
    private record Held(KvLock lock, long sessionId, long endNs, long clientEndNs)
    {
    }

    private final KvClient store;
    private final UkehiClient client;
    private final String name;
    private final long leaseNs;
    private volatile Held held;
    /** The lock from its acquisition until the store has taken it back or refused a renewal; otherwise null. */
    private KvLock unreleased;
    /** Whether the session may have the lock by a command whose outcome is unknown. */
    private boolean isPerhapsAcquired;
    private long dueNs;
    /** The same by the client's clock. */
    private long clientDueNs;
    private long lookDueNs;
    private boolean hasBegun;

    /**
     * Creates a lease, which {@link #doWork} acquires.
     *
     * @param store   the store that has the lock.
     * @param name    the name of the lock, which is a key of the store.
     * @param leaseNs the time in nanoseconds after which the lock of a lost holder is free, 1 to
     *                {@link KvCodec#MAX_LEASE_NS}.
     */
    public LeaderLease(final KvClient store, final String name, final long leaseNs)
    {
        this.store = store;
        this.client = store.client();
        this.name = name;
        this.leaseNs = leaseNs;
    }

    /**
     * Reads, acquires or renews the lock if that is due, and waits for the answer. It throws the same exceptions as
     * {@link KvClient}; the next call then tries again.
     *
     * @param nowNs monotonic time in nanoseconds.
     * @return whether the lock is held when this call ends.
     */
    public boolean doWork(final long nowNs)
    {
        final long askedNs = client.nanoClock().nanoTime();
        if (hasBegun && nowNs - dueNs < 0 && askedNs - clientDueNs < 0 && !looksFree(nowNs))
        {
            return isHeld(nowNs);
        }
        final long timeoutNs = client.sessionTimeoutNs();
        final long grantedNs = hold(timeoutNs);
        final KvLock lock = unreleased;
        // An old version of the store grants a short lease too, and frees it with the session. The reply may have come
        // together with the end of that.
        final boolean isWhole = grantedNs > timeoutNs;
        final long sessionId = isWhole ? ANY_SESSION : client.sessionId();
        final long safeNs = isWhole ? grantedNs : Math.min(grantedNs, client.sessionTimeoutNs());
        final long trustNs = safeNs - safeNs / DRIFT_PART;
        final long renewalNs = Math.min(safeNs, client.sessionTimeoutNs()) / RENEWALS;
        held = null == lock || 0 == sessionId ? null : new Held(lock, sessionId, nowNs + trustNs, askedNs + trustNs);
        dueNs = nowNs + Math.min(renewalNs, null == held ? MAX_RETRY_NS : Long.MAX_VALUE);
        clientDueNs = askedNs + (dueNs - nowNs);
        lookDueNs = nowNs + LOOK_NS;
        hasBegun = true;
        return isHeld(nowNs + client.nanoClock().nanoTime() - askedNs);
    }

    /** A read needs no entry in the log. A lock of an old version stays when its lease has run out. */
    private boolean looksFree(final long nowNs)
    {
        if (null != held || nowNs - lookDueNs < 0)
        {
            return false;
        }
        lookDueNs = nowNs + LOOK_NS;
        return null == store.get(name);
    }

    /** Acquires or renews the lock. Returns the lease for which the store has answered. */
    private long hold(final long timeoutNs)
    {
        try
        {
            request(leaseNs);
            return leaseNs;
        }
        catch (final KvException ex)
        {
            if (KvStatus.MALFORMED != ex.status() || leaseNs <= timeoutNs)
            {
                throw ex;
            }
            // An old version of the store keeps a lock for only one session timeout.
            request(timeoutNs);
            return timeoutNs;
        }
    }

    private void request(final long wantedNs)
    {
        unreleased = null == unreleased ? acquire(wantedNs) : store.renew(unreleased, wantedNs);
    }

    private KvLock acquire(final long wantedNs)
    {
        final boolean wasPerhapsAcquired = isPerhapsAcquired;
        isPerhapsAcquired = true;
        try
        {
            final KvLock lock = store.acquire(name, wantedNs);
            isPerhapsAcquired = false;
            return lock;
        }
        catch (final UkehiClientException | KvException ex)
        {
            isPerhapsAcquired = wasPerhapsAcquired || ex instanceof OutcomeUnknownException;
            throw ex;
        }
    }

    /**
     * Whether the lock is held, as far as this program can know.
     *
     * @param nowNs monotonic time in nanoseconds.
     */
    public boolean isHeld(final long nowNs)
    {
        final Held now = held;
        return null != now && nowNs - now.endNs < 0 && client.nanoClock().nanoTime() - now.clientEndNs < 0 &&
            (ANY_SESSION == now.sessionId ? State.CLOSED != client.state() : now.sessionId == client.sessionId());
    }

    /**
     * Returns the fencing token with which the lock was acquired, or {@link #NO_TOKEN}. The token stays the same for as
     * long as the lock is held.
     */
    public long token()
    {
        final Held now = held;
        return null == now ? NO_TOKEN : now.lock.token();
    }

    /**
     * Releases the lock, so that others need not wait for the end of the lease. It throws the same exceptions as
     * {@link KvClient}; the lock is then no longer held, and the next call tries again.
     */
    public void release()
    {
        hasBegun &= null == held;
        held = null;
        if (isPerhapsAcquired)
        {
            // A release needs the token. A caller whose outcome was unknown gets it by acquiring the lock again.
            hold(client.sessionTimeoutNs());
        }
        if (null != unreleased)
        {
            store.release(unreleased);
            unreleased = null;
        }
    }
}
