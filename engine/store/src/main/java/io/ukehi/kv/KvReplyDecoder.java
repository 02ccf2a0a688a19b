package io.ukehi.kv;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.ukehi.internal.assertion.Invariant;
import org.agrona.DirectBuffer;

/**
 * Reads a reply of the key-value store in place; {@link KvCodec} describes the bytes. The results are valid as long as
 * the buffer does not change. A decoder is for one thread, and allocates nothing.
 * <pre>{@code
 * if (reply.wrap(buffer, offset, length) && KvStatus.OK == reply.status())
 * {
 *     while (reply.nextEntry())
 *     {
 *         ... reply.keyOffset(), reply.keyLength(), reply.valueOffset(), reply.valueLength(), reply.version()
 *     }
 * }
 * }</pre>
 */
public final class KvReplyDecoder
{
    private DirectBuffer buffer;
    private int offset;
    private int limit;
    private int entriesLeft;
    private int nextEntryOffset;
    private int keyOffset;
    private int keyLength;
    private int valueOffset;
    private int valueLength;
    private long version;
    private boolean isExpiring;

    /**
     * Reads a reply, and checks all of its lengths.
     *
     * @param replyBuffer the buffer that holds the reply.
     * @param replyOffset the offset of the reply.
     * @param length      the length of the reply in bytes.
     * @return whether the reply is valid. If not, no other method may be called.
     */
    public boolean wrap(final DirectBuffer replyBuffer, final int replyOffset, final int length)
    {
        if (length < KvCodec.REPLY_HEADER_LENGTH)
        {
            return false;
        }
        buffer = replyBuffer;
        offset = replyOffset;
        limit = replyOffset + length;
        keyOffset = replyOffset;
        keyLength = 0;
        valueOffset = replyOffset + KvCodec.REPLY_HEADER_LENGTH;
        valueLength = 0;
        version = replyBuffer.getLong(replyOffset + KvCodec.REPLY_VERSION_OFFSET, LITTLE_ENDIAN);
        entriesLeft = 0;
        isExpiring = false;
        final int count = replyBuffer.getInt(replyOffset + KvCodec.REPLY_COUNT_OFFSET, LITTLE_ENDIAN);
        if (KvCodec.OP_SCAN == op() && KvStatus.OK == status() || KvCodec.OP_TXN == op() &&
            (KvStatus.OK == status() || KvStatus.CAS_MISMATCH == status()))
        {
            if (!areEntriesWhole(count))
            {
                return false;
            }
            entriesLeft = count;
            nextEntryOffset = valueOffset;
            return true;
        }
        valueLength = count;
        return length - KvCodec.REPLY_HEADER_LENGTH == count;
    }

    /** Returns the buffer that contains keys and values. */
    public DirectBuffer buffer()
    {
        return buffer;
    }

    /** Returns how the command ended, which is a constant of {@link KvStatus}. */
    public int status()
    {
        return buffer.getByte(offset + KvCodec.REPLY_STATUS_OFFSET) & 0xFF;
    }

    /** Returns the operation of the command, {@link KvCodec#OP_GET} and so on. */
    public int op()
    {
        return buffer.getByte(offset + KvCodec.REPLY_OP_OFFSET) & 0xFF;
    }

    /** Whether the range of the scan has further entries. */
    public boolean isTruncated()
    {
        return 0 != (buffer.getByte(offset + KvCodec.REPLY_FLAGS_OFFSET) & KvCodec.SCAN_TRUNCATED);
    }

    /**
     * Returns the version of a scan's current entry, or {@link KvCodec#NO_VERSION} if there is none. {@link KvCodec}
     * describes the version in the replies to other operations.
     */
    public long version()
    {
        return version;
    }

    /** Whether the key of the current entry of a scan expires. */
    public boolean isExpiring()
    {
        return isExpiring;
    }

    /** The cluster time at which the current entry's key expires; 0 if it does not, or the scan has not asked. */
    long expiryNs()
    {
        final int at = valueOffset + valueLength;
        return at < nextEntryOffset ? buffer.getLong(at, LITTLE_ENDIAN) : 0;
    }

    /** Returns the offset of the current entry's key in {@link #buffer()}. */
    public int keyOffset()
    {
        return keyOffset;
    }

    /** Returns the length of the current entry's key in bytes; 0 in a reply without entries. */
    public int keyLength()
    {
        return keyLength;
    }

    /** Returns the offset of the value, or of the current entry's value, in {@link #buffer()}. */
    public int valueOffset()
    {
        return valueOffset;
    }

    /** Returns the length of the value, or of the current entry's value, in bytes; 0 if there is none. */
    public int valueLength()
    {
        return valueLength;
    }

    /**
     * Returns how many entries of a scan or a transaction {@link #nextEntry()} has not visited yet; 0 in other replies.
     */
    public int entriesLeft()
    {
        return entriesLeft;
    }

    /**
     * Moves to the next entry; the first call moves to the first entry. If there is no further entry, the decoder stays
     * on the last one, and this method returns false.
     */
    public boolean nextEntry()
    {
        if (0 == entriesLeft)
        {
            return false;
        }
        entriesLeft--;
        final int at = nextEntryOffset;
        keyLength = buffer.getShort(at + KvCodec.ENTRY_KEY_LENGTH_OFFSET, LITTLE_ENDIAN) & 0xFFFF;
        valueLength = buffer.getInt(at + KvCodec.ENTRY_VALUE_LENGTH_OFFSET, LITTLE_ENDIAN);
        version = buffer.getLong(at + KvCodec.ENTRY_VERSION_OFFSET, LITTLE_ENDIAN);
        isExpiring = 0 != (flagsAt(at) & KvReads.EXPIRES);
        keyOffset = at + KvCodec.ENTRY_HEADER_LENGTH;
        valueOffset = keyOffset + keyLength;
        nextEntryOffset = valueOffset + valueLength + expiryLengthAt(at);
        Invariant.check(nextEntryOffset <= limit, "an entry ends within its reply", nextEntryOffset, limit);
        return true;
    }

    private int flagsAt(final int entryOffset)
    {
        return buffer.getShort(entryOffset + KvCodec.ENTRY_FLAGS_OFFSET, LITTLE_ENDIAN);
    }

    private int expiryLengthAt(final int entryOffset)
    {
        return 0 != (flagsAt(entryOffset) & KvReads.HAS_EXPIRY) ? Long.BYTES : 0;
    }

    private boolean areEntriesWhole(final int count)
    {
        int at = valueOffset;
        for (int i = 0; i < count; i++)
        {
            if (limit - at < KvCodec.ENTRY_HEADER_LENGTH)
            {
                return false;
            }
            final int entryKeyLength = buffer.getShort(at + KvCodec.ENTRY_KEY_LENGTH_OFFSET, LITTLE_ENDIAN) & 0xFFFF;
            final int entryValueLength = buffer.getInt(at + KvCodec.ENTRY_VALUE_LENGTH_OFFSET, LITTLE_ENDIAN);
            final int otherLength = KvCodec.ENTRY_HEADER_LENGTH + entryKeyLength + expiryLengthAt(at);
            if (entryValueLength < 0 || entryValueLength > limit - at - otherLength)
            {
                return false;
            }
            at += otherLength + entryValueLength;
        }
        return count >= 0 && at == limit;
    }
}
