package io.ukehi.sim.world;

import io.ukehi.log.StorageException;
import io.ukehi.log.StorageFullException;
import io.ukehi.sim.FaultKind;
import io.ukehi.sim.SimDisk;
import io.ukehi.sim.SimRandom;
import io.ukehi.sim.environment.Rule;
import io.ukehi.sim.environment.SimEvent;
import io.ukehi.statemachine.UnknownRulesException;

/** Starts and ends the processes of the nodes. One that has ended starts again some time later. */
final class Processes
{
    private final SimWorld world;
    private final SimSettings settings;
    private final SimRandom random;

    Processes(final SimWorld world, final SimRandom random)
    {
        this.world = world;
        this.settings = world.settings();
        this.random = random;
    }

    void start(final SimNode node)
    {
        world.faults().beforeStart(node);
        if (!world.isHealed() && settings.crashWeight > 0 && 0 == random.nextInt(8))
        {
            node.disk().plan(FaultKind.POWER_CUT_AT_DISK, random.nextInt(10));
        }
        try
        {
            node.start();
            world.faults().damage().onStart(node);
            world.invariants().afterStep(node);
            world.nodeEvents().wantCycle(node, 1);
        }
        catch (final StorageException | SimDisk.PowerCut | NodeDisk.ProcessDeath thrown)
        {
            if (world.faults().damage().isRefused(node) && !node.disk().hasDied())
            {
                world.faults().damage().repair(node);
                end(node, null, false);
            }
            else
            {
                if (node.disk().hasDied())
                {
                    world.hit(FaultKind.CRASH_IN_RECOVERY);
                }
                onStorageFailure(node, thrown);
            }
        }
        catch (final UnknownRulesException thrown)
        {
            onOldProgram(node, thrown);
        }
    }

    /** A member ends because its program is too old. The operator starts a newer one. */
    void onOldProgram(final SimNode node, final UnknownRulesException thrown)
    {
        world.programs().onTooOld(node.id(), thrown.version());
        end(node, null, false);
    }

    /** A node dies, and starts again some time later. */
    void end(final SimNode node, final FaultKind kind, final boolean isPowerCut)
    {
        if (null != kind)
        {
            world.hit(kind);
        }
        world.say("node " + node.id() + (isPowerCut ? " loses power" : " ends"));
        world.invariants().beforeEnd(node);
        world.blocks().onApplied(FaultKind.CRASH_IN_BLOCK, node.isUp() ? node.replica().appliedIndex() : 0);
        node.end(isPowerCut);
        if (isPowerCut)
        {
            world.faults().damage().onPowerCut(node);
        }
        world.queue().put(SimEvent.Kind.RESTART, world.timeNs() + downNs(), node.id(), 0);
        world.invariants().afterStep(node);
    }

    /** A process dies and is back before anybody misses it. */
    void endBriefly(final SimNode node)
    {
        end(node, FaultKind.KILL, false);
        final long downNs = random.nextLong(1 + settings.heartbeatNs / 4);
        world.queue().put(SimEvent.Kind.RESTART, world.timeNs() + downNs, node.id(), 0);
    }

    /** How long a node is down: now and then it is back before anybody misses it, or so late that all have gone on. */
    private long downNs()
    {
        if (world.isHealed())
        {
            return random.nextLong(1 + settings.heartbeatNs);
        }
        return random.nextLong(1 + random.nextLong(
            switch (random.nextInt(6))
            {
                case 0, 1 -> settings.electionMinNs / 4;
                case 2 -> 16 * settings.electionMaxNs;
                default -> 4 * settings.electionMaxNs;
            }));
    }

    /** A node is closed cleanly, or dies while it closes. */
    void stop(final SimNode node)
    {
        world.hit(FaultKind.STOP);
        try
        {
            node.stop();
            end(node, null, false);
        }
        catch (final StorageException | SimDisk.PowerCut | NodeDisk.ProcessDeath thrown)
        {
            onStorageFailure(node, thrown);
        }
    }

    void onStorageFailure(final SimNode node, final Throwable thrown)
    {
        if (node.disk().hasDied())
        {
            end(node, null, node.disk().isPowerCut());
            return;
        }
        Rule.check(node.disk().hasFailed() || thrown instanceof StorageFullException,
            "storage fails only where it was made to (" + thrown.getMessage() + ")", node.id(), 0);
        end(node, null, false);
    }

    /**
     * A process stands still.
     *
     * @param kind PAUSE: between two cycles; STALL: just after the reading of its clock; HELD_UP and LONG_COMMAND:
     *             between two cycles, and its helpers go on.
     */
    void standStill(final SimNode node, final long lengthNs, final FaultKind kind)
    {
        world.hit(kind);
        if (FaultKind.STALL == kind)
        {
            node.stall();
        }
        node.isAllPaused = FaultKind.HELD_UP != kind && FaultKind.LONG_COMMAND != kind;
        node.pausedUntilNs = world.timeNs() + lengthNs;
        world.queue().put(SimEvent.Kind.RESUME, node.pausedUntilNs, node.id(), 0);
    }
}
