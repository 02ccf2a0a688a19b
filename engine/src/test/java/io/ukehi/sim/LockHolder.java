package io.ukehi.sim;

import io.ukehi.kv.KvClient;
import io.ukehi.kv.LeaderLease;
import java.util.List;

/**
 * The part of a {@link Program} that competes for a lock with a {@link LeaderLease}. As {@code ukehi lock} does, it
 * begins work that it cannot stop at once, whenever the lease will last for that long.
 */
final class LockHolder
{
    private static final String NAME = "lock";

    private final Program program;
    private final World world;
    private final List<LockHolder> all;
    private final long leaseNs;
    /** Null before the first use. */
    private LeaderLease lease;
    private boolean isOfClosedClient;
    private long workEndNs;
    /** When it asked for the lease that it trusts. */
    private long askedNs;

    LockHolder(final Program program, final List<LockHolder> all)
    {
        this.program = program;
        this.world = program.world;
        this.all = all;
        leaseNs = program.random.between(200 * SimSettings.MS, 3 * world.settings().sessionLimits.timeoutNs());
    }

    /** Returns whether it trusts the lock now. */
    boolean act(final KvClient store)
    {
        lease = null == lease || isOfClosedClient ? new LeaderLease(store, NAME, leaseNs) : lease;
        isOfClosedClient = false;
        if (!isWorking() && program.happens(20))
        {
            // It takes two commands after one with an unknown outcome.
            program.commands(2, lease::release);
            return false;
        }
        final long beganNs = world.timeNs();
        if (program.commands(1, () -> lease.doWork(program.host.nanoTime())) && world.timeNs() > beganNs &&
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

    boolean isWorking()
    {
        return world.timeNs() < workEndNs;
    }

    /** A lease runs in cluster time, which may leap after all members were down. Only the token helps then. */
    private boolean trusts()
    {
        return null != lease && (isWorking() || lease.isHeld(program.host.nanoTime())) &&
            world.elapsedTime().leapedNs() < askedNs;
    }

    /** The program stops its work and closes its client, without releasing the lock. Its lease must end too. */
    void onClosing()
    {
        workEndNs = 0;
        isOfClosedClient = true;
    }
}
