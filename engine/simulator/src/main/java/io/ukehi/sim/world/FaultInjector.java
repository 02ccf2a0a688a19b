package io.ukehi.sim.world;

import io.ukehi.sim.FaultKind;
import io.ukehi.sim.SimDisk;
import io.ukehi.sim.SimRandom;
import io.ukehi.sim.environment.SimEvent;
import java.util.ArrayList;
import java.util.List;

/** Causes faults, one at a time. The seed's settings decide the kinds and how often they happen. */
final class FaultInjector
{
    private static final FaultKind[] CUTS =
        {FaultKind.PARTITION, FaultKind.ISOLATION, FaultKind.BRIDGE, FaultKind.MUTE, FaultKind.DEAF,
         FaultKind.RANDOM_GRAPH};
    private static final FaultKind[] DEATHS =
        {FaultKind.KILL, FaultKind.POWER_CUT, FaultKind.CRASH_AT_SEND, FaultKind.POWER_CUT_AT_DISK,
         FaultKind.KILL_AT_DISK, FaultKind.STOP, FaultKind.PAUSE, FaultKind.PAUSE};
    private static final FaultKind[] STANDSTILLS =
        {FaultKind.PAUSE, FaultKind.PAUSE, FaultKind.STALL, FaultKind.STALL, FaultKind.HELD_UP,
         FaultKind.LONG_COMMAND};
    private static final FaultKind[] DISK_FAULTS =
        {FaultKind.FAILED_WRITE, FaultKind.FAILED_FSYNC, FaultKind.FAILED_FILE, FaultKind.DISK_FULL,
         FaultKind.SLOW_DISK, FaultKind.WRITE_BACK};

    /** So much likelier than the fault that nobody should notice is every other one. */
    private static final int WEIGHT = 4;

    /** Number of an act outside every sequence: an isolated node may return. */
    private static final long LET_BACK = 0;

    private final SimWorld world;
    private final SimSettings settings;
    private final SimRandom random;
    private final List<SimNode> full = new ArrayList<>();
    private final DiskDamage damage;
    private final FaultSequences sequences;
    /** Who is away until what it lacks is given up by the others; null if nobody is. */
    private SimNode away;
    private long awaySinceIndex;
    private long awayUntilNs;

    FaultInjector(final SimWorld world, final SimRandom random)
    {
        this.world = world;
        this.settings = world.settings();
        this.random = random;
        this.damage = new DiskDamage(world, random.split(1));
        this.sequences = new FaultSequences(world, random.split(2));
    }

    long nextNs()
    {
        return world.timeNs() + 1 + random.nextLong(2 * settings.faultIntervalNs);
    }

    void strike()
    {
        final int total = settings.networkWeight + settings.crashWeight + settings.diskWeight + settings.orderWeight +
            settings.plotWeight;
        int choice = random.nextInt(WEIGHT * total + 1) / WEIGHT;
        final SimNode node = someNode();
        if (null == away)
        {
            world.latecomers().begin(world.leader());
        }
        if (world.latecomers().isInFlight() || (null != away && settings.isMuch && random.nextInt(4) > 0))
        {
            // The others need a leader, or nobody who is away is left behind.
            return;
        }
        if (isSomebodyToLeave())
        {
            final SimNode leader = world.leader();
            leaveBehind(null != leader && 0 == random.nextInt(settings.isFifo ? 2 : 3) ? leader : node);
            return;
        }
        if ((choice -= settings.networkWeight) < 0)
        {
            strikeNetwork(node);
        }
        else if ((choice -= settings.crashWeight) < 0)
        {
            strikeNode(node);
        }
        else if ((choice -= settings.diskWeight) < 0)
        {
            strikeDisk(node);
        }
        else if ((choice -= settings.orderWeight) < 0)
        {
            order(node);
        }
        else if ((choice -= settings.plotWeight) < 0)
        {
            final SimNode leader = world.leader();
            if (null != leader)
            {
                sequences.begin(leader);
            }
        }
        else
        {
            world.hit(FaultKind.WALL_CLOCK);
            node.clock().setWallClock(random);
        }
    }

    /** Something goes on that was begun. */
    void onAct(final long number)
    {
        if (LET_BACK != number)
        {
            sequences.onAct(number);
            return;
        }
        letBack();
        if (null != away && !world.isHealed())
        {
            final SimNode leader = world.leader();
            if (null != leader && away != leader && leader.raft().commitIndex() > awaySinceIndex)
            {
                // What it lacks is given up as soon as can be, so that the snapshot holds little more than it has.
                leader.replica().takeSnapshot();
            }
            world.queue().put(SimEvent.Kind.ACT, world.timeNs() + settings.heartbeatNs / 4, 0, LET_BACK);
        }
    }

    /** Any node, the leader more often than others. */
    private SimNode someNode()
    {
        final SimNode leader = world.leader();
        return null != leader && 0 == random.nextInt(3) ? leader : world.node(1 + random.nextInt(settings.size));
    }

    private void strikeNetwork(final SimNode node)
    {
        final int choice = random.nextInt(CUTS.length + 4);
        if (choice < CUTS.length)
        {
            if (settings.size > 1)
            {
                world.hit(CUTS[choice]);
                world.network().cut(CUTS[choice], node.id());
            }
        }
        else if (choice == CUTS.length)
        {
            world.hit(FaultKind.CLOG);
            world.network().clog(
                node.id(), 1 + random.nextInt(settings.size),
                world.timeNs() + random.nextLong(4 * settings.electionMaxNs));
        }
        else
        {
            world.network().joinAll();
        }
    }

    private boolean isSomebodyToLeave()
    {
        return null != settings.snapshots && settings.size > 2 && settings.networkWeight > 0 && null == away &&
            0 == random.nextInt(settings.isMuch ? 2 : settings.isLogShort() ? 4 : 16);
    }

    private void leaveBehind(final SimNode node)
    {
        if (settings.isMuch)
        {
            world.network().joinAll();
        }
        if (node.isUp() && !(settings.isMuch && null == world.leader()))
        {
            world.queue().put(SimEvent.Kind.ACT, world.timeNs() + settings.heartbeatNs / 4, 0, LET_BACK);
            away = node;
            awaySinceIndex = node.raft().commitIndex() + random.nextInt(8);
            awayUntilNs = world.timeNs() + 8 * settings.electionMaxNs;
            world.network().away(node.id(), true);
            final SimNode leader = world.leader();
            if (!settings.isFifo && null != leader && leader != node)
            {
                world.network().stray(leader.id(), node.id());
            }
        }
    }

    /** Somebody has given up a part of its log: as soon as the one who is away needs it, it is let back. */
    void onPurged()
    {
        if (!world.isHealed())
        {
            letBack();
        }
    }

    private void letBack()
    {
        final SimNode leader = null == away ? null : world.leader();
        final boolean isBehind = null != leader && away != leader && leader.log().firstIndex() > awaySinceIndex + 1;
        if (null != away && (isBehind || world.timeNs() > awayUntilNs))
        {
            if (isBehind)
            {
                world.hit(FaultKind.LEFT_BEHIND);
                if (random.nextInt(8) > 0)
                {
                    // So that what it needs does not move on at once.
                    world.lull(random.nextLong(4 * settings.electionMaxNs));
                }
            }
            world.network().away(away.id(), false);
            away = null;
        }
    }

    /** A snapshot gets its name: what if the process ends about now? */
    void beforeSnapshotIsNamed(final SimNode node)
    {
        if (world.latecomers().isInFlight())
        {
            // What comes of it takes a snapshot that is received whole.
            return;
        }
        sequences.onReceived(node);
        if (!world.isHealed() && settings.crashWeight > 0 && 0 == random.nextInt(node.isAstray() ? 2 : 6))
        {
            node.disk().plan(
                random.nextBoolean() ? FaultKind.POWER_CUT_AT_DISK : FaultKind.KILL_AT_DISK, random.nextInt(6));
        }
    }

    /** A truncation is rare and has many steps, so a process that ends at a random time hardly ever ends within one. */
    void beforeTruncation(final SimNode node)
    {
        if (!world.isHealed() && !world.latecomers().isInFlight() && settings.crashWeight > 0 && 0 == random.nextInt(6))
        {
            node.disk().plan(
                random.nextBoolean() ? FaultKind.POWER_CUT_AT_DISK : FaultKind.KILL_AT_DISK, random.nextInt(10));
        }
    }

    /** A block is in flight only briefly, so a leader that ends at a random time hardly ever tears or strands one. */
    void onBlockAppended(final SimNode leader)
    {
        if (settings.burstLength() > 0 && !world.isHealed() && !world.latecomers().isInFlight() &&
            settings.crashWeight > 0 && 0 == random.nextInt(64))
        {
            if (random.nextBoolean())
            {
                leader.lastSend().plan(random.nextInt(8));
            }
            else
            {
                leader.disk().plan(FaultKind.POWER_CUT_AT_DISK, random.nextInt(3));
            }
        }
    }

    private void strikeNode(final SimNode node)
    {
        final FaultKind kind = DEATHS[random.nextInt(DEATHS.length)];
        if (!node.isUp())
        {
            return;
        }
        switch (kind)
        {
            case KILL -> world.processes().end(node, kind, false);
            case POWER_CUT ->
            {
                final boolean isPowerCut = world.faults().damage().mayLosePower(node);
                world.processes().end(node, isPowerCut ? kind : FaultKind.KILL, isPowerCut);
            }
            case CRASH_AT_SEND -> node.lastSend().plan(random.nextInt(8));
            case POWER_CUT_AT_DISK ->
            {
                if (random.nextBoolean())
                {
                    node.disk().planAtFsync(kind, random.nextInt(60));
                }
                else
                {
                    node.disk().plan(kind, random.nextInt(12));
                }
            }
            case KILL_AT_DISK -> node.disk().plan(kind, random.nextInt(12));
            case STOP -> world.processes().stop(node);
            default ->
            {
                if (!node.isPaused())
                {
                    pause(node);
                }
            }
        }
    }

    private void pause(final SimNode node)
    {
        final FaultKind kind = node.isRecovering() ? FaultKind.PAUSE : STANDSTILLS[random.nextInt(STANDSTILLS.length)];
        final boolean isLong = FaultKind.PAUSE == kind || FaultKind.LONG_COMMAND == kind;
        final long lengthNs = random.nextLong((isLong ? 4 : 1) * settings.electionMaxNs);
        if (FaultKind.LONG_COMMAND == kind)
        {
            world.longCommands().begin(1, lengthNs);
        }
        else
        {
            world.processes().standStill(node, lengthNs, kind);
        }
    }

    /** A leader asks a peer to stand: what then happens may be heard by all others first. */
    void onTimeoutNow(final SimNode leader)
    {
        if (!world.isHealed() && 0 == random.nextInt(3))
        {
            world.hit(FaultKind.UNHEARD_SUCCESSOR);
            final long untilNs = world.timeNs() + random.nextLong(2 * settings.electionMinNs);
            for (int from = 1; from <= settings.size; from++)
            {
                world.network().clog(from, leader.id(), untilNs);
            }
        }
    }

    private void strikeDisk(final SimNode node)
    {
        final FaultKind kind = DISK_FAULTS[random.nextInt(DISK_FAULTS.length)];
        switch (kind)
        {
            case FAILED_WRITE, FAILED_FSYNC, FAILED_FILE ->
            {
                if (node.isUp() && 0 == random.nextInt(3))
                {
                    node.disk().plan(kind, random.nextInt(12));
                }
            }
            case DISK_FULL ->
            {
                if (full.remove(node))
                {
                    node.disk().storage().capacity(SimDisk.UNBOUNDED);
                }
                else
                {
                    world.hit(kind);
                    full.add(node);
                    node.disk().storage().capacity(node.disk().storage().allocated());
                }
            }
            case SLOW_DISK ->
            {
                world.hit(kind);
                node.slowUntilNs = world.timeNs() + random.nextLong(4 * settings.electionMaxNs);
            }
            default ->
            {
                world.hit(FaultKind.WRITE_BACK);
                node.disk().storage().writeBack(random);
            }
        }
    }

    private void order(final SimNode some)
    {
        final SimNode leading = world.leader();
        final SimNode node = null != leading && random.nextBoolean() ? leading : some;
        if (settings.isChanging && random.nextInt(4) > 0)
        {
            final SimNode leader = world.leader();
            if (null != leader && !leader.isPaused())
            {
                world.members().ask(leader);
            }
            return;
        }
        if (!node.isUp() || node.isPaused() || node.isRecovering())
        {
            return;
        }
        if (0 == random.nextInt(6))
        {
            world.programs().order(node, random);
        }
        else if (random.nextBoolean())
        {
            if (node.raft().transferLeadership(1 + random.nextInt(settings.size)))
            {
                world.hit(FaultKind.TRANSFER);
                if (settings.isChanging && random.nextBoolean())
                {
                    world.members().ask(node);
                }
            }
        }
        else if (node.raft().stepDown())
        {
            world.hit(FaultKind.STEP_DOWN);
        }
    }

    /** A node is about to start: its disk may have gone bad meanwhile. */
    void beforeStart(final SimNode node)
    {
        if (settings.isDamaging && 0 == random.nextInt(4) && damage.mayLose(node))
        {
            damage.strike(node);
        }
    }

    FaultSequences sequences()
    {
        return sequences;
    }

    DiskDamage damage()
    {
        return damage;
    }

    /** The faults end for good. */
    void calm()
    {
        full.clear();
        for (final SimNode node : world.nodes())
        {
            node.disk().calm();
            node.slowUntilNs = 0;
        }
    }
}
