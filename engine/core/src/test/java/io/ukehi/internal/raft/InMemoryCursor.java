package io.ukehi.internal.raft;

import static io.ukehi.internal.raft.InMemoryFrames.ALIGNMENT;
import static io.ukehi.internal.raft.InMemoryFrames.CRC_OFFSET;
import static io.ukehi.internal.raft.InMemoryFrames.HEADER_LENGTH;
import static io.ukehi.internal.raft.InMemoryFrames.INDEX_OFFSET;
import static io.ukehi.internal.raft.InMemoryFrames.TERM_OFFSET;
import static io.ukehi.internal.raft.InMemoryFrames.TIME_OFFSET;
import static io.ukehi.internal.raft.InMemoryFrames.TOKEN_OFFSET;
import static io.ukehi.internal.raft.InMemoryFrames.TYPE_OFFSET;

import io.ukehi.internal.protocol.EntryType;
import java.util.function.LongSupplier;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A cursor of an {@link InMemoryLog}. Refuses to be used where the contract says that it points nowhere any more. */
final class InMemoryCursor implements EntryCursor
{
    private final LongSupplier changeCount;
    private DirectBuffer bytes = new UnsafeBuffer(0, 0);
    private int offset;
    private int length;
    private int count;
    private int frame = -1;
    private long filledAt;

    /** @param changeCount of the log. */
    InMemoryCursor(final LongSupplier changeCount)
    {
        this.changeCount = changeCount;
    }

    void fill(
        final DirectBuffer of, final int runOffset, final int runLength, final int entries, final boolean isRead)
    {
        bytes = of;
        offset = runOffset;
        length = runLength;
        count = entries;
        frame = -1;
        filledAt = isRead ? changeCount.getAsLong() : -1;
    }

    int frame()
    {
        if (frame < 0)
        {
            throw new IllegalStateException("the cursor stands on no entry");
        }
        return frame;
    }

    private void checkValid()
    {
        if (filledAt >= 0 && filledAt != changeCount.getAsLong())
        {
            throw new IllegalStateException("the log has changed under the cursor");
        }
    }

    @Override
    public DirectBuffer buffer()
    {
        checkValid();
        return bytes;
    }

    @Override
    public int offset()
    {
        checkValid();
        return offset;
    }

    @Override
    public int length()
    {
        checkValid();
        return length;
    }

    @Override
    public int count()
    {
        checkValid();
        return count;
    }

    @Override
    public boolean next()
    {
        checkValid();
        final int next = frame < 0 ? offset : frame + BitUtil.align(bytes.getInt(frame), ALIGNMENT);
        if (next >= offset + length)
        {
            return false;
        }
        frame = next;
        return true;
    }

    @Override
    public int skippedCount()
    {
        return 0;
    }

    @Override
    public int ordinal()
    {
        return 0;
    }

    @Override
    public int restOfFrame()
    {
        return 0;
    }

    @Override
    public int frameOffset()
    {
        return frame();
    }

    @Override
    public int frameLength()
    {
        return BitUtil.align(bytes.getInt(frame()), ALIGNMENT);
    }

    @Override
    public long index()
    {
        return bytes.getLong(frame() + INDEX_OFFSET);
    }

    @Override
    public long term()
    {
        return bytes.getLong(frame() + TERM_OFFSET);
    }

    @Override
    public long token()
    {
        return bytes.getLong(frame() + TOKEN_OFFSET);
    }

    @Override
    public int frameCrc()
    {
        return bytes.getInt(frame() + CRC_OFFSET);
    }

    @Override
    public long clusterTimeNs()
    {
        return bytes.getLong(frame() + TIME_OFFSET);
    }

    @Override
    public int type()
    {
        return bytes.getInt(frame() + TYPE_OFFSET);
    }

    @Override
    public long senderId()
    {
        return bytes.getLong(frame() + HEADER_LENGTH);
    }

    @Override
    public long sequence()
    {
        return bytes.getLong(frame() + HEADER_LENGTH + Long.BYTES);
    }

    @Override
    public long firstUnanswered()
    {
        return bytes.getLong(frame() + HEADER_LENGTH + 2 * Long.BYTES);
    }

    @Override
    public int bodyOffset()
    {
        return frame() + HEADER_LENGTH + EntryType.headLength(type());
    }

    @Override
    public int bodyLength()
    {
        return frame() + bytes.getInt(frame()) - bodyOffset();
    }
}
