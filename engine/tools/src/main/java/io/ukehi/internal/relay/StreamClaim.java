package io.ukehi.internal.relay;

import io.aeron.Aeron;
import io.aeron.Counter;
import org.agrona.concurrent.status.CountersReader;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A counter in the media driver that says that a relay reads a stream. Two relays on one stream would both send each
 * command. The driver keeps the counter of a killed relay for ten seconds, so only one that still rises counts.
 */
final class StreamClaim implements AutoCloseable
{
    private static final int TYPE_ID = 7096;
    private static final long RENEW_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long WATCH_NS = TimeUnit.SECONDS.toNanos(1);

    private final Counter counter;
    private long renewedNs = System.nanoTime();

    /** @throws IllegalStateException if an older relay reads the stream. */
    StreamClaim(final Aeron aeron, final int streamId)
    {
        final String label = "ukehi relay on stream " + streamId;
        // Of two relays that start together, each sees the other's counter, and the later one gives up.
        counter = aeron.addCounter(TYPE_ID, label);
        final CountersReader counters = aeron.countersReader();
        final Map<Integer, Long> older = new HashMap<>();
        counters.forEach((id, typeId, key, text) ->
        {
            if (TYPE_ID == typeId && label.equals(text) &&
                counters.getCounterRegistrationId(id) < counter.registrationId())
            {
                older.put(id, counters.getCounterValue(id));
            }
        });
        for (final long startNs = System.nanoTime(); !older.isEmpty() && System.nanoTime() - startNs < WATCH_NS;)
        {
            LockSupport.parkNanos(RENEW_NS);
            renew(System.nanoTime());
            aeron.conductorAgentInvoker().invoke();
            if (aeron.isClosed())
            {
                // The counters are no longer mapped.
                throw new IllegalStateException("the media driver has ended while the relay connected to it");
            }
            if (older.entrySet().stream().anyMatch(
                other -> counters.getCounterValue(other.getKey()) > other.getValue()))
            {
                counter.close();
                throw new IllegalStateException("another relay reads stream " + streamId + " of the media driver in " +
                    aeron.context().aeronDirectoryName() + ": stop it, or choose another --stream");
            }
        }
    }

    void renew(final long nowNs)
    {
        if (nowNs - renewedNs >= RENEW_NS)
        {
            renewedNs = nowNs;
            counter.incrementRelease();
        }
    }

    @Override
    public void close()
    {
        counter.close();
    }
}
