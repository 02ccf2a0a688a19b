package io.ukehi.kv;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import org.agrona.DirectBuffer;

/**
 * Reads a command of the key-value store in place; {@link KvCodec} describes the bytes. Commands come from clients, so
 * {@link #wrap} checks every length before it is used. Its result depends on the bytes alone, so it is the same on all
 * replicas. Owned by one thread; allocates nothing.
 */
final class KvCommandDecoder
{
    DirectBuffer buffer;
    /** The operation in the command, known or not; 0 if the command is too short. */
    int op;
    private int flags;
    /** The key; of a SCAN, the bound {@code from}. */
    int keyOffset;
    int keyLength;
    /** PUT and CAS: the new value. */
    int valueOffset;
    int valueLength;
    /** CAS: the kind of expectation, and the expected value or version. */
    int expectation;
    int expectedOffset;
    int expectedLength;
    /** SCAN: its limits, the bound {@code to} and the prefix. */
    int limit;
    int byteLimit;
    int toOffset;
    int toLength;
    int prefixOffset;
    int prefixLength;
    /** ACQUIRE and RENEW: 1 to {@link KvCodec#MAX_LEASE_NS}. */
    long leaseNs;
    /** Cluster time at which the value expires that the command sets; 0 if it does not. The store sets it. */
    long expiryNs;

    /**
     * Reads and checks a command.
     *
     * @return {@link KvStatus#OK}, {@link KvStatus#MALFORMED}, or {@link KvStatus#TOO_LARGE} for a complete command
     *         with a key or value that is too long. Unless it is OK, only {@link #op} may be read.
     */
    int wrap(final DirectBuffer commandBuffer, final int offset, final int length)
    {
        buffer = commandBuffer;
        op = 0;
        expiryNs = 0;
        if (length < KvCodec.KEY_OFFSET)
        {
            return KvStatus.MALFORMED;
        }
        op = commandBuffer.getByte(offset + KvCodec.OP_OFFSET) & 0xFF;
        flags = commandBuffer.getByte(offset + KvCodec.FLAGS_OFFSET) & 0xFF;
        keyLength = commandBuffer.getShort(offset + KvCodec.KEY_LENGTH_OFFSET, LITTLE_ENDIAN) & 0xFFFF;
        return switch (op)
        {
            case KvCodec.OP_PUT -> wrapPut(offset, length);
            case KvCodec.OP_GET, KvCodec.OP_DELETE -> wrapKeyCommand(offset, length, KvCodec.KEY_OFFSET);
            // In a command it is refused, in the same way as by members that do not know it.
            case KvCodec.OP_EXPIRY ->
                KvStatus.OK == wrapKeyCommand(offset, length, KvCodec.KEY_OFFSET) ? KvStatus.OK : KvStatus.MALFORMED;
            case KvCodec.OP_CAS -> wrapCas(offset, length);
            case KvCodec.OP_SCAN -> wrapScan(offset, length);
            case KvCodec.OP_ACQUIRE -> wrapKeyCommand(offset, length, KvCodec.ACQUIRE_KEY_OFFSET);
            case KvCodec.OP_RENEW -> wrapKeyCommand(offset, length, KvCodec.RENEW_KEY_OFFSET);
            case KvCodec.OP_RELEASE -> wrapKeyCommand(offset, length, KvCodec.RELEASE_KEY_OFFSET);
            // KvTransactionDecoder reads it.
            case KvCodec.OP_TXN ->
            {
                keyLength = 0;
                keyOffset = offset;
                yield KvStatus.OK;
            }
            case KvCodec.OP_DIGEST, KvCodec.OP_WATCH ->
                KvCodec.digestLength() == length && 0 == flags && 0 == keyLength ? KvStatus.OK : KvStatus.MALFORMED;
            default -> KvStatus.MALFORMED;
        };
    }

    /** Whether a state machine version takes this as a command. It may be called for any result of {@link #wrap}. */
    boolean isKnownIn(final int rulesVersion)
    {
        return switch (op)
        {
            case KvCodec.OP_TXN -> rulesVersion >= KvStateMachine.WATCH_RULES;
            case KvCodec.OP_ACQUIRE, KvCodec.OP_RENEW, KvCodec.OP_DELETE ->
                0 == flags || rulesVersion >= KvStateMachine.WHOLE_LEASE_RULES;
            case KvCodec.OP_SCAN -> !isExpiryWanted();
            default -> true;
        };
    }

    /** DELETE: whether it is meant for a lock. */
    boolean isBreakingLock()
    {
        return KvCodec.BREAK_LOCK == flags;
    }

    /** SCAN: whether its entries tell when their keys expire. */
    boolean isExpiryWanted()
    {
        return 0 != (flags & KvCodec.SCAN_WITH_EXPIRY);
    }

    /** SCAN: whether it begins after the key {@code from}. */
    boolean isAfterFrom()
    {
        return 0 != (flags & KvCodec.SCAN_AFTER_FROM);
    }

    /** RENEW and RELEASE: the token under which the lock was acquired. */
    long token()
    {
        return buffer.getLong(keyOffset - Long.BYTES, LITTLE_ENDIAN);
    }

    private int wrapPut(final int offset, final int length)
    {
        if (length < KvCodec.PUT_KEY_OFFSET || 0 != flags || 0 == keyLength)
        {
            return KvStatus.MALFORMED;
        }
        valueLength = buffer.getInt(offset + KvCodec.VALUE_LENGTH_OFFSET, LITTLE_ENDIAN);
        if (valueLength < 0 || (long)KvCodec.PUT_KEY_OFFSET + keyLength + valueLength != length)
        {
            return KvStatus.MALFORMED;
        }
        keyOffset = offset + KvCodec.PUT_KEY_OFFSET;
        valueOffset = keyOffset + keyLength;
        return isTooLarge(keyLength, valueLength) ? KvStatus.TOO_LARGE : KvStatus.OK;
    }

    private int wrapKeyCommand(final int offset, final int length, final int keyAt)
    {
        final boolean hasLease = KvCodec.OP_ACQUIRE == op || KvCodec.OP_RENEW == op;
        final int maxFlags = hasLease ? KvCodec.WHOLE_LEASE : KvCodec.OP_DELETE == op ? KvCodec.BREAK_LOCK : 0;
        if (length < keyAt || flags > maxFlags || 0 == keyLength || keyAt + keyLength != length)
        {
            return KvStatus.MALFORMED;
        }
        keyOffset = offset + keyAt;
        if (hasLease)
        {
            leaseNs = buffer.getLong(offset + KvCodec.LEASE_OFFSET, LITTLE_ENDIAN);
            if (leaseNs < 1 || leaseNs > KvCodec.MAX_LEASE_NS)
            {
                return KvStatus.MALFORMED;
            }
        }
        return isTooLarge(keyLength, 0) ? KvStatus.TOO_LARGE : KvStatus.OK;
    }

    private int wrapCas(final int offset, final int length)
    {
        if (length < KvCodec.CAS_KEY_OFFSET || 0 == keyLength)
        {
            return KvStatus.MALFORMED;
        }
        valueLength = buffer.getInt(offset + KvCodec.VALUE_LENGTH_OFFSET, LITTLE_ENDIAN);
        expectedLength = buffer.getInt(offset + KvCodec.CAS_EXPECTED_LENGTH_OFFSET, LITTLE_ENDIAN);
        if (valueLength < 0 || expectedLength < 0 || !isExpectation(flags, expectedLength) ||
            (long)KvCodec.CAS_KEY_OFFSET + keyLength + expectedLength + valueLength != length)
        {
            return KvStatus.MALFORMED;
        }
        keyOffset = offset + KvCodec.CAS_KEY_OFFSET;
        expectation = flags;
        expectedOffset = keyOffset + keyLength;
        valueOffset = expectedOffset + expectedLength;
        return isTooLarge(keyLength, Math.max(valueLength, expectedLength)) ? KvStatus.TOO_LARGE : KvStatus.OK;
    }

    private int wrapScan(final int offset, final int length)
    {
        if (length < KvCodec.SCAN_FROM_OFFSET || 0 != (flags & ~(KvCodec.SCAN_AFTER_FROM | KvCodec.SCAN_WITH_EXPIRY)))
        {
            return KvStatus.MALFORMED;
        }
        limit = buffer.getInt(offset + KvCodec.SCAN_LIMIT_OFFSET, LITTLE_ENDIAN);
        byteLimit = buffer.getInt(offset + KvCodec.SCAN_BYTE_LIMIT_OFFSET, LITTLE_ENDIAN);
        toLength = buffer.getShort(offset + KvCodec.SCAN_TO_LENGTH_OFFSET, LITTLE_ENDIAN) & 0xFFFF;
        prefixLength = buffer.getShort(offset + KvCodec.SCAN_PREFIX_LENGTH_OFFSET, LITTLE_ENDIAN) & 0xFFFF;
        if (limit < 1 || byteLimit < 1 || KvCodec.scanLength(keyLength, toLength, prefixLength) != length)
        {
            return KvStatus.MALFORMED;
        }
        keyOffset = offset + KvCodec.SCAN_FROM_OFFSET;
        toOffset = keyOffset + keyLength;
        prefixOffset = toOffset + toLength;
        return isTooLarge(Math.max(keyLength, Math.max(toLength, prefixLength)), 0) ?
            KvStatus.TOO_LARGE : KvStatus.OK;
    }

    /** Whether a CAS or a condition names a known kind of expectation, and the expected bytes have its length. */
    static boolean isExpectation(final int kind, final int expectedLength)
    {
        return switch (kind)
        {
            case KvCodec.EXPECT_ABSENT -> 0 == expectedLength;
            case KvCodec.EXPECT_VALUE -> true;
            case KvCodec.EXPECT_VERSION -> Long.BYTES == expectedLength;
            default -> false;
        };
    }

    static boolean isTooLarge(final int keyLength, final int valueLength)
    {
        return keyLength > KvCodec.MAX_KEY_LENGTH || valueLength > KvCodec.MAX_VALUE_LENGTH;
    }
}
