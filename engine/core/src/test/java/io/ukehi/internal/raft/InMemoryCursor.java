package io.ukehi.internal.raft;

import static io.ukehi.internal.raft.InMemoryFrames.ALIGNMENT;
import static io.ukehi.internal.raft.InMemoryFrames.CRC_OFFSET;
import static io.ukehi.internal.raft.InMemoryFrames.HEADER_LENGTH;
import static io.ukehi.internal.raft.InMemoryFrames.INDEX_OFFSET;
import static io.ukehi.internal.raft.InMemoryFrames.TERM_OFFSET;
import static io.ukehi.internal.raft.InMemoryFrames.TIME_OFFSET;
import static io.ukehi.internal.raft.InMemoryFrames.TOKEN_OFFSET;
import static io.ukehi.internal.raft.InMemoryFrames.TYPE_OFFSET;

import java.util.ArrayList;
import java.util.List;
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
    public int countAlike(final boolean isOfSession, final int maxCount)
    {
        final int current = frame();
        final List<Long> first = runOf(isOfSession);
        int alike = 0;
        while (alike < maxCount && next() && first.equals(runOf(isOfSession)))
        {
            alike++;
        }
        frame = current;
        return alike;
    }

    /** What the current entry shares with the others of its run. */
    private List<Long> runOf(final boolean isOfSession)
    {
        final List<Long> shared = new ArrayList<>(List.of((long)type(), term(), clusterTimeNs(), token() - index()));
        if (isOfSession && payloadLength() >= 24)
        {
            final int at = payloadOffset();
            shared.addAll(List.of(bytes.getLong(at), bytes.getLong(at + 8) - index(), bytes.getLong(at + 16)));
        }
        return shared;
    }

    @Override
    public void nextAlike()
    {
        next();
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
    public int payloadOffset()
    {
        return frame() + HEADER_LENGTH;
    }

    @Override
    public int payloadLength()
    {
        return bytes.getInt(frame()) - HEADER_LENGTH;
    }
}
