package io.ukehi.internal.replica;

import io.ukehi.codecs.client.StreamCode;
import io.ukehi.internal.assertion.CoverageMark;
import io.ukehi.internal.snapshot.SnapshotException;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;

/**
 * The state machine's records of the newest snapshot, from the first one on, for subscribers whose commands are no
 * longer in the log. The position is the index of the snapshot, and does not advance. A piece of data has any number of
 * records:
 * <pre>
 *   0        4
 *  +--------+-------- - -+
 *  | length |   bytes    |   next record
 *  +--------+-------- - -+
 * </pre>
 * Duty-cycle thread.
 */
public final class BackupStream implements StreamSource
{
    /** Most subscriptions at a time, because each has files open and holds data in memory. */
    public static final int LIMIT = 4;

    /** A subscriber that takes nothing for so long loses its place if another one wants it. */
    static final long STALL_TIMEOUT_NS = 5_000_000_000L;

    private final Replica replica;
    private final ReadRate rate;
    private final List<StreamSubscription> subscriptions = new ArrayList<>();

    public BackupStream(final Replica replica, final ReadRate rate)
    {
        this.replica = replica;
        this.rate = rate;
    }

    @Override
    public StreamCode onSubscribe(
        final StreamSubscription subscription, final DirectBuffer buffer, final int offset, final int length)
    {
        final boolean isMirror = Integer.BYTES == length;
        if (length > 0 && !isMirror)
        {
            return StreamCode.UNSUPPORTED;
        }
        if (isMirror && replica.snapshotIndex() + 1 < replica.journal().completeFrom())
        {
            // The mirror could not go on after this snapshot, and would load it again and again.
            return StreamCode.POSITION_GONE;
        }
        if (subscriptions.size() >= LIMIT)
        {
            endStalled();
            return StreamCode.TOO_MANY;
        }
        final StateRecords records = replica.readSnapshot();
        if (null == records)
        {
            return 0 == replica.snapshotIndex() ? StreamCode.POSITION_GONE : StreamCode.TOO_MANY;
        }
        if (isMirror)
        {
            records.addTerms();
        }
        subscriptions.add(subscription);
        subscription.position(records.index());
        subscription.state = records;
        // A member that has yet to load the snapshot does not know its branches.
        subscription.history = records.index() <= replica.appliedIndex() ? replica.historyAt(records.index()) : 0;
        return StreamCode.DATA;
    }

    private void endStalled()
    {
        for (final StreamSubscription subscription : subscriptions)
        {
            if (subscription.stalledNs() >= STALL_TIMEOUT_NS)
            {
                // The connection may have no room even for the end. The client then learns it when it asks.
                subscription.isGone = true;
                if (!subscription.isEnding())
                {
                    subscription.end(StreamCode.TOO_MANY, 0);
                }
            }
        }
    }

    @Override
    public boolean poll(final StreamSubscription subscription, final long nowNs)
    {
        final StateRecords records = (StateRecords)subscription.state;
        if (!subscription.hasCredit())
        {
            return false;
        }
        if (0 == records.length && !records.isEnded() && !read(subscription, records, nowNs))
        {
            return false;
        }
        if (records.length > 0)
        {
            if (!subscription.send(records.index(), records.buffer, 0, records.length))
            {
                return false;
            }
            records.length = 0;
        }
        if (records.isEnded())
        {
            CoverageMark.SNAPSHOT_SENT_TO_SUBSCRIBER.hit();
            subscription.end(StreamCode.ENDED, records.index());
        }
        return !records.isEnded();
    }

    private boolean read(final StreamSubscription subscription, final StateRecords records, final long nowNs)
    {
        if (!rate.isOpen(subscription, nowNs))
        {
            return false;
        }
        try
        {
            if (records.read())
            {
                rate.use(records.length);
                return true;
            }
        }
        catch (final SnapshotException damaged)
        {
            // The member can continue without this snapshot. The subscriber asks another one.
            subscription.end(StreamCode.POSITION_GONE, 0);
            return false;
        }
        // The helper thread reads ahead.
        subscription.holdUp();
        return false;
    }

    @Override
    public void onClosed(final StreamSubscription subscription)
    {
        ((StateRecords)subscription.state).close();
        subscriptions.remove(subscription);
    }
}
