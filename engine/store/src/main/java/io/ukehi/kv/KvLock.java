package io.ukehi.kv;

/**
 * A lock that was acquired. Its holder needs the token to renew and release it, and shows it to every resource that it
 * writes to.
 *
 * @param name           key of the lock.
 * @param token          fencing token of the acquisition: greater than that of every holder before.
 * @param leaseEndTimeNs cluster time at which the lock is free again unless it is renewed, in nanoseconds since the
 *                       epoch. This is the cluster's clock. A holder with its own clock counts from its request (see
 *                       {@link LeaderLease}).
 */
public record KvLock(String name, long token, long leaseEndTimeNs)
{
}
