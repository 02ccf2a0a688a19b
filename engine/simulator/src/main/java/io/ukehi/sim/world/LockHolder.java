package io.ukehi.sim.world;

import io.ukehi.kv.KvClient;
import io.ukehi.kv.KvLock;
import io.ukehi.kv.LeaderLease;
import io.ukehi.sim.FaultKind;
import io.ukehi.sim.environment.SimClock;
import java.util.List;

/**
 * The part of a {@link Program} that competes for a lock. With a {@link LeaderLease}, it begins work that it cannot
 * stop at once whenever the lease will last for that long, as {@code ukehi lock} does. With {@link KvClient#acquire},
 * it works by its own clock for as long as it was told, whether it polls or not.
 */
final class LockHolder
{
    static final String NAME = "lock";

    private final Program program;
    private final SimWorld world;
    private final List<LockHolder> all;
    private final long leaseNs;
    private final boolean hasLease;
    /** Null before the first use, and without a {@link LeaderLease}. */
    private LeaderLease lease;
    /** Without a {@link LeaderLease}: the result of the last call. */
    private KvLock lock;
    private boolean isOfClosedClient;
    private long workEndNs;
    /** The session of its last call; 0 if there was none, or it has closed its client since. */
    private long sessionId;
    /** When it asked for the lease that it trusts. */
    private long askedNs;

    LockHolder(final Program program, final List<LockHolder> all)
    {
        this.program = program;
        this.world = program.world;
        this.all = all;
        final long timeoutNs = world.settings().sessionLimits.timeoutNs();
        final long wantedNs = program.random.between(200 * SimClock.MS, 3 * timeoutNs);
        leaseNs = CheckedStore.hasWholeLeases(world) ? wantedNs : Math.min(wantedNs, timeoutNs);
        hasLease = program.random.nextInt(3) > 0;
    }

    /** Returns whether it trusts the lock now. */
    boolean act(final KvClient store)
    {
        if (hasLease)
        {
            useLease(store);
        }
        else
        {
            useLock(store);
        }
        sessionId = program.sessionId();
        if (trusts())
        {
            world.hit(FaultKind.LOCK_HELD);
            for (final LockHolder other : all)
            {
                program.check(other == this || !other.trusts(), "no two holders trust one lock at one time");
            }
        }
        return trusts();
    }

    /** The lock's end is in cluster time. The time of the entry is at most that of the latest applied one. */
    private void useLock(final KvClient store)
    {
        final long beganNs = world.timeNs();
        // After an unknown outcome, an acquisition may read the lock and renew it.
        final boolean isAnswered = program.commands(2, 2,
            () -> lock = null == lock ? store.acquire(NAME, leaseNs) : store.renew(lock, leaseNs));
        if (isAnswered && null != lock)
        {
            askedNs = beganNs;
            workEndNs = beganNs + (lock.leaseEndTimeNs() - world.users().appliedNs()) * 19 / 20;
        }
    }

    private void useLease(final KvClient store)
    {
        lease = null == lease || isOfClosedClient ? new LeaderLease(store, NAME, leaseNs) : lease;
        isOfClosedClient = false;
        if (!isWorking() && program.happens(20))
        {
            // It takes up to three commands after one with an unknown outcome.
            program.commands(3, 2, lease::release);
            return;
        }
        final long beganNs = world.timeNs();
        if (program.commands(2, 3, () -> lease.doWork(program.host.nanoTime())) && world.timeNs() > beganNs &&
            LeaderLease.NO_TOKEN != lease.token())
        {
            // Work that it began before a leap does not count as trust in this lease.
            workEndNs = world.elapsedTime().leapedNs() < askedNs ? workEndNs : 0;
            askedNs = beganNs;
        }
        final long workNs = program.random.nextLong(leaseNs);
        if (lease.isHeld(program.host.nanoTime() + workNs) && !program.happens(4))
        {
            workEndNs = Math.max(workEndNs, world.timeNs() + workNs);
        }
    }

    boolean isWorking()
    {
        return world.timeNs() < workEndNs;
    }

    /** A lease runs in cluster time, which may leap after all members were down. Only the token helps then. */
    private boolean trusts()
    {
        return (isWorking() || null != lease && lease.isHeld(program.host.nanoTime())) &&
            world.elapsedTime().leapedNs() < askedNs;
    }

    /** The program stops its work and closes its client, without releasing the lock. */
    void onClosing()
    {
        workEndNs = 0;
        sessionId = 0;
        isOfClosedClient = true;
    }

    /** A store frees the locks of a session, because its client is said to be closed. */
    void onClosedByClient(final long closedId)
    {
        program.check(closedId != sessionId, "a session ends as closed only if its program has closed the client");
    }

    void onClosed()
    {
        program.check(null == lease || !lease.isHeld(program.host.nanoTime()), "a lease ends with its client");
    }
}
