package io.ukehi.internal.aeron.member;

import io.aeron.status.HeartbeatTimestamp;
import io.ukehi.internal.shm.Doorbell;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.agrona.collections.LongHashSet;
import org.agrona.concurrent.status.CountersReader;

/**
 * Tracks which Aeron clients other than the node's use its media driver, for example applications that reach the node
 * by IPC. Some wake the node when it sleeps ({@link Doorbell}). For the others, a duty cycle that runs the driver has
 * to keep looking. Owned by that thread; times in nanoseconds.
 */
final class DriverGuests
{
    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private final CountersReader counters;
    private final LongSupplier commandPosition;
    private final LongPredicate isOwn;
    /** Ids of clients that have rung. */
    private LongHashSet ringing = new LongHashSet();
    private LongHashSet before = new LongHashSet();
    private boolean areSilent;
    private long seenPosition = -1;
    private long nextCountNs;

    /**
     * @param commandPosition up to where the driver has read its clients' commands.
     * @param isOwn           whether the id of an Aeron client is that of a node.
     */
    DriverGuests(final CountersReader counters, final LongSupplier commandPosition, final LongPredicate isOwn)
    {
        this.counters = counters;
        this.commandPosition = commandPosition;
        this.isOwn = isOwn;
    }

    /** A client has rung. */
    void onRing(final long clientId)
    {
        ringing.add(clientId);
    }

    /** Whether there are clients that ring. */
    boolean areRinging()
    {
        return !ringing.isEmpty();
    }

    /** Whether there are clients that do not ring, or may be. */
    boolean areSilent(final long nowNs)
    {
        final long position = commandPosition.getAsLong();
        if (position != seenPosition)
        {
            // The command may be that of a new client.
            seenPosition = position;
            areSilent = true;
            nextCountNs = nowNs + INTERVAL_NS;
        }
        else if (nowNs - nextCountNs >= 0)
        {
            nextCountNs = nowNs + INTERVAL_NS;
            count();
        }
        return areSilent;
    }

    /** The driver has a heartbeat counter for each client. Forgets those that have gone. */
    private void count()
    {
        final LongHashSet known = ringing;
        ringing = before;
        before = known;
        ringing.clear();
        areSilent = false;
        for (int id = 0; id <= counters.maxCounterId(); id++)
        {
            final int state = counters.getCounterState(id);
            if (CountersReader.RECORD_UNUSED == state)
            {
                break;
            }
            if (CountersReader.RECORD_ALLOCATED == state &&
                HeartbeatTimestamp.HEARTBEAT_TYPE_ID == counters.getCounterTypeId(id))
            {
                final long clientId = counters.metaDataBuffer().getLong(CountersReader.metaDataOffset(id) +
                    CountersReader.KEY_OFFSET + HeartbeatTimestamp.REGISTRATION_ID_OFFSET);
                if (known.contains(clientId))
                {
                    ringing.add(clientId);
                }
                else if (!isOwn.test(clientId))
                {
                    areSilent = true;
                }
            }
        }
    }
}
