package io.ukehi.kv;

import io.ukehi.internal.table.Arena;
import io.ukehi.internal.table.Tree;
import io.ukehi.internal.table.TreeRecord;
import io.ukehi.statemachine.Reply;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/** Answers GET, SCAN and EXPIRY. Owned by the duty-cycle thread. */
final class KvReads
{
    /** Flag of an entry: the key expires. */
    static final int EXPIRES = 1;
    /** Flag of an entry: the time at which the key expires follows the value. */
    static final int HAS_EXPIRY = 2;

    private final KvStateMachine store;
    private final Arena arena;
    private final Tree tree;
    private final KvCommandDecoder command;

    KvReads(final KvStateMachine store, final KvCommandDecoder command)
    {
        this.store = store;
        this.arena = store.arena();
        this.tree = store.tree();
        this.command = command;
    }

    void onGet(final Reply reply)
    {
        final long record = store.locate();
        if (Arena.NULL == record)
        {
            store.answer(reply, KvStatus.NOT_FOUND, KvCodec.NO_VERSION);
        }
        else
        {
            answerWithValue(reply, KvStatus.OK, record);
        }
    }

    void answerWithValue(final Reply reply, final int status, final long record)
    {
        final UnsafeBuffer chunk = arena.chunk(record);
        final int offset = Arena.offset(record);
        final int valueLength = TreeRecord.valueLength(chunk, offset);
        final int length = KvCodec.REPLY_HEADER_LENGTH + valueLength;
        final MutableDirectBuffer buffer = reply.buffer(length);
        KvCodec.putReplyHeader(
            buffer, status, command.op, 0, valueLength, TreeRecord.version(chunk, offset));
        buffer.putBytes(
            KvCodec.REPLY_HEADER_LENGTH, chunk, TreeRecord.valueOffset(chunk, offset), valueLength);
        reply.length(length);
    }

    void onExpiry(final Reply reply)
    {
        final long record = store.locate();
        if (Arena.NULL == record)
        {
            store.answer(reply, KvStatus.NOT_FOUND, KvCodec.NO_VERSION);
            return;
        }
        final UnsafeBuffer chunk = arena.chunk(record);
        final int offset = Arena.offset(record);
        store.answer(reply, KvStatus.OK, TreeRecord.version(chunk, offset), TreeRecord.expiryNs(chunk, offset));
    }

    /** Answers a SCAN with the entries of its range, up to its limits. */
    void onScan(final long index, final Reply reply)
    {
        long record = skipExpired(seek());
        int room = Math.min(command.byteLimit, KvCodec.MAX_REPLY_LENGTH - KvCodec.REPLY_HEADER_LENGTH);
        if (Arena.NULL != record)
        {
            // The first entry always has room. Otherwise a scan could not get past a long value.
            room = Math.max(room, entryLength(record));
        }
        final MutableDirectBuffer buffer = reply.buffer(KvCodec.REPLY_HEADER_LENGTH + room);
        final int limit = KvCodec.REPLY_HEADER_LENGTH + room;
        int at = KvCodec.REPLY_HEADER_LENGTH;
        int count = 0;
        int flags = 0;
        while (Arena.NULL != record && isInRange(record))
        {
            final int entryLength = entryLength(record);
            if (count == command.limit || entryLength > limit - at)
            {
                flags = KvCodec.SCAN_TRUNCATED;
                break;
            }
            putEntry(buffer, at, record);
            at += entryLength;
            count++;
            record = skipExpired(tree.seekNext());
        }
        KvCodec.putReplyHeader(buffer, KvStatus.OK, KvCodec.OP_SCAN, flags, count, index);
        reply.length(at);
    }

    private long skipExpired(final long first)
    {
        long record = first;
        while (store.isExpired(record) && isInRange(record))
        {
            record = tree.seekNext();
        }
        return record;
    }

    /** The scan begins at the higher one of the key {@code from} and the prefix. */
    private long seek()
    {
        final DirectBuffer buffer = command.buffer;
        final boolean isPrefixHigher = TreeRecord.compare(
            buffer, command.prefixOffset, command.prefixLength,
            buffer, command.keyOffset, command.keyLength) > 0;
        return isPrefixHigher ?
            tree.seek(buffer, command.prefixOffset, command.prefixLength, false) :
            tree.seek(buffer, command.keyOffset, command.keyLength, command.isAfterFrom());
    }

    private boolean isInRange(final long record)
    {
        final DirectBuffer buffer = command.buffer;
        final UnsafeBuffer chunk = arena.chunk(record);
        final int offset = Arena.offset(record);
        final int keyOffset = offset + TreeRecord.KEY_OFFSET;
        final int keyLength = TreeRecord.keyLength(chunk, offset);
        final int prefixLength = command.prefixLength;
        final boolean isBelowTo = 0 == command.toLength || TreeRecord.compare(
            chunk, keyOffset, keyLength, buffer, command.toOffset, command.toLength) < 0;
        return isBelowTo && keyLength >= prefixLength && 0 == TreeRecord.compare(
            chunk, keyOffset, prefixLength, buffer, command.prefixOffset, prefixLength);
    }

    private int entryLength(final long record)
    {
        final UnsafeBuffer chunk = arena.chunk(record);
        final int offset = Arena.offset(record);
        return KvCodec.ENTRY_HEADER_LENGTH + TreeRecord.keyLength(chunk, offset) +
            TreeRecord.valueLength(chunk, offset) + (hasExpiry(chunk, offset) ? Long.BYTES : 0);
    }

    private boolean hasExpiry(final UnsafeBuffer chunk, final int offset)
    {
        return command.isExpiryWanted() && TreeRecord.isExpiring(chunk, offset);
    }

    private void putEntry(final MutableDirectBuffer buffer, final int at, final long record)
    {
        final UnsafeBuffer chunk = arena.chunk(record);
        final int offset = Arena.offset(record);
        final int keyLength = TreeRecord.keyLength(chunk, offset);
        final int valueLength = TreeRecord.valueLength(chunk, offset);
        buffer.putShort(at + KvCodec.ENTRY_KEY_LENGTH_OFFSET, (short)keyLength, LITTLE_ENDIAN);
        int flags = TreeRecord.isExpiring(chunk, offset) ? EXPIRES : 0;
        if (hasExpiry(chunk, offset))
        {
            flags |= HAS_EXPIRY;
            buffer.putLong(at + KvCodec.ENTRY_HEADER_LENGTH + keyLength + valueLength,
                TreeRecord.expiryNs(chunk, offset), LITTLE_ENDIAN);
        }
        buffer.putShort(at + KvCodec.ENTRY_FLAGS_OFFSET, (short)flags, LITTLE_ENDIAN);
        buffer.putInt(at + KvCodec.ENTRY_VALUE_LENGTH_OFFSET, valueLength, LITTLE_ENDIAN);
        buffer.putLong(at + KvCodec.ENTRY_VERSION_OFFSET, TreeRecord.version(chunk, offset), LITTLE_ENDIAN);
        buffer.putBytes(
            at + KvCodec.ENTRY_HEADER_LENGTH, chunk, offset + TreeRecord.KEY_OFFSET, keyLength + valueLength);
    }
}
