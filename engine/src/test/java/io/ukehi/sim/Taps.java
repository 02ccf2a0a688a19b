package io.ukehi.sim;

import io.ukehi.codecs.client.SourceKind;
import io.ukehi.codecs.client.StreamCode;
import io.ukehi.internal.raft.RaftListener;
import io.ukehi.internal.replica.BackupStream;
import io.ukehi.internal.replica.LogSource;
import io.ukehi.internal.replica.ReadRate;
import io.ukehi.internal.replica.Replica;
import io.ukehi.internal.replica.StreamSink;
import io.ukehi.internal.replica.Streams;
import io.ukehi.push.Position;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.tap.LinkedReceiver;
import io.ukehi.tap.LogListener;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.agrona.DirectBuffer;
import org.agrona.LangUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A subscriber of the log, which reads from one node after another, throws, is started again from its position or from
 * one of another history, and must get each applied command once. If the log no longer reaches back, it goes on behind
 * a snapshot. The nodes' side and the receiver are the production classes.
 */
final class Taps
{
    private static final SourceKind[] SOURCES = {SourceKind.LOG, SourceKind.SNAPSHOT};
    private static final int HEADER_LENGTH = 12;
    private static final int MAX_LEADERLESS = 4;
    /** Numbers of subscriptions in one life of the subscriber. */
    private static final long IDS = 1L << 40;
    private static final long BYTES_PER_SECOND = 1 << 30;

    private final World world;
    private final SimSettings settings;
    private final SimRandom random;
    /** Of each node's present life. */
    private final Streams[] streams;
    private final Replica[] owners;
    private final UnsafeBuffer header = new UnsafeBuffer(new byte[HEADER_LENGTH]);
    /** Last command of each session that was delivered. */
    private final Map<Long, Long> sequences = new HashMap<>();
    /** Commands without a session that were delivered. */
    private final Set<Long> others = new HashSet<>();
    private Link link;
    /** Another one in each life of the subscriber. */
    private long clientId;
    private long lastRequestNs;
    private int target;
    private long nextIndex = 1;
    private long lastArrivalNs;
    private boolean isHalfLoaded;
    private long wantedIndex;
    /** Whether the subscriber has a position of another history, and was not told yet. */
    private boolean isForeign;
    /** How often in a row the node has known no leader: it may never get anything new. */
    private int leaderlessCount;

    Taps(final World world, final SimRandom random)
    {
        this.world = world;
        this.settings = world.settings();
        this.random = random;
        streams = new Streams[settings.size + 1];
        owners = new Replica[settings.size + 1];
        begin(Position.ofIndex(1));
        wake();
    }

    /** The subscriber is started, and knows only where it was. */
    private void begin(final Position from)
    {
        target = 1 + random.nextInt(settings.size);
        clientId++;
        link = new Link(Position.parse(from.toString()));
    }

    private void restart()
    {
        world.hit(FaultKind.TAP_RESTART);
        final Position stored = link.position();
        if (isForeign || 0 == stored.history() || random.nextInt(3) > 0)
        {
            begin(stored);
            return;
        }
        isForeign = true;
        begin(random.nextBoolean() ? new Position(~stored.history(), stored.index(), 0) : Position.ofIndex(IDS));
    }

    /** Without faults one member after the other, as a real subscriber, or it might not find the only one in time. */
    private int otherTarget()
    {
        return 1 + (world.isHealed() ? target % settings.size : random.nextInt(settings.size));
    }

    private void wake()
    {
        world.queue().put(
            SimEvent.Kind.TAP, world.timeNs() + 1 + settings.heartbeatNs + random.nextLong(settings.electionMaxNs), 0,
            0);
    }

    /** Handles an event of the subscriber. */
    void handle(final SimEvent event)
    {
        if (SimEvent.Kind.TAP == event.kind)
        {
            onWake();
        }
        else
        {
            onData(event);
        }
    }

    /** The subscriber looks after its subscription. */
    private void onWake()
    {
        if (!world.isHealed() && 0 == random.nextInt(50))
        {
            restart();
        }
        final SimNode node = world.node(target);
        leaderlessCount = node.isUp() && RaftListener.NO_LEADER != node.raft().leaderId() ? 0 : leaderlessCount + 1;
        if (leaderlessCount > MAX_LEADERLESS || !world.isHealed() && 0 == random.nextInt(isHalfLoaded ? 2 : 20))
        {
            link.leave("no leader, or no connection", world.timeNs());
        }
        poll();
        wake();
    }

    private void poll()
    {
        final SimNode node = world.node(target);
        try
        {
            link.poll(node.isUp() ? node.raft().clusterIdentity() : 0, world.timeNs());
        }
        catch (final Throwable thrown)
        {
            Subscriber.rethrowUnplanned(thrown);
        }
        if (!isForeign && !isHalfLoaded)
        {
            passTo(link.position().index());
        }
    }

    /** From the subscriber to its node. */
    private final class Link extends LinkedReceiver
    {
        Link(final Position from)
        {
            super(from, settings.electionMaxNs, world::timeNs, new Model());
        }

        @Override
        public boolean send(
            final long id, final SourceKind source, final long position, final long credit, final DirectBuffer bytes)
        {
            lastRequestNs = Math.max(lastRequestNs, world.timeNs() + delayNs());
            final SimEvent event = world.queue().take(SimEvent.Kind.TAP_REQUEST, lastRequestNs, target);
            event.a = clientId * IDS + id;
            event.b = position;
            event.c = credit;
            event.from = source.value();
            world.queue().put(event);
            return true;
        }

        @Override
        public void leave(final String reason, final long nowNs)
        {
            super.leave(reason, nowNs);
            leaderlessCount = 0;
            target = otherTarget();
        }

        @Override
        public boolean isLastToTry()
        {
            return world.isHealed() || random.nextBoolean();
        }

        @Override
        public void onProgress()
        {
            leaderlessCount = 0;
        }
    }

    private long delayNs()
    {
        return world.isHealed() ? settings.minDelayNs : random.between(settings.minDelayNs, settings.maxDelayNs);
    }

    /** A request arrives at a node. */
    void onRequest(final SimNode node, final SimEvent event)
    {
        streamsOf(node).onSubscribe(event.a / IDS, event.a, SOURCES[event.from], event.b, event.c, header, 0, 0);
    }

    private Streams streamsOf(final SimNode node)
    {
        final int id = node.id();
        if (owners[id] != node.replica())
        {
            final ReadRate rate = new ReadRate(BYTES_PER_SECOND);
            owners[id] = node.replica();
            streams[id] = new Streams(new Sink(node))
                .source(SourceKind.LOG, new LogSource(node.replica(), rate))
                .source(SourceKind.SNAPSHOT, new BackupStream(node.replica(), rate));
        }
        return streams[id];
    }

    /** The end of a node's cycle. Returns work done. */
    int onCycle(final SimNode node)
    {
        return owners[node.id()] == node.replica() ? streams[node.id()].doWork(world.timeNs()) : 0;
    }

    /** From a node to the subscriber. */
    private final class Sink implements StreamSink
    {
        private final SimNode node;

        Sink(final SimNode node)
        {
            this.node = node;
        }

        @Override
        public int send(
            final long toClientId,
            final long subscriptionId,
            final long sentBefore,
            final long position,
            final int remaining,
            final StreamCode code,
            final DirectBuffer buffer,
            final int offset,
            final int length)
        {
            if (!world.isHealed() && 0 == random.nextInt(10))
            {
                return LATER;
            }
            if (!world.isHealed() && random.chance(settings.clientLossRate))
            {
                // As when a connection breaks: the node knows nothing of it.
                world.hit(FaultKind.LOST_ANSWER);
                return SENT;
            }
            lastArrivalNs = Math.max(lastArrivalNs, world.timeNs() + delayNs());
            final SimEvent event = world.queue().take(SimEvent.Kind.TAP_DATA, lastArrivalNs, 0);
            header.putInt(0, remaining);
            header.putInt(4, code.value());
            header.putInt(8, node.id());
            event.message(header, 0, HEADER_LENGTH, buffer, offset, length);
            event.a = subscriptionId;
            event.b = sentBefore;
            event.c = position;
            world.queue().put(event);
            return SENT;
        }

        @Override
        public boolean isConnected(final long id)
        {
            return id == clientId && node.id() == target;
        }
    }

    /** Something arrives at the subscriber. */
    private void onData(final SimEvent event)
    {
        if (event.buffer.getInt(8) == target && event.a / IDS == clientId)
        {
            final long id = event.a % IDS;
            link.receiverOf(id).onStreamData(
                id, event.b, event.c, event.buffer.getInt(0), StreamCode.get((short)event.buffer.getInt(4)),
                event.buffer, HEADER_LENGTH, event.length - HEADER_LENGTH, world.timeNs());
        }
    }

    /** Whether the subscriber has everything. Half a snapshot stays so if all snapshots were lost meanwhile. */
    boolean hasAll()
    {
        // The subscriber may never have passed the newest of the entries that keep sessions alive.
        wantedIndex = wantedIndex > 0 ? wantedIndex : world.invariants().committedIndex();
        return !isForeign && (isHalfLoaded ? 0 == world.leader().replica().snapshotIndex() : nextIndex > wantedIndex);
    }

    /** Nothing was applied between the last command and an index. */
    private void passTo(final long index)
    {
        Violation.check(index >= nextIndex, "a subscriber gets each index once", target, index);
        Violation.check(index <= world.invariants().committedIndex() + 1,
            "a subscriber passes only what is committed", target, index);
        for (; nextIndex < index; nextIndex++)
        {
            Violation.check(
                !world.workload().isApplied(nextIndex), "a subscriber gets every applied command", target, nextIndex);
        }
    }

    private final class Model implements LogListener, SnapshotLoader
    {
        private long loadedIndex;

        @Override
        public void onCommand(final CommandHeader command, final DirectBuffer buffer, final int at, final int length)
        {
            final long index = command.index();
            Violation.check(!isForeign, "a position of another history gets no commands", target, index);
            Violation.check(!isHalfLoaded, "no command follows half a snapshot", target, index);
            Violation.check(index <= world.invariants().committedIndex(),
                "a subscriber gets only what is committed", target, index);
            throwNowAndThen();
            passTo(index);
            nextIndex = index + 1;
            if (command.sessionId() > 0)
            {
                final Long last = sequences.put(command.sessionId(), command.correlationId());
                Violation.check(null == last || last < command.correlationId(),
                    "a subscriber gets each command of a session once", target, index);
            }
            else
            {
                Violation.check(
                    others.add(command.correlationId()), "a subscriber gets each command once", target, index);
            }
        }

        @Override
        public SnapshotLoader onSnapshot(final long wantedIndex, final long snapshotIndex)
        {
            Violation.check(snapshotIndex <= world.invariants().committedIndex(),
                "a subscriber gets only a state that is committed", target, snapshotIndex);
            world.hit(FaultKind.TAP_BEHIND);
            isHalfLoaded = true;
            loadedIndex = snapshotIndex;
            return this;
        }

        @Override
        public void onRecord(final DirectBuffer buffer, final int offset, final int length)
        {
            throwNowAndThen();
        }

        @Override
        public void onEnd()
        {
            throwNowAndThen();
            continueAt(loadedIndex + 1);
            passTo(link.position().index());
        }

        @Override
        public void onOtherHistory(final Position position)
        {
            Violation.check(isForeign, "a position of this history is accepted", target, position.index());
            throwNowAndThen();
            isForeign = false;
            continueAt(1);
        }

        private void continueAt(final long index)
        {
            if (index < nextIndex)
            {
                sequences.clear();
                others.clear();
            }
            isHalfLoaded = false;
            nextIndex = index;
        }

        private void throwNowAndThen()
        {
            if (!world.isHealed() && 0 == random.nextInt(isHalfLoaded ? 8 : 50))
            {
                LangUtil.rethrowUnchecked(Subscriber.PLANNED);
            }
        }
    }
}
