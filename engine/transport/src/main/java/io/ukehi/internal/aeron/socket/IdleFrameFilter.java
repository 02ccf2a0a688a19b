package io.ukehi.internal.aeron.socket;

import io.ukehi.internal.aeron.stream.StreamKey;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Leaves out frames in which an idle stream only repeats itself. Aeron's publications say ten times a second where they
 * end, and its receivers say five times a second how far they are, also when nothing has changed. Each of these
 * datagrams wakes the thread of the other node.
 * <p>
 * The first repetitions are sent, since a datagram may be lost. Later ones are sent once a second, which is five times
 * in the shortest of Aeron's timeouts for them (5 s). Times in nanoseconds; owned by one thread.
 */
final class IdleFrameFilter
{
    static final int FREE_COUNT = 5;
    static final long INTERVAL_NS = 1_000_000_000L;

    /** Frames that follow one another more closely may all be lost in one outage, so they count as one. */
    private static final long SPACING_NS = 50_000_000L;

    private static final class Frame
    {
        private long position;
        private int state;
        private int count;
        private long sentNs;
    }

    private final Long2ObjectHashMap<Frame> byStream = new Long2ObjectHashMap<>();

    /**
     * @param position what the frame says.
     * @param state    more of what it says.
     * @return whether the frame may be left out.
     */
    boolean isLeftOut(
        final int sessionId, final int streamId, final long position, final int state, final long nowNs)
    {
        final long stream = StreamKey.of(sessionId, streamId);
        Frame last = byStream.get(stream);
        if (null == last)
        {
            last = new Frame();
            byStream.put(stream, last);
        }
        if (position != last.position || state != last.state)
        {
            last.position = position;
            last.state = state;
            last.count = 0;
        }
        if (last.count >= FREE_COUNT && nowNs - last.sentNs < INTERVAL_NS)
        {
            return true;
        }
        if (0 == last.count || nowNs - last.sentNs >= SPACING_NS)
        {
            last.count = Math.min(last.count + 1, FREE_COUNT);
            last.sentNs = nowNs;
        }
        return false;
    }

    void forget(final long stream)
    {
        byStream.remove(stream);
    }

    /**
     * Makes all streams send their frames again, because a new peer knows none of them. Also forgets the streams that
     * have ended.
     */
    void clear()
    {
        byStream.clear();
    }
}
