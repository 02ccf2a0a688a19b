package io.ukehi.kv;

import io.ukehi.internal.table.Arena;
import io.ukehi.internal.table.TreeRecord;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Carries out transactions: either all operations of a list or none. A first pass finds out whether the reply and the
 * store have room for them, and whether they leave held locks alone. It can do so because each key occurs once in a
 * list, so no operation depends on another. Owned by the duty-cycle thread; allocates nothing on the heap.
 */
final class KvTransactions
{
    private final KvStateMachine store;
    private final KvCommandDecoder command;
    private final KvTransactionDecoder transaction = new KvTransactionDecoder();

    KvTransactions(final KvStateMachine store, final KvCommandDecoder command)
    {
        this.store = store;
        this.command = command;
    }

    /** Answers a TXN, and carries out what belongs to its conditions. */
    void onTransaction(
        final CommandHeader header, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        final int status =
            transaction.wrap(buffer, offset, length, header.rulesVersion() >= KvStateMachine.NO_LOCK_RULES);
        if (KvStatus.OK != status)
        {
            store.answer(reply, status, KvCodec.NO_VERSION);
            return;
        }
        final int failed = firstFailed();
        final int count = 0 == failed ? transaction.operationCount : transaction.otherwiseCount;
        final long replyLength = replyLengthIfPossible(header, 0 == failed, count);
        if (replyLength < 0 || replyLength > KvCodec.MAX_REPLY_LENGTH)
        {
            store.answer(reply, replyLength < 0 ? (int)-replyLength : KvStatus.TOO_LARGE, KvCodec.NO_VERSION);
            return;
        }
        final MutableDirectBuffer to = reply.buffer((int)replyLength);
        KvCodec.putReplyHeader(to, 0 == failed ? KvStatus.OK : KvStatus.CAS_MISMATCH, KvCodec.OP_TXN, 0, count,
            0 == failed ? header.index() : failed);
        transaction.toOperations(0 == failed);
        int at = KvCodec.REPLY_HEADER_LENGTH;
        for (int i = 0; i < count; i++)
        {
            transaction.nextOperation();
            at += carryOut(header, to, at);
        }
        reply.length(at);
    }

    /** Makes the present condition or operation the command, so that the store can work with it. */
    private long locate()
    {
        command.keyOffset = transaction.keyOffset;
        command.keyLength = transaction.keyLength;
        command.valueOffset = transaction.valueOffset;
        command.valueLength = transaction.valueLength;
        return store.locate();
    }

    /** Number of the first condition that does not hold, from 1; 0 if all hold. */
    private int firstFailed()
    {
        transaction.toConditions();
        for (int i = 1; i <= transaction.conditionCount; i++)
        {
            transaction.nextCondition();
            if (!store.isExpected(locate(), transaction.kind, transaction.valueOffset, transaction.valueLength))
            {
                return i;
            }
        }
        return 0;
    }

    /** Length of the reply in bytes; or the negated status with which the store refuses the operations. */
    private long replyLengthIfPossible(final CommandHeader header, final boolean isHolding, final int count)
    {
        long length = KvCodec.REPLY_HEADER_LENGTH;
        long growth = 0;
        transaction.toOperations(isHolding);
        for (int i = 0; i < count; i++)
        {
            transaction.nextOperation();
            final long record = locate();
            length += KvCodec.ENTRY_HEADER_LENGTH + transaction.keyLength;
            if (KvCodec.OP_GET == transaction.kind)
            {
                length += Arena.NULL == record ? 0 : store.valueLength(record);
            }
            else if (store.isProtected(record, header))
            {
                return -KvStatus.HELD;
            }
            else
            {
                growth -= Arena.NULL == record ? 0 : store.usedBytesOf(record);
            }
            if (KvCodec.OP_PUT == transaction.kind)
            {
                growth += KvStateMachine.usedBytes(
                    transaction.keyLength, transaction.valueLength, transaction.ttlNs > 0);
            }
        }
        return store.hasRoomFor(growth) ? length : -KvStatus.FULL;
    }

    /** Carries out the present operation and writes its entry of the reply. Returns the entry's length. */
    private int carryOut(final CommandHeader header, final MutableDirectBuffer to, final int at)
    {
        final long record = locate();
        final int keyLength = transaction.keyLength;
        int valueLength = 0;
        long version = KvCodec.NO_VERSION;
        if (Arena.NULL != record)
        {
            final UnsafeBuffer chunk = store.arena().chunk(record);
            final int offset = Arena.offset(record);
            version = TreeRecord.version(chunk, offset);
            if (KvCodec.OP_GET == transaction.kind)
            {
                valueLength = TreeRecord.valueLength(chunk, offset);
                to.putBytes(at + KvCodec.ENTRY_HEADER_LENGTH + keyLength, chunk,
                    TreeRecord.valueOffset(chunk, offset), valueLength);
            }
        }
        if (KvCodec.OP_PUT == transaction.kind)
        {
            version = header.index();
            command.expiryNs = 0 == transaction.ttlNs ? 0 : header.clusterTimeNs() + transaction.ttlNs;
            store.replace(record, version, command.buffer, command.valueOffset, command.valueLength);
        }
        else if (KvCodec.OP_DELETE == transaction.kind && Arena.NULL != record)
        {
            store.remove(record);
        }
        to.putShort(at + KvCodec.ENTRY_KEY_LENGTH_OFFSET, (short)keyLength, LITTLE_ENDIAN);
        to.putShort(at + KvCodec.ENTRY_FLAGS_OFFSET, (short)0, LITTLE_ENDIAN);
        to.putInt(at + KvCodec.ENTRY_VALUE_LENGTH_OFFSET, valueLength, LITTLE_ENDIAN);
        to.putLong(at + KvCodec.ENTRY_VERSION_OFFSET, version, LITTLE_ENDIAN);
        to.putBytes(at + KvCodec.ENTRY_HEADER_LENGTH, command.buffer, transaction.keyOffset, keyLength);
        return KvCodec.ENTRY_HEADER_LENGTH + keyLength + valueLength;
    }
}
