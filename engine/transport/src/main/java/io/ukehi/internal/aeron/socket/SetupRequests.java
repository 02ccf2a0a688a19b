package io.ukehi.internal.aeron.socket;

import io.ukehi.internal.aeron.stream.StreamKey;
import java.util.concurrent.TimeUnit;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Decides when a receiver asks again for the SETUP of a running stream, as after its restart. Aeron asks once a second
 * and gets one answer, so each lost datagram would keep the stream out for a second.
 * <p>
 * The receiver sends a request only in answer to a frame, and only a few additional requests for each stream. Streams
 * are named by {@link StreamKey#of}. Owned by the receiver's thread.
 */
final class SetupRequests
{
    static final int MAX_REPETITIONS = 8;

    /** Half the interval of heartbeats, so that each of them counts. */
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(50);
    /** Stray frames may name any number of streams. */
    private static final int MAX_STREAMS = 1024;

    private static final class Request
    {
        private long sentNs;
        private int idleFrames;
    }

    private final Long2ObjectHashMap<Request> open = new Long2ObjectHashMap<>();

    void onSent(final long stream, final long nowNs)
    {
        if (open.size() >= MAX_STREAMS)
        {
            open.clear();
        }
        open.computeIfAbsent(stream, key -> new Request()).sentNs = nowNs;
    }

    void onSetup(final long stream)
    {
        open.remove(stream);
    }

    /** A frame has come that Aeron cannot use. Returns whether to ask again now. */
    boolean takeRepetition(final long stream, final long nowNs)
    {
        final Request request = open.get(stream);
        if (null == request || request.idleFrames >= MAX_REPETITIONS || nowNs - request.sentNs < INTERVAL_NS)
        {
            return false;
        }
        request.idleFrames++;
        return true;
    }
}
