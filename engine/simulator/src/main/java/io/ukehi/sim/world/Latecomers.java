package io.ukehi.sim.world;

import io.ukehi.codecs.peer.AppendDecoder;
import io.ukehi.codecs.peer.HeartbeatDecoder;
import io.ukehi.codecs.peer.MessageHeaderDecoder;
import io.ukehi.internal.segment.EntryFrame;
import io.ukehi.sim.FaultKind;
import io.ukehi.sim.SimRandom;
import io.ukehi.sim.environment.SimEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Delivers entries to a follower just after the snapshot that replaces them. The leader's entries to the follower are
 * more and more late. The leader takes a snapshot, gives up its log below it, and has to send the snapshot. When the
 * follower has all of it, but has not installed it yet, the late entries arrive, up to the snapshot's last one or
 * beyond. They do not say that it is committed, but a follower remembers what heartbeats have said. So half of the time
 * heartbeats are lost from the request for the snapshot on. This happens to one follower at a time, in clusters that
 * take snapshots only on request.
 */
final class Latecomers
{
    private final SimWorld world;
    private final SimSettings settings;
    private final SimRandom random;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final AppendDecoder append = new AppendDecoder();
    /** What is on its way, in the order in which it was said. */
    private final NavigableMap<Long, Late> late = new TreeMap<>();
    private Stage stage = Stage.NOTHING;
    private SimNode leader;
    private SimNode node;
    private long term;
    private long endNs;
    private long nextNs;
    /** Whether the node gets no heartbeat that could say that the snapshot's last entry is committed. */
    private boolean isUntold;
    /** Whether entries come as the snapshot begins to come, and not as it is whole. */
    private boolean isEarly;

    /** How far it has come: what is said is late; a snapshot was asked for; the node is left to it. */
    private enum Stage
    {
        NOTHING, SLOW, ASKED, LEFT
    }

    /** A message with entries, and what it says. */
    private record Late(SimEvent event, long prevIndex, long lastIndex, long commitIndex, int length)
    {
    }

    Latecomers(final SimWorld world, final SimRandom random)
    {
        this.world = world;
        this.settings = world.settings();
        this.random = random;
    }

    /** A leader is there: a follower of it may hear it late from now on. */
    void begin(final SimNode leading)
    {
        if (!settings.isOnRequest || isInFlight() || null == leading || leading.isPaused() || 0 == random.nextInt(4))
        {
            return;
        }
        final SimNode other = world.node(1 + random.nextInt(settings.size));
        if (leading == other || !other.isUp() || other.raft().leaderId() != leading.id())
        {
            return;
        }
        world.network().joinAll();
        late.clear();
        isUntold = random.nextBoolean();
        stage = Stage.SLOW;
        leader = leading;
        node = other;
        term = leading.raft().term();
        nextNs = world.timeNs();
        endNs = nextNs + 8 * settings.electionMaxNs;
    }

    /** Whether somebody hears its leader late. */
    boolean isInFlight()
    {
        return Stage.NOTHING != stage && world.timeNs() <= endNs;
    }

    private boolean isHolding()
    {
        return Stage.SLOW == stage || Stage.ASKED == stage;
    }

    /** A message is sent. True if it is dealt with here: kept back, lost, or brought as soon as can be. */
    boolean takes(final SimEvent event)
    {
        if (!isInFlight() || (event.from != leader.id() && event.node != leader.id()))
        {
            return false;
        }
        if (event.from != leader.id() || event.node != node.id() || !holds(event))
        {
            // The leader goes on leading.
            bring(event, settings.minDelayNs);
        }
        return true;
    }

    /** Whether a message to the node is kept back or lost. */
    private boolean holds(final SimEvent event)
    {
        header.wrap(event.buffer, 0);
        if (HeartbeatDecoder.TEMPLATE_ID == header.templateId())
        {
            return isUntold && Stage.SLOW != stage;
        }
        if (Stage.LEFT == stage || AppendDecoder.TEMPLATE_ID != header.templateId())
        {
            return false;
        }
        append.wrapAndApplyHeader(event.buffer, 0, header);
        if (append.term() != term)
        {
            return false;
        }
        late.put(append.sequence(), read(event));
        return true;
    }

    private Late read(final SimEvent event)
    {
        final UnsafeBuffer frames = new UnsafeBuffer(event.buffer, append.limit(), append.framesLength());
        long index = append.prevIndex();
        for (int at = 0; at < frames.capacity(); at += EntryFrame.alignedLength(frames, at))
        {
            index = EntryFrame.lastIndex(frames, at);
        }
        return new Late(event, append.prevIndex(), index, append.commitIndex(), append.limit() + frames.capacity());
    }

    /** A node's cycle is over. */
    void onCycle(final SimNode cycled)
    {
        if (!isHolding() || cycled != leader)
        {
            return;
        }
        final long heardIndex = node.log().lastIndex();
        if (!leader.isLeader() || leader.raft().term() != term || world.timeNs() > endNs)
        {
            giveUp();
        }
        else if (leader.log().firstIndex() > heardIndex + 1)
        {
            stage = Stage.LEFT;
            isEarly = 0 == random.nextInt(3);
            endNs = world.timeNs() + 8 * settings.electionMaxNs;
            // So that what the node needs does not move on at once.
            world.lull(random.nextLong(4 * settings.electionMaxNs));
        }
        else if (Stage.SLOW == stage)
        {
            if (isEnough(heardIndex))
            {
                stage = Stage.ASKED;
                leader.replica().takeSnapshot();
            }
            else if (world.timeNs() >= nextNs && !late.isEmpty())
            {
                // The leader hears of some progress, and goes on.
                nextNs = world.timeNs() + settings.heartbeatNs;
                bring(late.pollFirstEntry().getValue().event, settings.minDelayNs);
            }
        }
    }

    /** Whether a segment's worth of entries is on its way, and applied at the leader. */
    private boolean isEnough(final long heardIndex)
    {
        int length = 0;
        long reached = heardIndex;
        for (final Late message : late.values())
        {
            if (message.prevIndex <= reached && message.lastIndex > reached &&
                message.lastIndex <= leader.replica().appliedIndex())
            {
                reached = message.lastIndex;
                length += message.length;
            }
        }
        return length > settings.segmentLength / 2;
    }

    private void bring(final SimEvent event, final long delayNs)
    {
        event.timeNs = world.timeNs() + delayNs;
        world.queue().put(event);
    }

    private void giveUp()
    {
        stage = Stage.NOTHING;
        late.values().forEach(message -> bring(message.event, settings.minDelayNs));
        late.clear();
    }

    /** Whether entries wait until a node has received a snapshot. */
    boolean isAwaited(final SimNode receiver)
    {
        return Stage.LEFT == stage && receiver == node;
    }

    /** A node has told how far it is with a snapshot that it was offered. */
    void onAnswered(final SimNode receiver, final long snapshotIndex)
    {
        if (isEarly)
        {
            bringAll(receiver, snapshotIndex);
        }
    }

    /** A node has heard that what it has received is durable, and has done nothing about that yet. */
    void onReceived(final SimNode receiver, final long snapshotIndex)
    {
        bringAll(receiver, snapshotIndex);
    }

    private void bringAll(final SimNode receiver, final long snapshotIndex)
    {
        if (Stage.LEFT != stage || receiver != node || receiver.raft().term() != term)
        {
            return;
        }
        final List<Late> coming = leadingTo(snapshotIndex);
        if (!coming.isEmpty())
        {
            world.hit(FaultKind.LATECOMERS);
            coming.forEach(message -> bring(message.event, 1));
        }
        stage = Stage.NOTHING;
        late.clear();
    }

    /**
     * What brings the node's log up to an index or beyond, message by message, and does not tell that it is committed;
     * nothing if that does not come so far.
     */
    private List<Late> leadingTo(final long index)
    {
        final List<Late> coming = new ArrayList<>();
        long reached = node.log().lastIndex();
        for (final Late message : late.values())
        {
            if (message.commitIndex < index && message.prevIndex <= reached && message.lastIndex > reached)
            {
                coming.add(message);
                reached = message.lastIndex;
            }
        }
        return reached < index ? List.of() : coming;
    }

    /** All faults are over. */
    void calm()
    {
        if (isHolding())
        {
            giveUp();
        }
        stage = Stage.NOTHING;
    }
}
