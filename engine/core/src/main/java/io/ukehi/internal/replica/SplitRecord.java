package io.ukehi.internal.replica;

import io.ukehi.internal.checksum.XxHash64;
import java.util.Arrays;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A record that was too long for a snapshot, and whose task may catch the exception and write it in pieces. Nothing is
 * lost if all its bytes follow in order. Each piece may have a short header, and other records may lie between them.
 */
final class SplitRecord
{
    /** A longer copy might exhaust the heap before the node has named the mistake. */
    private static final int MAX_LENGTH = 64 * 1024 * 1024;
    private static final int MAX_HEADER_LENGTH = 64;
    /** Fewer bytes could match by chance. Only the last piece may be shorter. */
    private static final int MIN_PIECE_LENGTH = 16;

    /** What the writer has thrown. */
    final Throwable refusal;

    private final byte[] bytes;
    private final byte[] block = new byte[1024];
    /** The bytes before this position are written. */
    private int position;

    SplitRecord(final DirectBuffer buffer, final int offset, final int length, final Throwable refusal)
    {
        this.refusal = refusal;
        this.bytes = new byte[length];
        buffer.getBytes(offset, bytes);
    }

    static boolean canFollow(final DirectBuffer buffer, final int offset, final int length)
    {
        return offset >= 0 && length >= 0 && length <= MAX_LENGTH && length <= buffer.capacity() - offset;
    }

    /** A task may offer the whole record again in each call, before it goes on with the pieces. */
    boolean isSameAs(final DirectBuffer buffer, final int offset, final int length)
    {
        return length == bytes.length && matches(0, buffer, offset, length);
    }

    long hash()
    {
        return XxHash64.hash(new UnsafeBuffer(bytes), 0, bytes.length, 0);
    }

    /** Takes note of a record that was written. Returns whether it was the last piece. */
    boolean isCompletedBy(final DirectBuffer buffer, final int offset, final int length)
    {
        final int left = bytes.length - position;
        final int shortest = Math.max(length - MAX_HEADER_LENGTH, Math.min(left, MIN_PIECE_LENGTH));
        for (int pieceLength = Math.min(length, left); pieceLength >= shortest; pieceLength--)
        {
            if (matches(position, buffer, offset + length - pieceLength, pieceLength))
            {
                position += pieceLength;
                break;
            }
        }
        return position == bytes.length;
    }

    private boolean matches(final int from, final DirectBuffer buffer, final int offset, final int length)
    {
        for (int at = 0; at < length; at += block.length)
        {
            final int count = Math.min(block.length, length - at);
            buffer.getBytes(offset + at, block, 0, count);
            if (!Arrays.equals(bytes, from + at, from + at + count, block, 0, count))
            {
                return false;
            }
        }
        return true;
    }
}
