package io.ukehi.internal.statemachine;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.ukehi.internal.bounded.Memory;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * A message in memory. Everything from the kind on is also its record in a snapshot.
 * <pre>
 *   0       8           16      24       28     32   40       48      56
 *  +-------+-----------+-------+--------+------+----+--------+-------+------- - -+
 *  | next  | previous  | hash  | length | kind | id | number | index |   bytes   |
 *  +-------+-----------+-------+--------+------+----+--------+-------+------- - -+
 * </pre>
 * Next and previous are positions of messages of the same stream. Length is that of the bytes, index that of the log
 * entry that made the state machine send the message.
 */
final class PushMessage
{
    static final int HEADER_LENGTH = 56;
    /** Where the snapshot's record begins. */
    static final int RECORD_OFFSET = 28;
    /** Length of the record before the message's bytes. */
    static final int RECORD_HEADER_LENGTH = HEADER_LENGTH - RECORD_OFFSET;

    private static final int PREVIOUS_OFFSET = 8;
    private static final int HASH_OFFSET = 16;
    private static final int LENGTH_OFFSET = 24;
    private static final int KIND_OFFSET = RECORD_OFFSET;
    private static final int ID_OFFSET = 32;
    private static final int NUMBER_OFFSET = 40;
    private static final int INDEX_OFFSET = 48;

    private PushMessage()
    {
    }

    /** Writes all but the hash. The message becomes the last of its stream. */
    static void write(
        final MutableDirectBuffer page,
        final int at,
        final PushStream stream,
        final long number,
        final long index,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        page.putLong(at, PushPages.NONE);
        page.putLong(at + PREVIOUS_OFFSET, stream.lastPosition);
        length(page, at, length);
        page.putInt(at + KIND_OFFSET, stream.kind, LITTLE_ENDIAN);
        page.putLong(at + ID_OFFSET, stream.id, LITTLE_ENDIAN);
        page.putLong(at + NUMBER_OFFSET, number, LITTLE_ENDIAN);
        page.putLong(at + INDEX_OFFSET, index, LITTLE_ENDIAN);
        Memory.copy(buffer, offset, page, at + HEADER_LENGTH, length);
    }

    static long next(final DirectBuffer page, final int at)
    {
        return page.getLong(at);
    }

    static void next(final MutableDirectBuffer page, final int at, final long position)
    {
        page.putLong(at, position);
    }

    static long previous(final DirectBuffer page, final int at)
    {
        return page.getLong(at + PREVIOUS_OFFSET);
    }

    static long hash(final DirectBuffer page, final int at)
    {
        return page.getLong(at + HASH_OFFSET);
    }

    static void hash(final MutableDirectBuffer page, final int at, final long hash)
    {
        page.putLong(at + HASH_OFFSET, hash);
    }

    static int length(final DirectBuffer page, final int at)
    {
        return page.getInt(at + LENGTH_OFFSET);
    }

    static void length(final MutableDirectBuffer page, final int at, final int length)
    {
        page.putInt(at + LENGTH_OFFSET, length);
    }

    static int kind(final DirectBuffer page, final int at)
    {
        return page.getInt(at + KIND_OFFSET, LITTLE_ENDIAN);
    }

    static long id(final DirectBuffer page, final int at)
    {
        return page.getLong(at + ID_OFFSET, LITTLE_ENDIAN);
    }

    static long number(final DirectBuffer page, final int at)
    {
        return page.getLong(at + NUMBER_OFFSET, LITTLE_ENDIAN);
    }

    static long index(final DirectBuffer page, final int at)
    {
        return page.getLong(at + INDEX_OFFSET, LITTLE_ENDIAN);
    }
}
