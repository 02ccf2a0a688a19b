package io.ukehi.internal.connection;

import java.util.ArrayDeque;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A stream in memory, which holds so many fragments. */
public class MemoryOutlet implements Outlet
{
    private record Fragment(int flags, int messageLength, UnsafeBuffer bytes)
    {
    }

    int payloadLength = 1_000;
    public int capacity = Integer.MAX_VALUE;
    public boolean isConnected = true;
    boolean isClosed;
    private final ArrayDeque<Fragment> fragments = new ArrayDeque<>();
    private final int image;
    private final int termLength;

    public MemoryOutlet(final int image, final int termLength)
    {
        this.image = image;
        this.termLength = termLength;
    }

    /** Passes at most so many fragments to a receiver. Returns how many it has taken. */
    public int deliver(final FragmentReceiver to, final int limit)
    {
        int count = 0;
        for (; count < limit && !fragments.isEmpty(); count++)
        {
            final Fragment next = fragments.peek();
            if (!to.onFragment(image, next.flags, next.messageLength, next.bytes, 0, next.bytes.capacity()))
            {
                break;
            }
            fragments.remove();
        }
        return count;
    }

    @Override
    public int offer(
        final DirectBuffer first,
        final int firstOffset,
        final int firstLength,
        final DirectBuffer second,
        final int secondOffset,
        final int secondLength)
    {
        Objects.checkFromIndexSize(firstLength, secondLength, maxMessageLength());
        final UnsafeBuffer bytes = new UnsafeBuffer(new byte[firstLength + secondLength]);
        bytes.putBytes(0, first, firstOffset, firstLength);
        bytes.putBytes(firstLength, second, secondOffset, secondLength);
        return add(new Fragment(MessageAssembler.WHOLE, 0, bytes));
    }

    @Override
    public int offerPart(
        final DirectBuffer buffer, final int offset, final int length, final int from, final int messageLength)
    {
        Objects.checkFromIndexSize(0, length, payloadLength);
        final UnsafeBuffer bytes = new UnsafeBuffer(new byte[length]);
        bytes.putBytes(0, buffer, offset, length);
        final int flags =
            (0 == from ? MessageAssembler.FIRST : 0) | (from + length == messageLength ? MessageAssembler.LAST : 0);
        return add(new Fragment(flags, messageLength, bytes));
    }

    private int add(final Fragment fragment)
    {
        return isClosed ? LOST : isConnected && fragments.size() < capacity && fragments.add(fragment) ? SENT : LATER;
    }

    @Override
    public boolean isTo(final String channel, final int streamId)
    {
        return false;
    }

    @Override
    public boolean isReady()
    {
        return !isClosed;
    }

    @Override
    public boolean isLost()
    {
        return isClosed;
    }

    @Override
    public RuntimeException refusal()
    {
        return null;
    }

    @Override
    public boolean isConnected()
    {
        return isConnected && !isClosed;
    }

    @Override
    public int maxPayloadLength()
    {
        return payloadLength;
    }

    @Override
    public int maxMessageLength()
    {
        return termLength / 8;
    }

    @Override
    public int termLength()
    {
        return termLength;
    }

    @Override
    public int image()
    {
        return image;
    }

    @Override
    public boolean isDrained()
    {
        return fragments.isEmpty();
    }

    @Override
    public void abandon()
    {
        fragments.clear();
        close();
    }

    @Override
    public void close()
    {
        isClosed = true;
    }
}
