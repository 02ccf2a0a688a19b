package io.ukehi.internal.checks;

import io.ukehi.internal.consensus.CheckChannel;
import io.ukehi.internal.consensus.Raft;
import io.ukehi.internal.raft.Message;
import org.agrona.concurrent.UnsafeBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Finds the entry at which the states of two running members have parted. A member with tables keeps a short digest for
 * each of its last entries. It sends evenly spaced samples of a range. The other member finds two neighbours between
 * which the states begin to differ, and answers with samples of that part, until one entry is left.
 * <p>
 * The result only improves a message, so a lost message is not repeated.
 */
final class Trail
{
    private static final int ENTRIES = 1 << 17;
    private static final int STEPS = 128;

    private final CheckChannel channel;
    private final UnsafeBuffer samples = new UnsafeBuffer(new byte[(STEPS + 1) * Integer.BYTES]);
    /** Null unless the member keeps a trail. */
    private int[] digests;
    private long firstIndex;
    private long lastIndex = -1;
    private long foundIndex;

    Trail(final Raft raft)
    {
        this.channel = raft.checks();
    }

    void keep()
    {
        digests = new int[ENTRIES];
    }

    boolean isKept()
    {
        return null != digests;
    }

    void add(final long index, final long digest)
    {
        firstIndex = index == lastIndex + 1 ? firstIndex : index;
        lastIndex = index;
        digests[(int)index & ENTRIES - 1] = Long.hashCode(digest);
    }

    private long oldestIndex()
    {
        return Math.max(firstIndex, lastIndex - ENTRIES + 1);
    }

    /** The entry that a search has found within a range; 0 if there is none. */
    long foundIn(final EntryRange range)
    {
        return range.contains(foundIndex) ? foundIndex : 0;
    }

    /** Begins a search. Returns false if this member no longer has the entries. */
    boolean search(final int peerId, final EntryRange range)
    {
        final long from = Math.max(range.from() - 1, oldestIndex());
        // The range ends with a check, which changes nothing and may not be noted yet.
        final long to = Math.min(range.to(), lastIndex);
        final boolean isPossible = isKept() && from < to;
        if (isPossible)
        {
            send(peerId, from, to);
        }
        return isPossible;
    }

    private void send(final int peerId, final long from, final long to)
    {
        for (int step = 0; step <= STEPS; step++)
        {
            samples.putInt(step * Integer.BYTES, digests[(int)indexOf(step, from, to) & ENTRIES - 1], LITTLE_ENDIAN);
        }
        final Message message = channel.message(Message.Type.DIGEST_TRAIL, peerId).body(samples, 0, samples.capacity());
        message.fromIndex = from;
        message.toIndex = to;
        channel.send(message);
    }

    private static long indexOf(final int step, final long from, final long to)
    {
        return from + (to - from) * step / STEPS;
    }

    void onSamples(final Message message)
    {
        final long from = message.fromIndex;
        final long to = message.toIndex;
        if (!isKept() || samples.capacity() != message.length || from < 0 || to <= from || to - from > ENTRIES)
        {
            return;
        }
        long equalIndex = -1;
        for (int step = 0; step <= STEPS; step++)
        {
            final long index = indexOf(step, from, to);
            if (index < oldestIndex() || index > lastIndex)
            {
                continue;
            }
            if (digests[(int)index & ENTRIES - 1] ==
                message.body.getInt(message.offset + step * Integer.BYTES, LITTLE_ENDIAN))
            {
                equalIndex = index;
            }
            else if (equalIndex >= 0)
            {
                foundIndex = index == equalIndex + 1 ? index : foundIndex;
                // Each answer has a shorter range, so the exchange ends.
                if (to - from > 1)
                {
                    send(message.peerId, equalIndex, index);
                }
                return;
            }
        }
    }
}
