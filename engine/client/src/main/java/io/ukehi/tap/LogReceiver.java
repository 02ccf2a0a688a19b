package io.ukehi.tap;

import io.ukehi.client.UkehiClientException;
import io.ukehi.codecs.client.SourceKind;
import io.ukehi.codecs.client.StreamCode;
import io.ukehi.internal.client.reads.StreamReceiver;
import io.ukehi.push.Position;
import io.ukehi.statemachine.SnapshotLoader;
import java.nio.ByteOrder;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.LangUtil;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A {@link LogSubscriber} without its network: knows the position, subscribes to the log or a snapshot at the connected
 * member, and calls the listener. Owned by the thread that uses the subscriber; times in nanoseconds.
 */
final class LogReceiver
{
    /** Values of {@link Position#number()}: whether the listener has given up its state for a snapshot. */
    private static final long HAS_STATE = 0;
    private static final long NEEDS_SNAPSHOT = 1;
    /** Within an entry, the number is this plus the calls that a mirror has got. No topic reaches such numbers. */
    private static final long WITHIN_ENTRY = 1_000_000_000_000_000_000L;

    /** Numbers of subscriptions to snapshots begin here. */
    private static final long SNAPSHOT_IDS = 1L << 32;

    /** How many requests a member may leave unanswered before the subscriber turns to another one. */
    private static final int MAX_UNANSWERED = 3;

    /** The connection to one member after another. */
    interface Link extends StreamReceiver.Requests
    {
        /** Turns to the next member, and calls {@link LogReceiver#onDisconnected()}. */
        void leave(String reason, long nowNs);

        /** As {@link #leave}, for a member that has said that it stops or was removed. */
        void onLeaving(long nowNs);

        /** Whether the other members have had their turns since data was received. */
        boolean isLastToTry();

        /** The member has neither the commands nor a snapshot. Returns whether all have said so for a while. */
        boolean onNothingThere();

        /** Data was received: the next search begins from scratch. */
        void onProgress();
    }

    private final NanoClock clock;
    private final long silenceNs;
    private final CommandRecords records = new CommandRecords();
    private final StreamReceiver log;
    private final StreamReceiver snapshot;
    /** Null while no member is connected. */
    private Link link;
    /** The history that the connected member has announced. */
    private long memberHistory;
    private long nextIndex;
    /** The calls of that entry that the listener has got, as an int32 for the member. */
    private final UnsafeBuffer callsOfEntry = new UnsafeBuffer(new byte[Integer.BYTES]);
    /** Whether the listener of the last poll was a {@link MirrorListener}. */
    private boolean isMirror;
    /** Whether the listener has given up its state for a snapshot. Then commands are of no use until it has one. */
    private boolean isSnapshotDue;
    /** The position after the call or snapshot that the listener is about to complete; otherwise the index is 0. */
    private long indexAfterCall;
    private int callsAfterCall;
    /** Lowest index that members without the wanted commands have named; 0 if none has. */
    private long firstIndex;
    /** Receives the state of a snapshot; null if none is being loaded. */
    private SnapshotLoader loader;
    private LogListener listener;
    private Throwable failure;
    private boolean isClosed;

    /** @param windowLength as in {@link StreamReceiver}, and so is the interval. */
    LogReceiver(final Position from, final int windowLength, final long intervalNs, final NanoClock clock)
    {
        this.clock = clock;
        isSnapshotDue = NEEDS_SNAPSHOT == from.number();
        moveTo(from.index(), (int)Math.max(0, from.number() - WITHIN_ENTRY));
        silenceNs = MAX_UNANSWERED * intervalNs;
        log = new StreamReceiver(SourceKind.LOG, 1, windowLength, intervalNs, new LogHandler());
        snapshot = new StreamReceiver(
            SourceKind.SNAPSHOT, SNAPSHOT_IDS, windowLength, intervalNs, new SnapshotHandler());
        log.history(from.history());
    }

    /** Whether a position may be that of a log subscriber. */
    static boolean isOfLog(final Position position)
    {
        final long calls = position.number() - WITHIN_ENTRY;
        return position.number() <= NEEDS_SNAPSHOT || calls > 0 && calls <= Integer.MAX_VALUE && position.index() > 0;
    }

    /** Sets the listener of a poll, or null after it. */
    void listener(final LogListener to)
    {
        if (null != to && isMirror != to instanceof MirrorListener)
        {
            isMirror = !isMirror;
            loader = null;
            log.end();
            snapshot.end();
        }
        if (null != to && !isMirror && calls() > 0)
        {
            throw new IllegalArgumentException(position() + " lies within an entry: poll with a MirrorListener");
        }
        if (to instanceof final MachineFeed feed && !isSnapshotDue)
        {
            feed.checkAt(nextIndex, calls());
        }
        if (null == to && listener instanceof final MachineFeed feed)
        {
            feed.onPolled(isSnapshotDue ? MachineFeed.NOWHERE : nextIndex, calls());
        }
        listener = to;
    }

    private int calls()
    {
        return callsOfEntry.getInt(0, ByteOrder.LITTLE_ENDIAN);
    }

    private void moveTo(final long index, final int calls)
    {
        nextIndex = index;
        callsOfEntry.putInt(0, calls, ByteOrder.LITTLE_ENDIAN);
    }

    private void subscribe(final StreamReceiver receiver, final long from, final long nowNs)
    {
        records.forgetNames();
        receiver.subscribe(link, from, isMirror ? callsOfEntry : null, nowNs);
    }

    /** Throws what the listener has thrown. Inside of Aeron's poll, only its error handler would get it. */
    void rethrow()
    {
        if (null != failure)
        {
            final Throwable thrown = failure;
            failure = null;
            LangUtil.rethrowUnchecked(thrown);
        }
    }

    /** Commands, events, snapshots and changes of history that the listener has taken. */
    long deliveredCount()
    {
        return records.count;
    }

    long history()
    {
        return log.history();
    }

    long nextIndex()
    {
        return nextIndex;
    }

    Position position()
    {
        return indexAfterCall > 0 ?
            new Position(history(), indexAfterCall, numberOf(callsAfterCall)) :
            new Position(history(), nextIndex, isSnapshotDue ? NEEDS_SNAPSHOT : numberOf(calls()));
    }

    private static long numberOf(final int calls)
    {
        return 0 == calls ? HAS_STATE : WITHIN_ENTRY + calls;
    }

    /** A member is connected, or has announced another history. That is 0 while it is not sure of it. */
    void onConnected(final Link to, final long ofMember)
    {
        link = to;
        memberHistory = ofMember;
        log.assumeHistory(ofMember);
    }

    void onDisconnected()
    {
        link = null;
        log.forget();
        snapshot.forget();
        loader = null;
    }

    /** Which receiver takes the data of a subscription. */
    StreamReceiver receiverOf(final long subscriptionId)
    {
        return subscriptionId < SNAPSHOT_IDS ? log : snapshot;
    }

    /** Subscribes, grants credit, or leaves a silent member. Returns work done. */
    int doWork(final long nowNs)
    {
        if (null == link || isClosed || null != failure)
        {
            return 0;
        }
        if (!log.isOpen() && !snapshot.isOpen())
        {
            subscribe(isSnapshotDue ? snapshot : log, nextIndex, nowNs);
            return 1;
        }
        // A member that was restarted may answer an old request, with a position that this one has passed.
        if (log.isOpen() && log.position() > nextIndex)
        {
            moveTo(log.position(), 0);
        }
        final StreamReceiver open = log.isOpen() ? log : snapshot;
        if (open.silenceNs(nowNs) > silenceNs)
        {
            link.leave("silent for " + TimeUnit.NANOSECONDS.toMillis(silenceNs) + " ms", nowNs);
            return 1;
        }
        return open.doWork(nowNs);
    }

    private void tellOtherHistory()
    {
        try
        {
            listener.onOtherHistory(position());
            log.history(memberHistory);
            moveTo(1, 0);
            firstIndex = 0;
            isSnapshotDue = false;
            records.count++;
        }
        catch (final Throwable ex)
        {
            fail(ex);
        }
    }

    /** Nothing more is delivered. */
    void close()
    {
        isClosed = true;
        log.end();
        snapshot.end();
    }

    private void fail(final Throwable thrown)
    {
        failure = thrown;
        indexAfterCall = 0;
        loader = null;
        log.end();
        snapshot.end();
    }

    private void onRefused(final String text, final StreamCode code)
    {
        if (StreamCode.LEAVING == code)
        {
            link.onLeaving(clock.nanoTime());
        }
        else
        {
            link.leave(text + code, clock.nanoTime());
        }
    }

    /** Commands, events, and the end of the subscription. */
    private final class LogHandler implements StreamReceiver.Handler
    {
        @Override
        public void onData(final long position, final DirectBuffer buffer, final int offset, final int length)
        {
            records.wrap(buffer, offset, length);
            while (!isClosed && records.next())
            {
                if (records.index() < nextIndex || records.index() == nextIndex && records.ordinal() < calls())
                {
                    continue;
                }
                // A subscriber that began with the next command must get this one again if the listener throws.
                moveTo(records.index(), records.ordinal());
                indexAfterCall = records.isLastOfEntry() ? nextIndex + 1 : nextIndex;
                callsAfterCall = records.isLastOfEntry() ? 0 : records.ordinal() + 1;
                try
                {
                    records.tell(listener);
                }
                catch (final Throwable ex)
                {
                    if (listener instanceof final MachineFeed feed)
                    {
                        feed.onThrown(ex);
                    }
                    fail(ex);
                    return;
                }
                moveTo(indexAfterCall, callsAfterCall);
                indexAfterCall = 0;
                records.count++;
            }
            firstIndex = 0;
            link.onProgress();
        }

        @Override
        public void onEnd(final StreamCode code, final long position)
        {
            final long nowNs = clock.nanoTime();
            if (StreamCode.POSITION_GONE != code)
            {
                onRefused("refuses the subscription: ", code);
                return;
            }
            if (position < log.position())
            {
                tellOtherHistory();
                return;
            }
            firstIndex = 0 == firstIndex ? position : Math.min(firstIndex, position);
            if (link.isLastToTry())
            {
                subscribe(snapshot, 0, nowNs);
            }
            else
            {
                link.leave("has no commands before index " + position, nowNs);
            }
        }
    }

    /** The state that replaces commands which no member has. */
    private final class SnapshotHandler implements StreamReceiver.Handler
    {
        private long stateLimit;

        @Override
        public void onData(final long position, final DirectBuffer buffer, final int offset, final int length)
        {
            try
            {
                final boolean hasTerms = isMirror && null == loader;
                if (begin(position))
                {
                    load(buffer, hasTerms ? readTerms(buffer, offset) : offset, offset + length);
                }
            }
            catch (final Throwable ex)
            {
                fail(ex);
            }
        }

        /** Reads the first record of a mirror, and returns its end. */
        private int readTerms(final DirectBuffer buffer, final int offset)
        {
            final int version = buffer.getInt(offset + Integer.BYTES, ByteOrder.LITTLE_ENDIAN);
            stateLimit = buffer.getLong(offset + 2 * Integer.BYTES, ByteOrder.LITTLE_ENDIAN);
            ((MirrorListener)listener).onRulesVersion(version);
            return offset + 2 * Integer.BYTES + Long.BYTES;
        }

        private boolean begin(final long snapshotIndex)
        {
            if (null == loader && !isClosed)
            {
                loader = listener.onSnapshot(nextIndex, snapshotIndex);
                isSnapshotDue |= null != loader;
                if (null == loader)
                {
                    fail(new LogGoneException(
                        nextIndex, firstIndex, "load the state of a snapshot (LogListener.onSnapshot)"));
                }
            }
            return null != loader && !isClosed;
        }

        private void load(final DirectBuffer buffer, final int offset, final int end)
        {
            int at = offset;
            while (!isClosed && end - at >= Integer.BYTES)
            {
                final int length = buffer.getInt(at, ByteOrder.LITTLE_ENDIAN);
                if (length < 0 || length > end - at - Integer.BYTES)
                {
                    throw new UkehiClientException("a record of a snapshot has the impossible length " + length);
                }
                loader.onRecord(buffer, at + Integer.BYTES, length);
                at += Integer.BYTES + length;
            }
        }

        @Override
        public void onAgain()
        {
            loader = null;
        }

        @Override
        public void onEnd(final StreamCode code, final long position)
        {
            if (StreamCode.POSITION_GONE == code && (isMirror || !isSnapshotDue) && link.onNothingThere())
            {
                fail(new LogGoneException(nextIndex, firstIndex, isMirror ?
                    "no member has a snapshot that is new enough, so take one or wait for one" :
                    "no member has a snapshot yet, so wait for one"));
                return;
            }
            if (StreamCode.ENDED != code)
            {
                onRefused("refuses to send a snapshot: ", code);
                return;
            }
            try
            {
                if (begin(position) && listener instanceof final MirrorListener mirror)
                {
                    mirror.onStateLimit(stateLimit);
                }
                if (begin(position))
                {
                    log.history(snapshot.history());
                    indexAfterCall = position + 1;
                    callsAfterCall = 0;
                    loader.onEnd();
                    indexAfterCall = 0;
                    loader = null;
                    isSnapshotDue = false;
                    moveTo(position + 1, 0);
                    records.count++;
                    firstIndex = 0;
                    link.onProgress();
                }
            }
            catch (final Throwable ex)
            {
                fail(ex);
            }
        }
    }
}
