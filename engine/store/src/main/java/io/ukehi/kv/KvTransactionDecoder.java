package io.ukehi.kv;

import io.ukehi.internal.table.TreeRecord;
import org.agrona.DirectBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Reads a TXN in place. {@link #wrap} checks all of its bytes, because they come from clients; the other methods visit
 * conditions and operations, one after the other. Owned by one thread; allocates nothing.
 * <pre>
 *  TXN        0    1    2            4            6           8
 *            +----+----+------------+------------+-----------+------------+------------+-----------+
 *            | op |res | conditions | operations | otherwise | conditions | operations | otherwise |
 *            | u8 | u8 |  number u16|  number u16| number u16|            |            |           |
 *            +----+----+------------+------------+-----------+------------+------------+-----------+
 *  condition  0    1    2           4                8
 *            +----+----+-----------+----------------+-------+------------+
 *            |exp |res | keyLength | expectedLength |  key  |  expected  |
 *            | u8 | u8 |    u16    |      i32       |       |            |
 *            +----+----+-----------+----------------+-------+------------+
 *            exp and expected: as in a CAS, or EXPECT_NO_LOCK (expectedLength 0)
 *  operation  0    1    2           4             8                 16
 *            +----+----+-----------+-------------+-----------------+-------+---------+
 *            | op |res | keyLength | valueLength | time to live ns |  key  |  value  |
 *            | u8 | u8 |    u16    |     i32     | i64, 0: none    |       |         |
 *            +----+----+-----------+-------------+-----------------+-------+---------+
 *            op: PUT, GET or DELETE; value and time to live: of a PUT
 * </pre>
 * In each of the two lists of operations, the keys are in ascending order. The reply has an entry for each operation
 * that was carried out, as the reply to a SCAN: for a GET with the value, and in each case with the key and a version,
 * which is that of a reply to the single command.
 */
final class KvTransactionDecoder
{
    static final int CONDITIONS_OFFSET = 2;
    static final int OPERATIONS_OFFSET = 4;
    static final int OTHERWISE_OFFSET = 6;
    static final int HEAD_LENGTH = 8;
    static final int CONDITION_HEAD_LENGTH = 8;
    static final int TTL_OFFSET = 8;
    static final int OPERATION_HEAD_LENGTH = 16;

    private DirectBuffer buffer;
    private int begin;
    private int operationsAt;
    private int otherwiseAt;
    private int end;
    private int at;
    private boolean isNoLockKnown;

    int conditionCount;
    int operationCount;
    int otherwiseCount;

    /** The kind of the current condition or operation. */
    int kind;
    int keyOffset;
    int keyLength;
    /** The expected value or version, or the new value. */
    int valueOffset;
    int valueLength;
    /** The time to live of a PUT; 0 if the key does not expire. */
    long ttlNs;

    /** Returns {@link KvStatus#OK}, {@link KvStatus#MALFORMED} or {@link KvStatus#TOO_LARGE}. */
    int wrap(final DirectBuffer command, final int offset, final int length, final boolean knowsNoLock)
    {
        isNoLockKnown = knowsNoLock;
        if (length < HEAD_LENGTH || 0 != command.getByte(offset + KvCodec.FLAGS_OFFSET))
        {
            return KvStatus.MALFORMED;
        }
        buffer = command;
        end = offset + length;
        conditionCount = command.getShort(offset + CONDITIONS_OFFSET, LITTLE_ENDIAN) & 0xFFFF;
        operationCount = command.getShort(offset + OPERATIONS_OFFSET, LITTLE_ENDIAN) & 0xFFFF;
        otherwiseCount = command.getShort(offset + OTHERWISE_OFFSET, LITTLE_ENDIAN) & 0xFFFF;
        if (Math.max(conditionCount, Math.max(operationCount, otherwiseCount)) > KvTransaction.MAX_COUNT)
        {
            return KvStatus.TOO_LARGE;
        }
        begin = offset + HEAD_LENGTH;
        at = begin;
        final int conditions = check(conditionCount, true);
        operationsAt = at;
        final int operations = KvStatus.OK == conditions ? check(operationCount, false) : conditions;
        otherwiseAt = at;
        final int otherwise = KvStatus.OK == operations ? check(otherwiseCount, false) : operations;
        return KvStatus.OK == otherwise && at != end ? KvStatus.MALFORMED : otherwise;
    }

    private int check(final int count, final boolean isConditions)
    {
        int lastOffset = 0;
        int lastLength = 0;
        for (int i = 0; i < count; i++)
        {
            final int headLength = isConditions ? CONDITION_HEAD_LENGTH : OPERATION_HEAD_LENGTH;
            if (end - at < headLength || 0 != buffer.getByte(at + KvCodec.FLAGS_OFFSET))
            {
                return KvStatus.MALFORMED;
            }
            read(isConditions);
            if (0 == keyLength || valueLength < 0 || (long)keyLength + valueLength > end - at - headLength ||
                !(isConditions ? isCondition() : isOperation()))
            {
                return KvStatus.MALFORMED;
            }
            if (KvCommandDecoder.isTooLarge(keyLength, valueLength))
            {
                return KvStatus.TOO_LARGE;
            }
            if (!isConditions && i > 0 &&
                TreeRecord.compare(buffer, lastOffset, lastLength, buffer, keyOffset, keyLength) >= 0)
            {
                return KvStatus.MALFORMED;
            }
            lastOffset = keyOffset;
            lastLength = keyLength;
            at = valueOffset + valueLength;
        }
        return KvStatus.OK;
    }

    private boolean isCondition()
    {
        return KvCommandDecoder.isExpectation(kind, valueLength) ||
            isNoLockKnown && KvCodec.EXPECT_NO_LOCK == kind && 0 == valueLength;
    }

    private void read(final boolean isCondition)
    {
        kind = buffer.getByte(at) & 0xFF;
        keyLength = buffer.getShort(at + KvCodec.KEY_LENGTH_OFFSET, LITTLE_ENDIAN) & 0xFFFF;
        valueLength = buffer.getInt(at + KvCodec.VALUE_LENGTH_OFFSET, LITTLE_ENDIAN);
        ttlNs = isCondition ? 0 : buffer.getLong(at + TTL_OFFSET, LITTLE_ENDIAN);
        keyOffset = at + (isCondition ? CONDITION_HEAD_LENGTH : OPERATION_HEAD_LENGTH);
        valueOffset = keyOffset + keyLength;
    }

    private boolean isOperation()
    {
        return switch (kind)
        {
            case KvCodec.OP_PUT -> ttlNs >= 0 && ttlNs <= KvTransaction.MAX_TTL_NS;
            case KvCodec.OP_GET, KvCodec.OP_DELETE -> 0 == valueLength && 0 == ttlNs;
            default -> false;
        };
    }

    /** Goes to the place before the first condition. */
    void toConditions()
    {
        at = begin;
    }

    /** Goes to the place before the first operation: of those for conditions that hold, or of the others. */
    void toOperations(final boolean isHolding)
    {
        at = isHolding ? operationsAt : otherwiseAt;
    }

    /** Reads the next condition. */
    void nextCondition()
    {
        read(true);
        at = valueOffset + valueLength;
    }

    /** Reads the next operation. */
    void nextOperation()
    {
        read(false);
        at = valueOffset + valueLength;
    }
}
