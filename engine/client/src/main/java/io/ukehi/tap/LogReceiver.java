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

/**
 * A {@link LogSubscriber} without its network: knows the position, subscribes to the log or a snapshot at the connected
 * member, and calls the listener. Owned by the thread that uses the subscriber; times in nanoseconds.
 */
final class LogReceiver
{
    /** Values of {@link Position#number()}: whether the listener has given up its state for a snapshot. */
    private static final long HAS_STATE = 0;
    private static final long NEEDS_SNAPSHOT = 1;

    /** Numbers of subscriptions to snapshots begin here. */
    private static final long SNAPSHOT_IDS = 1L << 32;

    /** How many requests a member may leave unanswered before the subscriber turns to another one. */
    private static final int MAX_UNANSWERED = 3;

    /** The connection to one member after another. */
    interface Link extends StreamReceiver.Requests
    {
        /** Turns to the next member, and calls {@link LogReceiver#onDisconnected()}. */
        void leave(String reason, long nowNs);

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
    /** Whether the listener has given up its state for a snapshot. Then commands are of no use until it has one. */
    private boolean isSnapshotDue;
    /** Index after the command or snapshot that the listener is about to complete; otherwise 0. */
    private long indexAfterCall;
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
        nextIndex = from.index();
        isSnapshotDue = from.number() >= NEEDS_SNAPSHOT;
        silenceNs = MAX_UNANSWERED * intervalNs;
        log = new StreamReceiver(SourceKind.LOG, 1, windowLength, intervalNs, new LogHandler());
        snapshot = new StreamReceiver(
            SourceKind.SNAPSHOT, SNAPSHOT_IDS, windowLength, intervalNs, new SnapshotHandler());
        log.history(from.history());
    }

    void listener(final LogListener to)
    {
        listener = to;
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

    /** Commands, snapshots and changes of history that the listener has taken. */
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
            new Position(history(), indexAfterCall, HAS_STATE) :
            new Position(history(), nextIndex, isSnapshotDue ? NEEDS_SNAPSHOT : HAS_STATE);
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
            (isSnapshotDue ? snapshot : log).subscribe(link, nextIndex, null, nowNs);
            return 1;
        }
        if (log.isOpen())
        {
            // A member that was restarted may answer an old request, with a position that this one has passed.
            nextIndex = Math.max(nextIndex, log.position());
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
            nextIndex = 1;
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

    /** Commands, and the end of the subscription. */
    private final class LogHandler implements StreamReceiver.Handler
    {
        @Override
        public void onData(final long position, final DirectBuffer buffer, final int offset, final int length)
        {
            records.wrap(buffer, offset, length);
            while (!isClosed && records.next())
            {
                if (records.index() < nextIndex)
                {
                    continue;
                }
                // A subscriber that began with the next command must get this one again if the listener throws.
                nextIndex = records.index();
                indexAfterCall = nextIndex + 1;
                try
                {
                    listener.onCommand(records, buffer, records.commandOffset(), records.commandLength());
                }
                catch (final Throwable ex)
                {
                    fail(ex);
                    return;
                }
                indexAfterCall = 0;
                nextIndex = records.index() + 1;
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
                link.leave("refuses the subscription: " + code, nowNs);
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
                snapshot.subscribe(link, 0, null, nowNs);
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
        @Override
        public void onData(final long position, final DirectBuffer buffer, final int offset, final int length)
        {
            try
            {
                if (begin(position))
                {
                    load(buffer, offset, offset + length);
                }
            }
            catch (final Throwable ex)
            {
                fail(ex);
            }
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
            if (StreamCode.POSITION_GONE == code && !isSnapshotDue && link.onNothingThere())
            {
                fail(new LogGoneException(nextIndex, firstIndex, "no member has a snapshot yet, so wait for one"));
                return;
            }
            if (StreamCode.ENDED != code)
            {
                link.leave("refuses to send a snapshot: " + code, clock.nanoTime());
                return;
            }
            try
            {
                if (begin(position))
                {
                    log.history(snapshot.history());
                    indexAfterCall = position + 1;
                    loader.onEnd();
                    indexAfterCall = 0;
                    loader = null;
                    isSnapshotDue = false;
                    nextIndex = position + 1;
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
