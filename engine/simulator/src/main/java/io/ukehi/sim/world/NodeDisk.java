package io.ukehi.sim.world;

import io.ukehi.sim.FaultKind;
import io.ukehi.sim.SimDisk;
import io.ukehi.sim.SimDiskFaults;
import io.ukehi.sim.SimRandom;
import java.util.IdentityHashMap;
import java.util.Map;

/** The disk of a node, over all its runs: what fails on it, and when. */
final class NodeDisk implements SimDiskFaults
{
    /** The process is gone: thrown in the middle of an operation. */
    static final class ProcessDeath extends RuntimeException
    {
        private static final long serialVersionUID = 1L;

        ProcessDeath()
        {
            super("the process is gone", null, false, false);
        }
    }

    private final SimWorld world;
    private final SimNode node;
    /** Files of snapshots that the present run has read, with the offset of a wrong byte, or -1. */
    private final Map<byte[], Integer> wrongBytes = new IdentityHashMap<>();
    private SimDisk disk = new SimDisk();
    private FaultKind planned;
    private int countdown;
    private boolean isAtFsync;
    /** Whether the present run has lost power, or its process has died. */
    private boolean isPowerCut;
    private boolean isDead;
    private boolean hasFailed;

    NodeDisk(final SimWorld world, final SimNode node)
    {
        this.world = world;
        this.node = node;
        disk.faults(this);
    }

    SimDisk storage()
    {
        return disk;
    }

    /** Lets an operation some way ahead fail. */
    void plan(final FaultKind kind, final int operationsAhead)
    {
        planned = kind;
        countdown = operationsAhead;
        isAtFsync = false;
    }

    /** Lets power go, or the process die, before an fsync some way ahead: when most is written and nothing is safe. */
    void planAtFsync(final FaultKind kind, final int operationsAhead)
    {
        plan(kind, operationsAhead);
        isAtFsync = true;
    }

    /** Whether the node died in an operation, even if nobody has heard of it. */
    boolean hasDied()
    {
        return isDead;
    }

    boolean isPowerCut()
    {
        return isPowerCut;
    }

    /** Whether an operation of this run has failed. */
    boolean hasFailed()
    {
        return hasFailed;
    }

    private void reset()
    {
        planned = null;
        wrongBytes.clear();
        isDead = false;
        isPowerCut = false;
        hasFailed = false;
    }

    void calm()
    {
        planned = null;
        disk.capacity(SimDisk.UNBOUNDED);
    }

    void afterKill()
    {
        disk = disk.handOver().faults(this);
        reset();
    }

    void afterPowerCut(final SimRandom chance)
    {
        disk = disk.handOverAfterPowerCut(chance).faults(this);
        reset();
    }

    /** A snapshot that is being loaded is spared: the node would end, as after any failure of its disk. */
    @Override
    public byte[] read(final String name, final byte[] contents)
    {
        if (!name.contains(".part-") || !node.isUp() || node.replica().snapshotLoadedPercent() >= 0)
        {
            return contents;
        }
        final int at = wrongBytes.computeIfAbsent(contents, file -> world.faults().damage().strikeSnapshot(node, name));
        if (at < 0)
        {
            return contents;
        }
        final byte[] damaged = contents.clone();
        damaged[at] ^= 1;
        return damaged;
    }

    @Override
    public Fate before(final Operation operation, final String name, final long number)
    {
        if (isDead && !isPowerCut)
        {
            throw new ProcessDeath();
        }
        if (null == planned && Operation.RENAME == operation && name.startsWith("snapshot-"))
        {
            world.faults().beforeSnapshotIsNamed(node);
        }
        if (null == planned || countdown-- > 0)
        {
            return Fate.DONE;
        }
        final boolean isMet = switch (planned)
        {
            case FAILED_WRITE -> Operation.WRITE == operation;
            case FAILED_FSYNC -> Operation.FSYNC == operation;
            case FAILED_FILE -> Operation.WRITE != operation && Operation.FSYNC != operation;
            default -> !isAtFsync || Operation.FSYNC == operation;
        };
        if (!isMet)
        {
            return Fate.DONE;
        }
        final FaultKind kind = FaultKind.POWER_CUT_AT_DISK != planned || world.faults().damage().mayLosePower(node) ?
            planned : FaultKind.KILL_AT_DISK;
        planned = null;
        world.hit(kind);
        if (world.isTraced())
        {
            world.say(kind + " at node " + node.id() + ": " + operation + ' ' + name + ", " + number);
        }
        isPowerCut = FaultKind.POWER_CUT_AT_DISK == kind;
        isDead = isPowerCut || FaultKind.KILL_AT_DISK == kind;
        hasFailed = true;
        if (FaultKind.KILL_AT_DISK == kind)
        {
            throw new ProcessDeath();
        }
        return isPowerCut ? Fate.POWER_CUT : Fate.FAIL;
    }
}
