package io.ukehi.sim;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ukehi.codecs.client.SourceKind;
import io.ukehi.codecs.client.StreamCode;
import io.ukehi.codecs.client.StreamDataDecoder;
import io.ukehi.codecs.client.StreamDataEncoder;
import io.ukehi.internal.client.PushSubscriptions;
import io.ukehi.internal.replica.PushSource;
import io.ukehi.internal.replica.Replica;
import io.ukehi.internal.replica.StreamSink;
import io.ukehi.internal.replica.Streams;
import io.ukehi.internal.statemachine.SessionState;
import io.ukehi.kv.KvEntry;
import io.ukehi.kv.KvWatch;
import io.ukehi.kv.KvWatchListener;
import io.ukehi.kv.Watches;
import io.ukehi.push.Position;
import io.ukehi.push.PushListener;
import io.ukehi.push.PushSubscription;
import io.ukehi.sim.Subscribers.Message;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.LangUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A client that receives the messages to a session or of a topic, or watches keys, with the production classes on both
 * sides. It loses data, is silent, throws, and starts again from what it has stored, also in the middle of an entry.
 * It must get every message once, in order and with the same bytes, or hear that the messages were dropped.
 */
final class Subscriber implements PushListener, KvWatchListener, StreamSink
{
    /** What listeners throw: neither an unchecked exception nor an error. */
    static final Throwable PLANNED = new Throwable("thrown by a listener on purpose");

    private static final long SECOND_NS = 1_000 * SimSettings.MS;

    private record Member(Replica replica, Streams streams)
    {
    }

    private final SimRandom random;
    private final boolean isSession;
    private final long id;
    /** Of the watched keys; null if this is no watch. */
    private final String prefix;
    private final List<Message> sent;
    private final Map<Integer, Member> members = new HashMap<>();
    private final ArrayDeque<Runnable> underWay = new ArrayDeque<>();
    private PushSubscriptions client;
    private Supplier<Position> position;
    private Runnable closer;
    private Member member;
    private int nodeId;
    private long clientId;
    private long connects;
    /** A time of its own, which passes while it reads. */
    private long nowNs;
    /** Credit in the first request; a later one has more by what was received. */
    private long window;
    /** Number of the first message that has neither come nor been passed. */
    private int next = 1;
    private long droppedIndex;
    /** Its own position while it tries one of another history; otherwise null. */
    private Position own;
    private boolean isEnded;
    private boolean isHealed;

    Subscriber(
        final SimRandom random, final boolean isSession, final long id, final String prefix, final List<Message> sent)
    {
        this.random = random;
        this.isSession = isSession;
        this.id = id;
        this.prefix = prefix;
        this.sent = sent;
        start(null == prefix ? new Position(0, 0, 1) : Position.ofIndex(sent.getFirst().index()));
    }

    static void rethrowUnplanned(final Throwable thrown)
    {
        if (PLANNED != thrown)
        {
            LangUtil.rethrowUnchecked(thrown);
        }
    }

    private boolean happens(final int oneIn)
    {
        return !isHealed && 0 == random.nextInt(oneIn);
    }

    private void start(final Position from)
    {
        clientId++;
        isEnded = false;
        underWay.clear();
        client = new PushSubscriptions(this::request, 0, Subscriber::rethrowUnplanned);
        if (null == prefix)
        {
            final PushSubscription subscription =
                isSession ? client.toSession(this) : client.toTopic(id, from, 0, new byte[0], this);
            position = subscription::position;
            closer = subscription::close;
        }
        else
        {
            final KvWatch watch = Watches.ofPrefix(client, prefix, from, this);
            position = watch::position;
            closer = watch::close;
        }
    }

    private void restart()
    {
        final Position stored = null == own ? Position.parse(position.get().toString()) : own;
        own = null;
        if (0 != stored.history() && happens(8))
        {
            own = stored;
            start(new Position(~stored.history(), stored.index(), stored.number()));
        }
        else if (null != prefix && happens(2))
        {
            // A plain revision may repeat the first changes of a transaction.
            while (next > 1 && sent.get(next - 2).index() >= stored.index())
            {
                next--;
            }
            start(Position.ofIndex(stored.index()));
        }
        else
        {
            start(stored);
        }
    }

    /** One exchange with a node, which the client takes for the leader. */
    void read(final SimNode node)
    {
        final Replica replica = node.replica();
        if (isSession)
        {
            final SessionState session = replica.sessions().get(id);
            if (null == session)
            {
                return;
            }
            clientId = session.clientId();
        }
        else if (isEnded || happens(100))
        {
            restart();
        }
        if (null == member || member.replica != replica || happens(10))
        {
            nodeId = node.id();
            member = members.compute(nodeId, (key, known) -> null != known && known.replica == replica ? known :
                new Member(replica, new Streams(this).source(SourceKind.PUSH, new PushSource(replica))));
            client.doWork(0, id, nowNs);
            connects++;
        }
        nowNs += happens(50) ? 20 * SECOND_NS : SECOND_NS;
        droppedIndex = Math.max(droppedIndex, replica.pushes().droppedIndex());
        client.identity(node.raft().clusterIdentity());
        client.doWork(connects, id, nowNs);
        member.streams.doWork(nowNs);
        while (!underWay.isEmpty() && !happens(10))
        {
            underWay.poll().run();
        }
    }

    void readLast(final SimNode leader)
    {
        isHealed = true;
        for (int i = 0; i < 20 + sent.size() / 100; i++)
        {
            read(leader);
        }
        check(null == nextWanted() || isSession && null == leader.replica().sessions().get(id),
            "a subscriber gets all messages in the end");
        check(null == prefix || position.get().index() > leader.replica().appliedIndex(),
            "a watch passes the entries that do not concern it");
    }

    /** Little credit leaves messages half sent. */
    private boolean request(
        final long subscriptionId, final SourceKind source, final long at, final long credit, final DirectBuffer bytes)
    {
        window = 0 == window ? credit : window;
        final long granted = credit < 0 || isHealed ? credit : credit - window + 1 + random.nextInt(600);
        if (!happens(20))
        {
            member.streams.onSubscribe(clientId, subscriptionId, source, at, granted, bytes, 0, bytes.capacity());
        }
        return true;
    }

    @Override
    public int send(
        final long toClientId, final long subscriptionId, final long sentBefore, final long after,
        final int remaining, final StreamCode code, final DirectBuffer buffer, final int offset, final int length)
    {
        if (toClientId != clientId || happens(20))
        {
            return random.nextBoolean() ? SENT : LATER;
        }
        final int head = StreamDataEncoder.BLOCK_LENGTH;
        final UnsafeBuffer copy = new UnsafeBuffer(new byte[head + length]);
        new StreamDataEncoder().wrap(copy, 0).subscriptionId(subscriptionId).sentBefore(sentBefore)
            .position(after).remaining(remaining).code(code);
        copy.putBytes(head, buffer, offset, length);
        final StreamDataDecoder data = new StreamDataDecoder().wrap(copy, 0, head, StreamDataDecoder.SCHEMA_VERSION);
        underWay.add(() -> client.onStreamData(data, copy, head, length, nowNs));
        return SENT;
    }

    @Override
    public boolean isConnected(final long toClientId)
    {
        return toClientId == clientId;
    }

    private void check(final boolean holds, final String rule)
    {
        Violation.check(holds, rule, nodeId, next);
    }

    /** Null if there is none yet. */
    private Message nextWanted()
    {
        while (next <= sent.size() && null != prefix && !sent.get(next - 1).text().startsWith(prefix))
        {
            next++;
        }
        return next <= sent.size() ? sent.get(next - 1) : null;
    }

    private void take(final Message message)
    {
        check(null == own, "a position of another history gets no messages");
        check(message.equals(nextWanted()) && position.get().number() == ++next,
            "a subscriber gets each message once, in order and as it was sent");
        if (!isSession && happens(30))
        {
            closer.run();
            isEnded = true;
        }
        if (happens(20))
        {
            LangUtil.rethrowUnchecked(PLANNED);
        }
    }

    @Override
    public void onMessage(final long number, final long index, final DirectBuffer buffer, final int at, final int size)
    {
        take(Message.of(index, buffer, at, size));
    }

    @Override
    public void onPut(final KvEntry entry)
    {
        take(new Message(entry.version(), new String(entry.key(), UTF_8) + entry.valueText()));
    }

    @Override
    public void onDelete(final byte[] key, final long revision)
    {
        take(new Message(revision, new String(key, UTF_8)));
    }

    @Override
    public void onMissed(final long fromNumber, final long toNumber)
    {
        check(fromNumber == next && toNumber <= sent.size() && sent.get((int)toNumber - 1).index() <= droppedIndex,
            "a subscriber misses only what was dropped");
        next = (int)toNumber + 1;
    }

    @Override
    public void onMissed(final long revision)
    {
        onMissed(next, position.get().number() - 1);
    }

    @Override
    public void onOtherHistory(final long topic, final Position refused)
    {
        check(null != own && !isEnded, "only a position of another history is refused, and once");
        isEnded = true;
    }

    @Override
    public void onOtherHistory(final byte[] key, final Position refused)
    {
        onOtherHistory(id, refused);
    }
}
