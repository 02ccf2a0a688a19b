package io.ukehi.sim.world;

import io.ukehi.log.StorageException;
import io.ukehi.sim.FaultKind;
import io.ukehi.sim.SimDisk;
import io.ukehi.sim.SimRandom;
import io.ukehi.sim.environment.Rule;
import io.ukehi.sim.environment.RunningMember;
import io.ukehi.sim.environment.SimClock;
import io.ukehi.sim.environment.SimEvent;
import io.ukehi.statemachine.UnknownRulesException;

/** Lets the nodes act: when they hear something, and when the next cycle or flush is due. */
final class NodeEvents
{
    private final SimWorld world;
    private final SimSettings settings;
    private final SimRandom random;
    /** Messages that were sent before this place in the order of events never arrive. */
    private long lostBefore;
    private RunningMember acting;

    NodeEvents(final SimWorld world, final SimRandom random)
    {
        this.world = world;
        this.settings = world.settings();
        this.random = random;
    }

    /** Handles an event of a node. */
    void handle(final SimEvent event)
    {
        final SimNode node = world.node(event.node);
        if (isStale(node, event))
        {
            return;
        }
        if (node.isPaused(event.kind))
        {
            // Sockets and timers wait for the process.
            // A cycle that has begun goes on with what has come meanwhile.
            final boolean isLast = (node.isStalled() || !node.isAllPaused) && SimEvent.Kind.CYCLE == event.kind;
            final SimEvent later = world.queue().take(event.kind, node.pausedUntilNs + (isLast ? 1 : 0), event.node);
            later.a = event.a;
            later.b = event.b;
            later.from = event.from;
            later.c = event.c;
            if (SimEvent.Kind.DELIVER == event.kind)
            {
                later.isDamaged = event.isDamaged;
                later.message(event.buffer, 0, event.length, null, 0, 0);
            }
            world.queue().put(later);
            return;
        }
        try
        {
            acting = node;
            act(node, event);
            world.invariants().afterStep(node);
            world.members().check(node);
            world.users().afterStep(node);
            world.blocks().onApplied(FaultKind.PAUSE_IN_BLOCK, node.replica().appliedIndex());
            Rule.check(!world.blocks().isContinued(node.digestAt(node.snapshotIndex())),
                "a snapshot ends with a whole frame", node.id(), node.snapshotIndex());
            if (world.hasKeys())
            {
                world.keys().check(node);
            }
            if (world.hasNames())
            {
                world.names().check(node);
            }
            world.readers().onCommitted(world.invariants().committedIndex());
        }
        catch (final LastSend.Death death)
        {
            world.processes().end(node, FaultKind.CRASH_AT_SEND, false);
        }
        catch (final StorageException | SimDisk.PowerCut | NodeDisk.ProcessDeath death)
        {
            world.processes().onStorageFailure(node, death);
        }
        catch (final UnknownRulesException thrown)
        {
            world.processes().onOldProgram(node, thrown);
        }
        if (node.isUp() && node.disk().hasDied())
        {
            world.processes().end(node, null, node.disk().isPowerCut());
        }
    }

    /** The node whose event is being handled. */
    RunningMember acting()
    {
        return acting;
    }

    void acting(final RunningMember member)
    {
        acting = member;
    }

    /** All messages that are in flight are lost. */
    void loseMessages()
    {
        lostBefore = world.queue().order();
    }

    private boolean isStale(final SimNode node, final SimEvent event)
    {
        return switch (event.kind)
        {
            case CYCLE -> event.a != node.cycleToken;
            case FLUSH -> event.a != node.flushToken;
            case DELIVER ->
                event.order < lostBefore || !node.isUp() || !world.network().isJoined(event.from, event.node);
            default -> !node.isUp();
        };
    }

    private void act(final SimNode node, final SimEvent event)
    {
        switch (event.kind)
        {
            case DELIVER ->
            {
                node.deliver(event);
                wantCycle(node, settings.cycleDelayNs);
            }
            case REQUEST ->
            {
                world.workload().onRequest(node, (int)event.a);
                wantCycle(node, settings.cycleDelayNs);
            }
            case READ ->
            {
                world.readers().onRead(node, (int)event.a);
                wantCycle(node, settings.cycleDelayNs);
            }
            case CYCLE ->
            {
                node.cycleDueNs = Long.MAX_VALUE;
                final int workCount = node.cycle();
                world.latecomers().onCycle(node);
                world.addToDigest(node.raft().term() * 31 + node.raft().commitIndex());
                final boolean isFlushDue = node.log().durableIndex() < node.log().lastIndex();
                wantFlush(node, isFlushDue ? flushDelayNs(node) : Math.max(flushDelayNs(node), settings.idleNs));
                // A node that recovers, or has run out of time, does not wait.
                final long busyNs = node.isRecovering() || node.replica().isShortOfTime() ?
                    settings.cycleDelayNs + SimClock.US : settings.idleNs / 4;
                wantCycle(node, workCount > 0 ? busyNs : settings.idleNs);
            }
            default ->
            {
                node.flushDueNs = Long.MAX_VALUE;
                if (node.flushStep() > 0)
                {
                    wantFlush(node, flushDelayNs(node));
                    wantCycle(node, settings.cycleDelayNs);
                }
            }
        }
    }

    private long flushDelayNs(final SimNode node)
    {
        final long delayNs = 1 + random.nextLong(settings.flushDelayNs);
        return world.timeNs() < node.slowUntilNs ? 50 * delayNs : delayNs;
    }

    /** A node's next cycle begins this soon, or earlier. */
    void wantCycle(final SimNode node, final long delayNs)
    {
        final long dueNs = Math.max(node.busyUntilNs, world.timeNs() + delayNs);
        if (dueNs < node.cycleDueNs)
        {
            node.cycleDueNs = dueNs;
            world.queue().put(SimEvent.Kind.CYCLE, node.cycleDueNs, node.id(), ++node.cycleToken);
        }
    }

    private void wantFlush(final SimNode node, final long delayNs)
    {
        if (world.timeNs() + delayNs < node.flushDueNs)
        {
            node.flushDueNs = world.timeNs() + delayNs;
            world.queue().put(SimEvent.Kind.FLUSH, node.flushDueNs, node.id(), ++node.flushToken);
        }
    }
}
