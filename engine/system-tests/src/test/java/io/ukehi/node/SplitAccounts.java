package io.ukehi.node;

import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.statemachine.SnapshotTask;
import io.ukehi.statemachine.SnapshotWriter;
import org.agrona.concurrent.UnsafeBuffer;

/** Offers all accounts as one record, and writes a piece for each account when that record is too long. */
final class SplitAccounts extends PlainAccounts
{
    private static final int PIECE_LENGTH = 1000;

    private final UnsafeBuffer whole = new UnsafeBuffer(new byte[0]);
    private final int headerLength;
    private final int droppedCount;

    /** @param droppedCount the number of pieces at the end that the task forgets. */
    SplitAccounts(final int headerLength, final int droppedCount)
    {
        this.headerLength = headerLength;
        this.droppedCount = droppedCount;
    }

    @Override
    public SnapshotTask onTakeSnapshot()
    {
        whole.wrap(new byte[ids.size() * PIECE_LENGTH]);
        ids.forEach(id -> whole.putLong(id.intValue() * PIECE_LENGTH, id));
        return super.onTakeSnapshot();
    }

    @Override
    boolean writeRows(final SnapshotWriter writer)
    {
        try
        {
            return writer.write(whole, 0, whole.capacity());
        }
        catch (final IllegalArgumentException tooLong)
        {
            final UnsafeBuffer piece = new UnsafeBuffer(new byte[headerLength + PIECE_LENGTH]);
            piece.setMemory(0, headerLength, (byte)-1);
            for (; next < ids.size() - droppedCount; next++)
            {
                piece.putBytes(headerLength, whole, next * PIECE_LENGTH, PIECE_LENGTH);
                if (!writer.write(piece, 0, piece.capacity()))
                {
                    return false;
                }
            }
            return true;
        }
    }

    @Override
    public SnapshotLoader onLoadSnapshot()
    {
        ids.clear();
        return (buffer, offset, length) -> ids.add(buffer.getLong(offset + headerLength));
    }
}
