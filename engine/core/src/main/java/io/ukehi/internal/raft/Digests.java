package io.ukehi.internal.raft;

import io.ukehi.internal.protocol.EntryType;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * What a member has noted at a {@link EntryType#CHECK}, or what a {@link EntryType#CHECK_RESULT} records. Mutable, so
 * that a check allocates nothing.
 * <pre>
 *   0       8         16       24         32        40     48                 176
 *  +-------+---------+--------+----------+---------+------+------------------+
 *  | index | machine | timers | messages | replies | kept | tables, 32 int32 |     little-endian, int64 each
 *  +-------+---------+--------+----------+---------+------+------------------+
 * </pre>
 * The index is that of the check. A table's digest is added to the slot of its number modulo 32, so that the entry
 * fits into every log. The tables only serve to describe a difference, and an entry leaves them out if all are 0.
 */
public final class Digests
{
    /** What a digest covers. */
    public enum Part
    {
        /** The state machine's state; 0 if it has no digest. */
        MACHINE(8),
        /** The pending timers. */
        TIMERS(16),
        /** The newest messages to sessions and topics. */
        MESSAGES(24),
        /** The replies since the last check with a result; 0 if unknown. They stand in for a missing digest. */
        REPLIES(32),
        /** Sessions, senders and request keys; 0 if unknown. They keep replies, so they do not count as state. */
        KEPT(40);

        private final int offset;

        Part(final int offset)
        {
            this.offset = offset;
        }
    }

    private static final int TABLES_OFFSET = 48;
    private static final int TABLE_SLOTS = 32;

    /** Length with the tables, in bytes. */
    public static final int LENGTH = TABLES_OFFSET + TABLE_SLOTS * Integer.BYTES;

    private final UnsafeBuffer bytes = new UnsafeBuffer(new byte[LENGTH]);

    /** Makes all digests 0. An index of 0 stands for no check. */
    public Digests reset(final long index)
    {
        bytes.setMemory(0, LENGTH, (byte)0);
        bytes.putLong(0, index, LITTLE_ENDIAN);
        return this;
    }

    /** Copies the digests of an entry or a message. Returns false and changes nothing if the length is wrong. */
    public boolean read(final DirectBuffer buffer, final int offset, final int length)
    {
        final boolean isValid = TABLES_OFFSET == length || LENGTH == length;
        if (isValid)
        {
            reset(0).bytes.putBytes(0, buffer, offset, length);
        }
        return isValid;
    }

    public Digests copy(final Digests other)
    {
        bytes.putBytes(0, other.bytes, 0, LENGTH);
        return this;
    }

    /** Has {@link #LENGTH} bytes, of which an entry needs the first {@link #entryLength()}. */
    public DirectBuffer buffer()
    {
        return bytes;
    }

    public int entryLength()
    {
        for (int slot = 0; slot < TABLE_SLOTS; slot++)
        {
            if (0 != ofTable(slot))
            {
                return LENGTH;
            }
        }
        return TABLES_OFFSET;
    }

    /** Index of the check; 0 if there is none. */
    public long index()
    {
        return bytes.getLong(0, LITTLE_ENDIAN);
    }

    public long get(final Part part)
    {
        return bytes.getLong(part.offset, LITTLE_ENDIAN);
    }

    public Digests set(final Part part, final long digest)
    {
        bytes.putLong(part.offset, digest, LITTLE_ENDIAN);
        return this;
    }

    public void addTable(final int number, final long digest)
    {
        bytes.putInt(offsetOfTable(number), ofTable(number) + Long.hashCode(digest), LITTLE_ENDIAN);
    }

    /** The digest of a table, and of those that share its slot. */
    public int ofTable(final int number)
    {
        return bytes.getInt(offsetOfTable(number), LITTLE_ENDIAN);
    }

    private static int offsetOfTable(final int number)
    {
        return TABLES_OFFSET + (number & TABLE_SLOTS - 1) * Integer.BYTES;
    }

    /** Whether there is nothing to compare, as when the member takes no part in checks. All parts are 0 then. */
    public boolean isBlank()
    {
        return 0 == get(Part.MACHINE) && 0 == get(Part.REPLIES);
    }

    /** Whether both have the state machine's digest. Only then do equal digests show that the states are equal. */
    public boolean coversStateWith(final Digests other)
    {
        return 0 != get(Part.MACHINE) && 0 != other.get(Part.MACHINE);
    }

    /** Whether the states differ. Other replies count unless the state machine's digests can clear them. */
    public boolean differsInState(final Digests other)
    {
        return !isBlank() && !other.isBlank() &&
            (differsIn(coversStateWith(other) ? Part.MACHINE : Part.REPLIES, other) ||
            get(Part.TIMERS) != other.get(Part.TIMERS) || get(Part.MESSAGES) != other.get(Part.MESSAGES));
    }

    /** Whether both know a part, and it differs. */
    public boolean differsIn(final Part part, final Digests other)
    {
        return 0 != get(part) && 0 != other.get(part) && get(part) != other.get(part);
    }
}
