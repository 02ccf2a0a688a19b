package io.ukehi.internal.client.reads;

import io.ukehi.codecs.client.PushRecordDecoder;
import io.ukehi.codecs.client.SourceKind;
import io.ukehi.codecs.client.StreamCode;
import io.ukehi.codecs.client.StreamDataDecoder;
import io.ukehi.internal.client.HeldRecords;
import io.ukehi.internal.client.SessionMessages;
import io.ukehi.internal.client.Turns;
import io.ukehi.internal.protocol.PushRequest;
import io.ukehi.push.Position;
import io.ukehi.push.PushListener;
import io.ukehi.push.PushSubscription;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import static io.ukehi.internal.protocol.PushRequest.FILTER_FIELD;
import static io.ukehi.internal.protocol.PushRequest.FILTER_OFFSET_FIELD;
import static io.ukehi.internal.protocol.PushRequest.ID_FIELD;
import static io.ukehi.internal.protocol.PushRequest.KIND_FIELD;
import static io.ukehi.internal.protocol.PushRequest.SESSION;
import static io.ukehi.internal.protocol.PushRequest.SESSION_WITH_PROGRESS;
import static io.ukehi.internal.protocol.PushRequest.TOPIC;
import static io.ukehi.internal.protocol.PushRequest.TOPIC_AT_INDEX;
import static io.ukehi.internal.protocol.PushRequest.TOPIC_WITH_PROGRESS;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * One subscription to messages of the state machine. It knows the next message, and subscribes from there whenever
 * there is another leader. Allocates nothing for a message. Owned by the thread that uses the client.
 */
public final class PushReceiver implements PushSubscription, StreamReceiver.Handler
{
    private static final int WINDOW_LENGTH = 256 * 1024;
    /** Replies wait for messages that have one order with them, so this window also limits the commands in flight. */
    private static final int ORDERED_WINDOW_LENGTH = 1024 * 1024;
    private static final int PROGRESS_LENGTH = PushRecordDecoder.BLOCK_LENGTH + Long.BYTES;
    /** Requests without an answer, after which a member counts as one that knows no subscriptions. */
    private static final int MAX_UNANSWERED = 4;

    /** Why members give the client no keys, a line each; empty or null if there is nothing to tell. */
    Supplier<String> noLeaderText = () -> "";
    private final PushListener listener;
    private final Consumer<Throwable> failures;
    private final Turns turns;
    private final StreamReceiver receiver;
    private final UnsafeBuffer source;
    private final StreamReceiver.Requests link;
    private final boolean isOfSession;
    /** The messages that wait for earlier replies; null unless they have one order with the replies. */
    private final HeldRecords held;
    private final long intervalNs;
    private final PushRecordDecoder record = new PushRecordDecoder();
    /** The parts of {@link #position()}. The index is 0 until it is known, and always for a session. */
    private long nextIndex;
    private long next;
    /** The history to which that index belongs. After a branch, the index may lie among lost entries. */
    private long indexHistory;
    /** The entry that has sent the last message. */
    private long lastIndex;
    private final boolean isProgressWanted;
    /** The index from which on messages are wanted, while their first number is not known; then 0. */
    private long sinceIndex;
    private long completeBefore;
    private long lastSequence;
    private boolean isPaused;
    private boolean isAnyMissing;
    private String refusal;
    private long nowNs;
    private long subscribedNs;
    /** How often the client had found a leader when this subscribed; 0 if it has no leader now. */
    private long connects;
    private long sessionId;
    private volatile boolean isClosed;

    /**
     * @param ordinal  of the subscription at this client; no two have the same.
     * @param from     the first message; without index and number, the next one that is sent.
     * @param filter   bytes that a message must have at an offset; empty for all messages.
     * @param link     to the present leader.
     * @param failures receives what the listener throws.
     */
    PushReceiver(
        final int ordinal,
        final int kind,
        final long id,
        final Position from,
        final int filterOffset,
        final byte[] filter,
        final StreamReceiver.Requests link,
        final long intervalNs,
        final PushListener listener,
        final Consumer<Throwable> failures,
        final Turns turns)
    {
        this.turns = turns;
        this.listener = listener;
        this.failures = failures;
        this.link = link;
        this.intervalNs = intervalNs;
        isOfSession = PushRequest.isOfSession(kind);
        held = SESSION_WITH_PROGRESS == kind ? new HeldRecords() : null;
        nextIndex = from.index();
        next = from.number();
        sinceIndex = 0 == next ? nextIndex : 0;
        isProgressWanted = 0 != nextIndex;
        receiver = new StreamReceiver(SourceKind.PUSH, (long)ordinal << Integer.SIZE,
            null == held ? WINDOW_LENGTH : ORDERED_WINDOW_LENGTH, intervalNs, this);
        receiver.history(from.history());
        indexHistory = from.history();
        source = new UnsafeBuffer(new byte[FILTER_FIELD + filter.length]);
        source.putInt(FILTER_OFFSET_FIELD, filterOffset, LITTLE_ENDIAN);
        source.putLong(ID_FIELD, id, LITTLE_ENDIAN);
        source.putBytes(FILTER_FIELD, filter);
    }

    private void subscribe(final long now)
    {
        nowNs = now;
        subscribedNs = now;
        final int ofTopic = isProgressWanted ? TOPIC_WITH_PROGRESS : TOPIC;
        final int ofSession = null == held ? SESSION : SESSION_WITH_PROGRESS;
        source.putInt(KIND_FIELD, isOfSession ? ofSession : 0 == sinceIndex ? ofTopic : TOPIC_AT_INDEX, LITTLE_ENDIAN);
        dropHeld();
        receiver.subscribe(link, 0 == sinceIndex ? next : sinceIndex, source, now);
    }

    /** Another leader may have another history, and sends these messages again if it has not. */
    private void dropHeld()
    {
        if (null != held)
        {
            held.clear();
            completeBefore = 0;
            lastSequence = 0;
        }
    }

    /**
     * Follows the leader and the session, and asks for more.
     *
     * @param newConnects  how often the client has found a leader; 0 while it looks for one.
     * @param newSessionId of the client; 0 while it has none.
     * @param ofLeader     the history that the leader has announced; 0 if it has announced none.
     */
    int doWork(final long newConnects, final long newSessionId, final long ofLeader, final long now)
    {
        nowNs = now;
        assumeHistory(ofLeader);
        receiver.pause(isPaused || null != held && held.length() >= ORDERED_WINDOW_LENGTH);
        if (isOfSession && newSessionId != sessionId)
        {
            // The messages of another session begin with 1.
            sessionId = newSessionId;
            source.putLong(ID_FIELD, sessionId, LITTLE_ENDIAN);
            next = 1;
            lastIndex = 0;
            connects = 0;
            dropHeld();
            receiver.end();
        }
        if (0 == newConnects || (isOfSession ? 0 == sessionId : 0 == ofLeader && 0 != history()))
        {
            // The receiver keeps the subscription, so that it can end it if the same member leads again.
            connects = 0;
            return 0;
        }
        if (newConnects != connects || !receiver.isOpen() && now - subscribedNs >= intervalNs)
        {
            // Another leader; or the present one has refused, and may have room now.
            connects = newConnects;
            subscribe(now);
            return 1;
        }
        return receiver.doWork(now);
    }

    void onStreamData(
        final StreamDataDecoder data, final DirectBuffer buffer, final int offset, final int length, final long now)
    {
        nowNs = now;
        receiver.onStreamData(data, buffer, offset, length, now);
        if (receiver.isOpen() && 0 == sinceIndex && (null == held || 0 == held.length()))
        {
            next = receiver.position();
        }
        refusal = receiver.isAnswered() ? null : refusal;
    }

    @Override
    public void onData(final long position, final DirectBuffer buffer, final int offset, final int length)
    {
        if (null == held)
        {
            deliver(buffer, offset, offset + length, Long.MAX_VALUE);
        }
        else if (length >= PROGRESS_LENGTH)
        {
            lastSequence = buffer.getLong(offset + length - Long.BYTES, LITTLE_ENDIAN);
            final int at = held.add(length);
            held.buffer().putBytes(at, buffer, offset, length);
        }
    }

    /** Whether replies have to wait for these messages. A subscription that the leader refuses gets none. */
    boolean isOrdered()
    {
        return null != held && null == refusal && !isClosed;
    }

    /** As {@link SessionMessages#deliverUpTo}. */
    boolean deliverUpTo(final long index)
    {
        held.removeBefore(deliver(held.buffer(), held.head(), held.head() + held.length(), index));
        return held.length() > 0 || completeBefore > index;
    }

    /** As {@link SessionMessages#lastSequence}. */
    long lastSequence()
    {
        return lastSequence;
    }

    /** Delivers the messages of the entries up to an index. Returns the offset of the first later one, or the end. */
    private int deliver(final DirectBuffer buffer, final int offset, final int end, final long maxIndex)
    {
        int at = offset;
        while (!isClosed && (isOfSession || receiver.isOpen()) && end - at >= PushRecordDecoder.BLOCK_LENGTH)
        {
            record.wrap(buffer, at, PushRecordDecoder.BLOCK_LENGTH, PushRecordDecoder.SCHEMA_VERSION);
            final int messageOffset = at + PushRecordDecoder.BLOCK_LENGTH;
            final int messageLength = record.length();
            if (messageLength < 0 || messageLength > end - messageOffset)
            {
                break;
            }
            if (record.number() > 0 && record.index() > maxIndex)
            {
                return at;
            }
            at = messageOffset + BitUtil.align(messageLength, Long.BYTES);
            if (0 == record.number())
            {
                completeBefore = record.index();
                passTo(record.index());
            }
            else if (-record.number() > next)
            {
                final long missed = next;
                next = -record.number();
                tellMissed(missed);
            }
            else if (record.number() >= next)
            {
                // Only the record after a message shows that its entry has sent no more.
                final boolean isLastOfEntry = end - at >= PushRecordDecoder.BLOCK_LENGTH &&
                    buffer.getLong(at + PushRecordDecoder.indexEncodingOffset(), LITTLE_ENDIAN) > record.index();
                passTo(isLastOfEntry && isProgressWanted ? record.index() + 1 : record.index());
                lastIndex = record.index();
                next = record.number() + 1;
                tell(buffer, messageOffset, messageLength);
            }
        }
        return end;
    }

    /** As {@link StreamReceiver#assumeHistory}. */
    void assumeHistory(final long announced)
    {
        receiver.assumeHistory(announced);
        indexHistory = 0 == indexHistory ? history() : indexHistory;
    }

    long lastIndex()
    {
        return lastIndex;
    }

    private void passTo(final long index)
    {
        final boolean isOfThisHistory = 0 == indexHistory || history() == indexHistory;
        nextIndex = isOfSession ? 0 : isOfThisHistory ? Math.max(nextIndex, index) : index;
        indexHistory = history();
    }

    private void tell(final DirectBuffer buffer, final int offset, final int length)
    {
        try
        {
            listener.onMessage(record.number(), record.index(), buffer, offset, length);
        }
        catch (final Throwable ex)
        {
            nextIndex = Math.min(nextIndex, record.index());
            onThrown(ex, record.number());
        }
    }

    /** A read model must have no hole, so a topic's subscription begins again where its listener has thrown. */
    private void onThrown(final Throwable thrown, final long number)
    {
        if (!isOfSession)
        {
            next = number;
            receiver.end();
        }
        failures.accept(thrown);
    }

    @Override
    public void onEnd(final StreamCode code, final long position)
    {
        if (StreamCode.POSITION_GONE == code && position < receiver.position())
        {
            tellOtherHistory();
            return;
        }
        if (0 != sinceIndex && (StreamCode.ENDED == code || StreamCode.POSITION_GONE == code))
        {
            onFound(StreamCode.ENDED == code, position);
            return;
        }
        if (StreamCode.POSITION_GONE != code || position <= next)
        {
            refusal = StreamCode.TOO_MANY == code ?
                "this client or the leader has too many subscriptions" : "the leader refuses the subscription: " + code;
            return;
        }
        final long missed = next;
        next = position;
        subscribe(nowNs);
        tellMissed(missed);
    }

    /** The leader knows with which message the subscription begins, or from which index on it has all of them. */
    private void onFound(final boolean isNumber, final long position)
    {
        if (!isNumber)
        {
            isAnyMissing = true;
            sinceIndex = position;
            subscribe(nowNs);
            return;
        }
        final long foundIndex = sinceIndex;
        sinceIndex = 0;
        next = position;
        subscribe(nowNs);
        if (isAnyMissing && !tellMissed(0))
        {
            sinceIndex = foundIndex;
        }
    }

    /** Tells of the messages before the next one. Returns false if the listener has thrown. */
    private boolean tellMissed(final long fromNumber)
    {
        try
        {
            listener.onMissed(fromNumber, next - 1);
            return true;
        }
        catch (final Throwable ex)
        {
            onThrown(ex, fromNumber);
            return false;
        }
    }

    private void tellOtherHistory()
    {
        close();
        try
        {
            listener.onOtherHistory(source.getLong(ID_FIELD, LITTLE_ENDIAN), position());
        }
        catch (final Throwable ex)
        {
            failures.accept(ex);
        }
    }

    @Override
    public Position position()
    {
        return new Position(history(), nextIndex, next);
    }

    @Override
    public long nextNumber()
    {
        return next;
    }

    @Override
    public String problem()
    {
        if (isClosed)
        {
            return "the subscription is closed";
        }
        if (0 == connects)
        {
            return "the client looks for a leader" + noLeaderText.get();
        }
        return null == refusal && receiver.silenceNs(nowNs) > MAX_UNANSWERED * intervalNs ?
            "the leader does not answer" : refusal;
    }

    @Override
    public void close()
    {
        if (!isClosed)
        {
            isClosed = true;
            // If another thread is in the client, its next poll does this.
            turns.tryClose(this::end);
        }
    }

    /** Tells the leader, unless that was done. */
    void end()
    {
        receiver.end();
    }

    /** Whether a leader has accepted the subscription, and its next number is known. */
    public boolean isAccepted()
    {
        return receiver.isAnswered() && 0 != next;
    }

    /** That of {@link #position()}, without an allocation. */
    public long history()
    {
        return receiver.history();
    }

    /** While it is paused, the receiver grants no further credit. Messages that are in flight still arrive. */
    public void pause(final boolean isSo)
    {
        isPaused = isSo;
    }

    /**
     * The index of the log before which a leader has last said that it has sent all messages; 0 if none has. For a
     * session without an order, only a leader that hands over its leadership says so.
     */
    public long completeBefore()
    {
        return completeBefore;
    }

    public boolean isClosed()
    {
        return isClosed;
    }
}
