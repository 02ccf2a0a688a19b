package io.ukehi.kv;

import io.ukehi.internal.protocol.CommandLength;
import io.ukehi.internal.table.TreeRecord;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Writes the commands of the key-value store, and describes the bytes of commands and replies. {@link KvCommandDecoder}
 * and {@link KvReplyDecoder} read them.
 * <p>
 * Everything is little-endian, without padding. Lengths are in bytes; "res" is reserved and must be 0. A command must
 * be exactly as long as its lengths say.
 * <pre>
 *  PUT       0    1    2           4                8
 *           +----+----+-----------+----------------+-------+---------+
 *           | op |res | keyLength |  valueLength   |  key  |  value  |
 *           | u8 | u8 |    u16    |      i32       |       |         |
 *           +----+----+-----------+----------------+-------+---------+
 *  GET,      0    1    2           4
 *  DELETE,  +----+----+-----------+-------+
 *  EXPIRY   | op |res | keyLength |  key  |
 *           +----+----+-----------+-------+
 *           res of a DELETE: 1 to break a lock, and to remove no other value
 *  CAS       0    1    2           4                8                12
 *           +----+----+-----------+----------------+----------------+-------+------------+---------+
 *           | op |exp | keyLength |  valueLength   | expectedLength |  key  |  expected  |  value  |
 *           | u8 | u8 |    u16    |      i32       |      i32       |       |            |         |
 *           +----+----+-----------+----------------+----------------+-------+------------+---------+
 *           exp: EXPECT_ABSENT (expectedLength 0), EXPECT_VALUE (the value's bytes), EXPECT_VERSION (8, an i64)
 *  SCAN      0    1    2            4       8           12         14             16
 *           +----+----+------------+-------+-----------+----------+--------------+--------+------+----------+
 *           | op |flag| fromLength | limit | byteLimit | toLength | prefixLength |  from  |  to  |  prefix  |
 *           | u8 | u8 |    u16     |  i32  |    i32    |   u16    |     u16      |        |      |          |
 *           +----+----+------------+-------+-----------+----------+--------------+--------+------+----------+
 *           flag: SCAN_AFTER_FROM; only in a query, 2 asks when the keys expire
 *  ACQUIRE   0    1    2           4          12
 *           +----+----+-----------+----------+-------+
 *           | op |flag| keyLength | lease ns |  key  |
 *           | u8 | u8 |    u16    |   i64    |       |
 *           +----+----+-----------+----------+-------+
 *  RENEW     0    1    2           4          12       20
 *           +----+----+-----------+----------+--------+-------+
 *           | op |flag| keyLength | lease ns | token  |  key  |
 *           | u8 | u8 |    u16    |   i64    |  u64   |       |
 *           +----+----+-----------+----------+--------+-------+
 *           flag of both: 1 if a store whose locks still end with their sessions must answer MALFORMED
 *  RELEASE   0    1    2           4        12
 *           +----+----+-----------+--------+-------+
 *           | op |res | keyLength | token  |  key  |
 *           | u8 | u8 |    u16    |  u64   |       |
 *           +----+----+-----------+--------+-------+
 *  DIGEST and WATCH are op and three times res.
 *  every     0        1    2       3    4                8              16
 *  reply    +--------+----+-------+----+----------------+--------------+------------------+
 *           | status | op | flags |res | valueLength or |   version    | value or entries |
 *           |   u8   | u8 |   u8  | u8 | entryCount i32 |     i64      |                  |
 *           +--------+----+-------+----+----------------+--------------+------------------+
 *           flags: SCAN_TRUNCATED
 *  entry     0            2      4                8             16
 *  of a     +------------+------+----------------+-------------+-------+---------+
 *  scan     | keyLength  | flag |  valueLength   |   version   |  key  |  value  |
 *           |    u16     | u16  |      i32       |     i64     |       |         |
 *           +------------+------+----------------+-------------+-------+---------+
 *           flag: 1 if the key expires, and 3 if the cluster time of that (i64) also follows the value
 * </pre>
 * In the reply to a successful ACQUIRE or RENEW, and to an ACQUIRE of a lock that is HELD, the version is the holder's
 * fencing token, and the value is the cluster time at which the lease ends (i64, nanoseconds since the epoch). In the
 * reply to a RELEASE the version is the token. A lock is a value under its key, with the layout of {@link KvLocks}. GET
 * and SCAN return it. While it is held, a PUT, DELETE, CAS or TXN that would change it is answered with HELD.
 * <p>
 * A <b>TXN</b> has several keys: see {@link KvTransaction}. EXPIRY is a query only. Its reply has the version of the
 * value, and its value is the cluster time at which the key expires (i64, 0: never).
 * <p>
 * The <b>version</b> of a value is the log index of the command that wrote it, so no other value of its key has it. The
 * version in a reply depends on the command. For GET, and for a CAS that found another value, it is the version of the
 * value in the reply, 0 if there is none. For PUT, and for a CAS that succeeded, it is the new version, and for DELETE
 * that of the removed value. For SCAN it is the log index of the scan, or in a query that of the last applied entry.
 * For DIGEST it is the digest of the whole store.
 * <p>
 * A <b>scan</b> visits keys in unsigned byte order, from {@code from}, inclusive, to {@code to}, exclusive, and only
 * those that begin with {@code prefix}. An empty bound is no bound. The scan ends early (SCAN_TRUNCATED) after {@code
 * limit} entries or {@code byteLimit} bytes of entries, but never before the first entry. To continue, repeat it from
 * the last received key with SCAN_AFTER_FROM.
 * <p>
 * All methods are pure functions of their arguments, allocate nothing and may be called by any thread.
 */
public final class KvCodec
{
    public static final int OP_PUT = 1;
    public static final int OP_GET = 2;
    public static final int OP_DELETE = 3;
    public static final int OP_CAS = 4;
    public static final int OP_SCAN = 5;
    public static final int OP_ACQUIRE = 6;
    public static final int OP_RENEW = 7;
    public static final int OP_RELEASE = 8;
    public static final int OP_DIGEST = 9;
    public static final int OP_WATCH = 10;
    public static final int OP_TXN = 11;
    public static final int OP_EXPIRY = 12;

    /** Longest lease of a lock, a day, in nanoseconds. */
    public static final long MAX_LEASE_NS = 24 * 60 * 60 * 1_000_000_000L;

    /** CAS: there must be no value. */
    public static final int EXPECT_ABSENT = 0;

    /** CAS: the value must be equal to the bytes given. */
    public static final int EXPECT_VALUE = 1;

    /** CAS: the value must have the version given. */
    public static final int EXPECT_VERSION = 2;

    /** Only in a transaction: there must be no lock, but there may be another value. */
    public static final int EXPECT_NO_LOCK = 3;

    /** Command flag: the scan begins after the key {@code from}. */
    public static final int SCAN_AFTER_FROM = 1;

    /** Reply flag: the range of the scan has further entries. */
    public static final int SCAN_TRUNCATED = 1;

    /** No value has this version: log indexes begin at 1. */
    public static final long NO_VERSION = 0;

    /** Maximum length of a key in bytes. A key has at least one byte. */
    public static final int MAX_KEY_LENGTH = TreeRecord.MAX_KEY_LENGTH;

    /** Longest command and longest reply in bytes: 1 MiB less room for headers. */
    public static final int MAX_COMMAND_LENGTH = CommandLength.DEFAULT;

    /** As {@link #MAX_COMMAND_LENGTH}: a node that serves the store needs replies of this length. */
    public static final int MAX_REPLY_LENGTH = MAX_COMMAND_LENGTH;

    /**
     * Longest value in bytes. Together with the longest key, such a value fits into a command and into the reply to a
     * scan. A CAS with two such values does not fit, but one that expects a version does.
     */
    public static final int MAX_VALUE_LENGTH = 1024 * 1024 - 8 * 1024;

    /** Flag of a SCAN that is a query: the entries of keys that expire end with that time. */
    static final int SCAN_WITH_EXPIRY = 2;
    /** Flag of an ACQUIRE or a RENEW: a state machine version that may cut the lease short refuses the command. */
    static final int WHOLE_LEASE = 1;
    /** Flag of a DELETE: it removes a lock, even a held one, and no other value. */
    static final int BREAK_LOCK = 1;

    static final int OP_OFFSET = 0;
    static final int FLAGS_OFFSET = 1;
    static final int KEY_LENGTH_OFFSET = 2;
    static final int VALUE_LENGTH_OFFSET = 4;
    static final int KEY_OFFSET = 4;
    static final int PUT_KEY_OFFSET = 8;
    static final int CAS_EXPECTED_LENGTH_OFFSET = 8;
    static final int CAS_KEY_OFFSET = 12;
    static final int SCAN_LIMIT_OFFSET = 4;
    static final int SCAN_BYTE_LIMIT_OFFSET = 8;
    static final int SCAN_TO_LENGTH_OFFSET = 12;
    static final int SCAN_PREFIX_LENGTH_OFFSET = 14;
    static final int SCAN_FROM_OFFSET = 16;

    static final int LEASE_OFFSET = 4;
    static final int ACQUIRE_KEY_OFFSET = 12;
    static final int RENEW_TOKEN_OFFSET = 12;
    static final int RENEW_KEY_OFFSET = 20;
    static final int RELEASE_TOKEN_OFFSET = 4;
    static final int RELEASE_KEY_OFFSET = 12;

    static final int REPLY_STATUS_OFFSET = 0;
    static final int REPLY_OP_OFFSET = 1;
    static final int REPLY_FLAGS_OFFSET = 2;
    static final int REPLY_RESERVED_OFFSET = 3;
    static final int REPLY_COUNT_OFFSET = 4;
    static final int REPLY_VERSION_OFFSET = 8;

    /** Length of a reply without a value or entries; those begin here. */
    public static final int REPLY_HEADER_LENGTH = 16;

    static final int LOCK_REPLY_LENGTH = REPLY_HEADER_LENGTH + Long.BYTES;

    static final int ENTRY_KEY_LENGTH_OFFSET = 0;
    static final int ENTRY_FLAGS_OFFSET = 2;
    static final int ENTRY_VALUE_LENGTH_OFFSET = 4;
    static final int ENTRY_VERSION_OFFSET = 8;

    /** Length of an entry of a scan without its key and value. */
    public static final int ENTRY_HEADER_LENGTH = 16;

    private KvCodec()
    {
    }

    /** Returns the length of a DIGEST in bytes. */
    public static int digestLength()
    {
        return KEY_OFFSET;
    }

    /** Writes a DIGEST; returns its length. */
    public static int encodeDigest(final MutableDirectBuffer buffer, final int offset)
    {
        putHead(buffer, offset, OP_DIGEST, 0, 0);
        return KEY_OFFSET;
    }

    /** Writes a WATCH, which makes the store publish its changes from then on. Returns the command's length. */
    public static int encodeWatch(final MutableDirectBuffer buffer, final int offset)
    {
        putHead(buffer, offset, OP_WATCH, 0, 0);
        return KEY_OFFSET;
    }

    /** Returns the length of a PUT in bytes. */
    public static int putLength(final int keyLength, final int valueLength)
    {
        return PUT_KEY_OFFSET + keyLength + valueLength;
    }

    /** Returns the length of a GET or a DELETE in bytes. */
    public static int keyCommandLength(final int keyLength)
    {
        return KEY_OFFSET + keyLength;
    }

    /** Returns the length of a CAS in bytes. {@code expectedLength} is 8 for a version and 0 for no value. */
    public static int casLength(final int keyLength, final int expectedLength, final int valueLength)
    {
        return CAS_KEY_OFFSET + keyLength + expectedLength + valueLength;
    }

    /** Returns the length in bytes of a SCAN with these bounds. */
    public static int scanLength(final int fromLength, final int toLength, final int prefixLength)
    {
        return SCAN_FROM_OFFSET + fromLength + toLength + prefixLength;
    }

    /**
     * Writes a PUT: sets the value of a key.
     *
     * @param buffer      the buffer to write to.
     * @param offset      the offset of the command in that buffer.
     * @param key         holds the key.
     * @param keyOffset   the offset of the key.
     * @param keyLength   the length of the key, 1 to {@link #MAX_KEY_LENGTH}.
     * @param value       holds the value.
     * @param valueOffset the offset of the value.
     * @param valueLength the length of the value, 0 to {@link #MAX_VALUE_LENGTH}.
     * @return length of the command in bytes.
     * @throws IllegalArgumentException if a length is out of range.
     */
    public static int encodePut(
        final MutableDirectBuffer buffer, final int offset,
        final DirectBuffer key, final int keyOffset, final int keyLength,
        final DirectBuffer value, final int valueOffset, final int valueLength)
    {
        checkKey(keyLength);
        checkValue(valueLength);
        putHead(buffer, offset, OP_PUT, 0, keyLength);
        buffer.putInt(offset + VALUE_LENGTH_OFFSET, valueLength, LITTLE_ENDIAN);
        buffer.putBytes(offset + PUT_KEY_OFFSET, key, keyOffset, keyLength);
        buffer.putBytes(offset + PUT_KEY_OFFSET + keyLength, value, valueOffset, valueLength);
        return putLength(keyLength, valueLength);
    }

    /** Writes a GET: asks for the value of a key. Arguments, result and exceptions are as in {@link #encodePut}. */
    public static int encodeGet(
        final MutableDirectBuffer buffer, final int offset,
        final DirectBuffer key, final int keyOffset, final int keyLength)
    {
        return encodeKeyCommand(buffer, offset, OP_GET, key, keyOffset, keyLength);
    }

    /** Writes a DELETE: removes a key and its value. Arguments, result and exceptions are as in {@link #encodePut}. */
    public static int encodeDelete(
        final MutableDirectBuffer buffer, final int offset,
        final DirectBuffer key, final int keyOffset, final int keyLength)
    {
        return encodeKeyCommand(buffer, offset, OP_DELETE, key, keyOffset, keyLength);
    }

    /**
     * Writes a CAS that sets the value of a key if there is none. Arguments, result and exceptions are as in
     * {@link #encodePut}.
     */
    public static int encodeCasAbsent(
        final MutableDirectBuffer buffer, final int offset,
        final DirectBuffer key, final int keyOffset, final int keyLength,
        final DirectBuffer value, final int valueOffset, final int valueLength)
    {
        return putCas(buffer, offset, EXPECT_ABSENT, key, keyOffset, keyLength, 0, value, valueOffset, valueLength);
    }

    /**
     * Writes a CAS that sets the value of a key if the present one is equal to the expected one, which has
     * {@code expectedLength} bytes, 0 to {@link #MAX_VALUE_LENGTH}. The whole command must be within
     * {@link #MAX_COMMAND_LENGTH}. The other arguments, the result and the exceptions are as in {@link #encodePut}.
     */
    public static int encodeCas(
        final MutableDirectBuffer buffer, final int offset,
        final DirectBuffer key, final int keyOffset, final int keyLength,
        final DirectBuffer expected, final int expectedOffset, final int expectedLength,
        final DirectBuffer value, final int valueOffset, final int valueLength)
    {
        final int length = putCas(
            buffer, offset, EXPECT_VALUE, key, keyOffset, keyLength, expectedLength, value, valueOffset, valueLength);
        buffer.putBytes(offset + CAS_KEY_OFFSET + keyLength, expected, expectedOffset, expectedLength);
        return length;
    }

    /**
     * Writes a CAS that sets the value of a key if the present one has the given version, which comes from an earlier
     * reply. The other arguments, the result and the exceptions are as in {@link #encodePut}.
     */
    public static int encodeCasVersion(
        final MutableDirectBuffer buffer, final int offset,
        final DirectBuffer key, final int keyOffset, final int keyLength,
        final long expectedVersion,
        final DirectBuffer value, final int valueOffset, final int valueLength)
    {
        final int length = putCas(
            buffer, offset, EXPECT_VERSION, key, keyOffset, keyLength, Long.BYTES, value, valueOffset, valueLength);
        buffer.putLong(offset + CAS_KEY_OFFSET + keyLength, expectedVersion, LITTLE_ENDIAN);
        return length;
    }

    /**
     * Writes a SCAN. Each bound is 0 (none) to {@link #MAX_KEY_LENGTH} bytes long.
     *
     * @param buffer       the buffer to write to.
     * @param offset       the offset of the command in that buffer.
     * @param flags        0 or {@link #SCAN_AFTER_FROM}.
     * @param limit        the maximum number of entries, 1 or more.
     * @param byteLimit    the maximum length of all entries in bytes, 1 or more. The maximum length of a reply limits
     *                     them in any case.
     * @param from         holds the first key wanted.
     * @param fromOffset   the offset of the first key.
     * @param fromLength   the length of the first key.
     * @param to           holds the first key after the range.
     * @param toOffset     the offset of that key.
     * @param toLength     the length of that key.
     * @param prefix       holds the bytes with which every key begins.
     * @param prefixOffset the offset of the prefix.
     * @param prefixLength the length of the prefix.
     * @return length of the command in bytes.
     * @throws IllegalArgumentException if a length or a limit is out of range.
     */
    public static int encodeScan(
        final MutableDirectBuffer buffer, final int offset, final int flags, final int limit, final int byteLimit,
        final DirectBuffer from, final int fromOffset, final int fromLength,
        final DirectBuffer to, final int toOffset, final int toLength,
        final DirectBuffer prefix, final int prefixOffset, final int prefixLength)
    {
        checkBound(fromLength);
        checkBound(toLength);
        checkBound(prefixLength);
        if (limit < 1 || byteLimit < 1 || 0 != (flags & ~SCAN_AFTER_FROM))
        {
            throw new IllegalArgumentException(
                "limits must be 1 or more, and flags 0 or 1: " + limit + ", " + byteLimit + ", " + flags);
        }
        putHead(buffer, offset, OP_SCAN, flags, fromLength);
        buffer.putInt(offset + SCAN_LIMIT_OFFSET, limit, LITTLE_ENDIAN);
        buffer.putInt(offset + SCAN_BYTE_LIMIT_OFFSET, byteLimit, LITTLE_ENDIAN);
        buffer.putShort(offset + SCAN_TO_LENGTH_OFFSET, (short)toLength, LITTLE_ENDIAN);
        buffer.putShort(offset + SCAN_PREFIX_LENGTH_OFFSET, (short)prefixLength, LITTLE_ENDIAN);
        final int fromAt = offset + SCAN_FROM_OFFSET;
        buffer.putBytes(fromAt, from, fromOffset, fromLength);
        buffer.putBytes(fromAt + fromLength, to, toOffset, toLength);
        buffer.putBytes(fromAt + fromLength + toLength, prefix, prefixOffset, prefixLength);
        return scanLength(fromLength, toLength, prefixLength);
    }

    /**
     * Writes an ACQUIRE: acquires a free lock. The other arguments, the result and the exceptions are as in
     * {@link #encodePut}.
     *
     * @param leaseNs the time after which the lock is free again, 1 to {@link #MAX_LEASE_NS} nanoseconds of cluster
     *                time.
     */
    public static int encodeAcquire(
        final MutableDirectBuffer buffer, final int offset,
        final DirectBuffer key, final int keyOffset, final int keyLength, final long leaseNs)
    {
        checkKey(keyLength);
        checkLease(leaseNs);
        putHead(buffer, offset, OP_ACQUIRE, 0, keyLength);
        buffer.putLong(offset + LEASE_OFFSET, leaseNs, LITTLE_ENDIAN);
        buffer.putBytes(offset + ACQUIRE_KEY_OFFSET, key, keyOffset, keyLength);
        return ACQUIRE_KEY_OFFSET + keyLength;
    }

    /**
     * Writes a RENEW: renews the lease of a lock, which then belongs to the command's session.
     *
     * @param token   the fencing token with which the lock was acquired.
     * @param leaseNs the new lease, as in {@link #encodeAcquire}.
     */
    public static int encodeRenew(
        final MutableDirectBuffer buffer, final int offset,
        final DirectBuffer key, final int keyOffset, final int keyLength, final long token, final long leaseNs)
    {
        checkKey(keyLength);
        checkLease(leaseNs);
        putHead(buffer, offset, OP_RENEW, 0, keyLength);
        buffer.putLong(offset + LEASE_OFFSET, leaseNs, LITTLE_ENDIAN);
        buffer.putLong(offset + RENEW_TOKEN_OFFSET, token, LITTLE_ENDIAN);
        buffer.putBytes(offset + RENEW_KEY_OFFSET, key, keyOffset, keyLength);
        return RENEW_KEY_OFFSET + keyLength;
    }

    /**
     * Writes a RELEASE: gives up a lock.
     *
     * @param token the fencing token with which the lock was acquired.
     */
    public static int encodeRelease(
        final MutableDirectBuffer buffer, final int offset,
        final DirectBuffer key, final int keyOffset, final int keyLength, final long token)
    {
        checkKey(keyLength);
        putHead(buffer, offset, OP_RELEASE, 0, keyLength);
        buffer.putLong(offset + RELEASE_TOKEN_OFFSET, token, LITTLE_ENDIAN);
        buffer.putBytes(offset + RELEASE_KEY_OFFSET, key, keyOffset, keyLength);
        return RELEASE_KEY_OFFSET + keyLength;
    }

    static void putReplyHeader(
        final MutableDirectBuffer buffer,
        final int status, final int op, final int flags, final int valueLengthOrCount, final long version)
    {
        buffer.putByte(REPLY_STATUS_OFFSET, (byte)status);
        buffer.putByte(REPLY_OP_OFFSET, (byte)op);
        buffer.putByte(REPLY_FLAGS_OFFSET, (byte)flags);
        buffer.putByte(REPLY_RESERVED_OFFSET, (byte)0);
        buffer.putInt(REPLY_COUNT_OFFSET, valueLengthOrCount, LITTLE_ENDIAN);
        buffer.putLong(REPLY_VERSION_OFFSET, version, LITTLE_ENDIAN);
    }

    static int encodeKeyCommand(
        final MutableDirectBuffer buffer, final int offset, final int op,
        final DirectBuffer key, final int keyOffset, final int keyLength)
    {
        checkKey(keyLength);
        putHead(buffer, offset, op, 0, keyLength);
        buffer.putBytes(offset + KEY_OFFSET, key, keyOffset, keyLength);
        return keyCommandLength(keyLength);
    }

    /** Writes a CAS except for what it expects. Returns its length. */
    private static int putCas(
        final MutableDirectBuffer buffer, final int offset, final int expectation,
        final DirectBuffer key, final int keyOffset, final int keyLength,
        final int expectedLength, final DirectBuffer value, final int valueOffset, final int valueLength)
    {
        checkKey(keyLength);
        checkValue(expectedLength);
        checkValue(valueLength);
        final int length = casLength(keyLength, expectedLength, valueLength);
        if (length > MAX_COMMAND_LENGTH)
        {
            throw new IllegalArgumentException("a command has at most " + MAX_COMMAND_LENGTH + " bytes: " + length);
        }
        putHead(buffer, offset, OP_CAS, expectation, keyLength);
        buffer.putInt(offset + VALUE_LENGTH_OFFSET, valueLength, LITTLE_ENDIAN);
        buffer.putInt(offset + CAS_EXPECTED_LENGTH_OFFSET, expectedLength, LITTLE_ENDIAN);
        buffer.putBytes(offset + CAS_KEY_OFFSET, key, keyOffset, keyLength);
        buffer.putBytes(offset + length - valueLength, value, valueOffset, valueLength);
        return length;
    }

    private static void putHead(
        final MutableDirectBuffer buffer, final int offset, final int op, final int flags, final int keyLength)
    {
        buffer.putByte(offset + OP_OFFSET, (byte)op);
        buffer.putByte(offset + FLAGS_OFFSET, (byte)flags);
        buffer.putShort(offset + KEY_LENGTH_OFFSET, (short)keyLength, LITTLE_ENDIAN);
    }

    static void checkKey(final int length)
    {
        check("key", 1, length, MAX_KEY_LENGTH, "bytes");
    }

    private static void checkBound(final int length)
    {
        check("bound", 0, length, MAX_KEY_LENGTH, "bytes");
    }

    static void checkValue(final int length)
    {
        check("value", 0, length, MAX_VALUE_LENGTH, "bytes");
    }

    private static void checkLease(final long leaseNs)
    {
        check("lease", 1, leaseNs, MAX_LEASE_NS, "ns");
    }

    private static void check(
        final String what, final long least, final long value, final long most, final String unit)
    {
        if (value < least || value > most)
        {
            throw new IllegalArgumentException(
                "a " + what + " has " + least + " to " + most + " " + unit + ": " + value);
        }
    }
}
