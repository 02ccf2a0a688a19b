package io.ukehi.kv;

import io.ukehi.client.UkehiClient;
import io.ukehi.once.RequestKey;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;

/**
 * The locks that the callers of one {@link UkehiClient} have got. The store gives a session its own lock again, which
 * a caller needs after an unknown outcome. Only the client knows whether another caller has that token already.
 * <p>
 * Owned by the thread that uses the client.
 */
final class KvGrants
{
    private static final Map<UkehiClient, KvGrants> OF_CLIENTS = Collections.synchronizedMap(new WeakHashMap<>());
    /** The cluster's clock may be slower than the client's by this part. */
    private static final int DRIFT_PART = 20;
    private static final int MIN_SWEEP_SIZE = 16;

    /**
     * A lock that a caller has got.
     *
     * @param key   the request key with which the caller has acquired it; null if there was none.
     * @param endNs the time by the client's clock after which the caller cannot trust it.
     */
    record Grant(KvLock lock, RequestKey key, long endNs)
    {
    }

    private final Map<String, Grant> grants = new HashMap<>();
    /** By the name of a lock: the sessions that may have it by a command whose outcome is unknown. */
    private final Map<String, Set<Long>> doubts = new HashMap<>();
    private int sweepSize = MIN_SWEEP_SIZE;

    static KvGrants of(final UkehiClient client)
    {
        return OF_CLIENTS.computeIfAbsent(client, unused -> new KvGrants());
    }

    /** The lock that another caller has got; null if none has. A request key that is repeated names the same caller. */
    Grant ofOther(final String name, final RequestKey key)
    {
        final Grant grant = grants.get(name);
        return null == grant || null != key && key.equals(grant.key) ? null : grant;
    }

    void onUnknown(final String name, final long sessionId)
    {
        doubts.computeIfAbsent(name, unused -> new HashSet<>()).add(sessionId);
    }

    /** The sessions of this client that may have a lock of which no caller knows. */
    Set<Long> doubtfulSessions(final String name)
    {
        return doubts.getOrDefault(name, Set.of());
    }

    void onKnown(final String name)
    {
        doubts.remove(name);
    }

    void onAcquired(final KvLock lock, final RequestKey key, final long leaseNs, final long nowNs)
    {
        if (grants.size() >= sweepSize)
        {
            // A program need not release its locks. The store never gives a token again whose lease has ended.
            final long clusterTimeNs = lock.leaseEndTimeNs() - leaseNs;
            grants.values().removeIf(grant -> grant.lock.leaseEndTimeNs() <= clusterTimeNs);
            sweepSize = MIN_SWEEP_SIZE + 2 * grants.size();
        }
        put(lock, key, leaseNs, nowNs);
    }

    /** A renewal moves a lock to the client's session. A former holder's attempt must not hide the present holder. */
    void onRenewed(final KvLock lock, final long leaseNs, final long nowNs)
    {
        final Grant grant = grants.get(lock.name());
        if (null == grant || Long.compareUnsigned(grant.lock.token(), lock.token()) <= 0)
        {
            put(lock, null, leaseNs, nowNs);
        }
    }

    void onEnded(final KvLock lock)
    {
        if (null != find(lock))
        {
            grants.remove(lock.name());
        }
    }

    private void put(final KvLock lock, final RequestKey key, final long leaseNs, final long nowNs)
    {
        final Grant before = find(lock);
        final long endNs = nowNs + leaseNs + leaseNs / DRIFT_PART;
        grants.put(lock.name(), null == before ?
            new Grant(lock, key, endNs) : new Grant(lock, before.key, endNs - before.endNs > 0 ? endNs : before.endNs));
    }

    private Grant find(final KvLock lock)
    {
        final Grant grant = grants.get(lock.name());
        return null != grant && grant.lock.token() == lock.token() ? grant : null;
    }
}
