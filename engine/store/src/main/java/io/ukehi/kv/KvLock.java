package io.ukehi.kv;

/**
 * A lock that was acquired. Its holder needs the token to renew and release it, and passes it to every resource that it
 * writes to.
 *
 * @param name           the key of the lock.
 * @param token          the fencing token of this acquisition, which is greater than that of every earlier holder.
 * @param leaseEndTimeNs the cluster time until which the lock is held without any further call, in nanoseconds since
 *                       the epoch. A holder must not compare it with its own clock, but count the lease from the time
 *                       of its request (see {@link LeaderLease}).
 */
public record KvLock(String name, long token, long leaseEndTimeNs)
{
}
