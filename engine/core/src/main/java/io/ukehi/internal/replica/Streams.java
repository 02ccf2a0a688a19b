package io.ukehi.internal.replica;

import io.ukehi.codecs.client.SourceKind;
import io.ukehi.codecs.client.StreamCode;
import io.ukehi.internal.bounded.BufferPool;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.Predicate;
import org.agrona.DirectBuffer;
import org.agrona.collections.ArrayListUtil;
import org.agrona.collections.LongHashSet;

/**
 * The clients' subscriptions at a node. In each cycle another one is first, and each sends a limited number of bytes.
 * Duty-cycle thread; allocates only when a client subscribes.
 */
public final class Streams
{
    /** Most subscriptions of one client. */
    static final int CLIENT_LIMIT = 16;

    /** Most subscriptions of all clients. Each client may have its first ones beyond that. */
    public static final int LIMIT = 1024;
    public static final int FIRST_OF_CLIENT = 2;

    /** Bytes that one subscription sends in a cycle before the next one has its turn, and all of them together. */
    private static final int TURN_LENGTH = 2 * StreamSubscription.MAX_LENGTH;
    private static final int CYCLE_LENGTH = 4 * StreamSubscription.MAX_LENGTH;
    private static final int ENTRIES_PER_TURN = 1024;

    /** A client asks once a second. After so long a silence its subscription may have to make room for a new one. */
    private static final long ABANDONED_NS = 5_000_000_000L;

    private final StreamSink sink;
    private final BufferPool pool;
    private final Map<SourceKind, StreamSource> sources = new EnumMap<>(SourceKind.class);
    private final ArrayList<StreamSubscription> subscriptions = new ArrayList<>();
    /** A recall ends a subscription, and the client's next one must not wait with the quick ones. */
    private final LongHashSet slowClients = new LongHashSet();
    /** The clients that were told to turn to another member; null unless the node is about to stop. */
    private LongHashSet dismissed;
    private long streamedIndex;
    private long cycleNs;
    private int turn;
    private boolean isHeldUp;
    private int logCount;

    /** @param pool lends the heap for long pieces. */
    public Streams(final StreamSink sink, final BufferPool pool)
    {
        this.sink = sink;
        this.pool = pool;
    }

    /** Adds a source. Returns this. */
    public Streams source(final SourceKind kind, final StreamSource source)
    {
        sources.put(kind, source);
        return this;
    }

    /** Number of subscriptions. */
    int count()
    {
        return subscriptions.size();
    }

    public boolean hasLogSubscribers()
    {
        return logCount > 0;
    }

    /**
     * A client subscribes, grants credit, or ends a subscription: see the message Subscribe. The values may be any.
     *
     * @param kind     of the source; null if it is unknown here.
     * @param position negative in a request that only grants credit.
     * @param credit   negative in a request that ends a subscription.
     */
    public void onSubscribe(
        final long clientId,
        final long id,
        final SourceKind kind,
        final long history,
        final long position,
        final long credit,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        final int known = find(clientId, id);
        if (credit < 0)
        {
            if (known >= 0)
            {
                remove(known);
            }
        }
        else if (known >= 0)
        {
            subscriptions.get(known).grant(credit);
        }
        else if (position < 0)
        {
            refuse(clientId, id, StreamCode.UNKNOWN);
        }
        else if (!sources.containsKey(kind))
        {
            refuse(clientId, id, StreamCode.UNSUPPORTED);
        }
        else if (null != dismissed && SourceKind.PUSH != kind)
        {
            refuse(clientId, id, StreamCode.LEAVING);
        }
        else if (!sources.get(kind).isOfSession(buffer, offset, length) &&
            !hasRoomFor(clientId) && !makeRoomFor(clientId))
        {
            refuse(clientId, id, StreamCode.TOO_MANY);
        }
        else
        {
            final StreamSubscription subscription =
                new StreamSubscription(sink, pool, sources.get(kind), clientId, id, position);
            subscription.history = history;
            subscription.grant(credit);
            if (slowClients.contains(clientId))
            {
                subscription.loan.beginAsSlow();
            }
            final StreamCode code = subscription.source.onSubscribe(subscription, buffer, offset, length);
            if (StreamCode.DATA == code)
            {
                subscription.isOfSession = subscription.source.isOfSession(buffer, offset, length);
                removeIf(old -> subscription.isOfSession && old.isOfSession && old.clientId == clientId);
                subscriptions.add(subscription);
                logCount += isOfLog(subscription) ? 1 : 0;
            }
            else
            {
                refuse(clientId, id, code);
            }
        }
    }

    private int find(final long clientId, final long id)
    {
        for (int i = subscriptions.size() - 1; i >= 0; i--)
        {
            final StreamSubscription subscription = subscriptions.get(i);
            if (subscription.id == id && subscription.clientId == clientId)
            {
                return i;
            }
        }
        return -1;
    }

    private boolean hasRoomFor(final long clientId)
    {
        int count = 0;
        for (int i = subscriptions.size() - 1; i >= 0; i--)
        {
            count += subscriptions.get(i).clientId == clientId ? 1 : 0;
        }
        if (subscriptions.size() >= LIMIT)
        {
            removeIf(subscription -> !sink.isConnected(subscription.clientId));
        }
        return count < FIRST_OF_CLIENT || count < CLIENT_LIMIT && subscriptions.size() < LIMIT;
    }

    /** A client cannot end a subscription while it is cut off, or has turned to another leader. */
    private boolean makeRoomFor(final long clientId)
    {
        final boolean isFull = subscriptions.size() >= LIMIT;
        for (int i = subscriptions.size() - 1; i >= 0; i--)
        {
            final StreamSubscription old = subscriptions.get(i);
            if ((isFull || old.clientId == clientId) && old.silenceNs(cycleNs) > ABANDONED_NS)
            {
                // A client that still wants it subscribes anew.
                refuse(old.clientId, old.id, StreamCode.UNKNOWN);
                remove(i);
            }
        }
        return hasRoomFor(clientId);
    }

    /** A client that misses this message asks again. */
    private void refuse(final long clientId, final long id, final StreamCode code)
    {
        sink.send(clientId, id, 0, 0, 0, 0, code, StreamSubscription.NOTHING, 0, 0);
    }

    /**
     * The node is about to stop, so the subscribers of its log and snapshot must turn to another member. Those of
     * messages follow the leader by themselves. May be called again. Returns whether all have left.
     */
    public boolean dismiss()
    {
        dismissed = null == dismissed ? new LongHashSet() : dismissed;
        for (final StreamSubscription subscription : subscriptions)
        {
            if (subscription.source != sources.get(SourceKind.PUSH))
            {
                subscription.end(StreamCode.LEAVING, subscription.position());
                dismissed.add(subscription.clientId);
            }
        }
        dismissed.removeIfLong(clientId -> !sink.isConnected(clientId));
        return dismissed.isEmpty();
    }

    /** A client has closed its connection. */
    public void onClosed(final long clientId)
    {
        removeIf(subscription -> subscription.clientId == clientId);
    }

    /**
     * Sends what the sources have. A cycle that has applied many entries has as much more for the subscribers, so they
     * get further turns. Returns work done.
     */
    public int doWork(final long appliedIndex, final long nowNs)
    {
        long left = Math.min(appliedIndex - streamedIndex, ReplicaLimits.APPLY_LIMIT_DEFAULT);
        streamedIndex = appliedIndex;
        int workCount = 0;
        int ofTurn;
        do
        {
            ofTurn = doWork(nowNs);
            workCount += ofTurn;
            left -= ENTRIES_PER_TURN;
        }
        while (ofTurn > 0 && left > 0);
        return workCount;
    }

    /** Gives each subscription one turn. Returns work done. */
    public int doWork(final long nowNs)
    {
        isHeldUp = false;
        cycleNs = nowNs;
        final int count = subscriptions.size();
        if (0 == count)
        {
            return 0;
        }
        int workCount = pool.doWork(nowNs);
        int left = CYCLE_LENGTH;
        turn = turn + 1 < count ? turn + 1 : 0;
        for (int i = 0; i < count; i++)
        {
            final StreamSubscription subscription = subscriptions.get(turn + i < count ? turn + i : turn + i - count);
            final long before = subscription.sentBytes;
            subscription.isHeldUp = false;
            final boolean hasRoom = sink.hasRoom(subscription.clientId);
            if (hasRoom && subscription.hasCredit())
            {
                subscription.onReady();
            }
            if (left > 0 && hasRoom)
            {
                final boolean wasWaiting = subscription.isWaitingForBuffer();
                workCount += poll(subscription, nowNs);
                // A long piece that was read in vain has taken the time of a cycle too.
                left = !wasWaiting && subscription.isWaitingForBuffer() ?
                    0 : left - (int)(subscription.sentBytes - before);
            }
            else
            {
                subscription.holdUp();
            }
            workCount += subscription.answer(nowNs);
            isHeldUp |= subscription.isHeldUp;
        }
        // A subscription without credit sends nothing, so it would keep its snapshot after its client has gone.
        if (!sink.isConnected(subscriptions.get(turn).clientId))
        {
            remove(turn);
        }
        removeIf(subscription -> subscription.isGone);
        return workCount;
    }

    private void removeIf(final Predicate<StreamSubscription> filter)
    {
        for (int i = subscriptions.size() - 1; i >= 0; i--)
        {
            if (filter.test(subscriptions.get(i)))
            {
                remove(i);
            }
        }
    }

    private static int poll(final StreamSubscription subscription, final long nowNs)
    {
        final long before = subscription.sentBytes;
        final long turnEnd = before + TURN_LENGTH;
        int count = 0;
        while (!subscription.isEnding() && subscription.sendKept() && subscription.source.poll(subscription, nowNs))
        {
            count++;
            if (subscription.sentBytes >= turnEnd)
            {
                subscription.holdUp();
                break;
            }
        }
        return 0 == count && subscription.sentBytes > before ? 1 : count;
    }

    private boolean isOfLog(final StreamSubscription subscription)
    {
        return subscription.source == sources.get(SourceKind.LOG);
    }

    private void remove(final int place)
    {
        final StreamSubscription removed = subscriptions.get(place);
        ArrayListUtil.fastUnorderedRemove(subscriptions, place);
        logCount -= isOfLog(removed) ? 1 : 0;
        removed.close();
        removed.source.onClosed(removed);
        if (removed.loan.isSlow())
        {
            slowClients.removeIfLong(clientId -> !sink.isConnected(clientId));
            slowClients.add(removed.clientId);
        }
        else
        {
            slowClients.remove(removed.clientId);
        }
    }

    /** Whether something could not be sent in this cycle, so that the node has to look again soon. */
    public boolean isHeldUp()
    {
        return isHeldUp;
    }
}
