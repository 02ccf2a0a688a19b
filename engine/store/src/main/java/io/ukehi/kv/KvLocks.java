package io.ukehi.kv;

import io.ukehi.internal.table.Arena;
import io.ukehi.internal.table.Tree;
import io.ukehi.internal.table.TreeRecord;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Locks: values with a special layout among all others, and an index that finds those of a session.
 * <pre>
 *   0               8              16         24            32
 *  +---------------+--------------+----------+-------------+
 *  |  "ukehilck"   |  session i64 | token u64| leaseEnd i64|    little-endian
 *  +---------------+--------------+----------+-------------+
 * </pre>
 * A lock is held until cluster time reaches the end of the lease, the client closes the session, or it is released or
 * broken. Digest, snapshots and scans treat a lock like any value. Every client that may write to the store can break
 * it on purpose; protected resources then refuse the former holder by its token.
 * <p>
 * Owned by the duty-cycle thread; allocates nothing on the heap.
 */
final class KvLocks
{
    static final int LENGTH = 32;
    /** "ukehilck". */
    private static final long MAGIC = 0x6B63_6C69_6865_6B75L;
    private static final int SESSION_OFFSET = 8;
    private static final int TOKEN_OFFSET = 16;
    private static final int LEASE_END_OFFSET = 24;

    private final Arena arena;
    /** The records of the store that are locks, by session. */
    final Tree index;
    private final UnsafeBuffer value = new UnsafeBuffer(new byte[LENGTH]);

    KvLocks(final Arena arena)
    {
        this.arena = arena;
        this.index = Tree.newIndex(arena);
    }

    /** Forgets the index, because the arena was emptied. */
    void reset()
    {
        index.reset();
    }

    /** Whether a record of the store is a lock. */
    boolean isLock(final long record)
    {
        final UnsafeBuffer chunk = arena.chunk(record);
        final int offset = Arena.offset(record);
        return isLock(chunk, TreeRecord.valueOffset(chunk, offset), TreeRecord.valueLength(chunk, offset));
    }

    /** Whether a value is a lock. */
    static boolean isLock(final DirectBuffer buffer, final int offset, final int length)
    {
        return LENGTH == length && MAGIC == buffer.getLong(offset, LITTLE_ENDIAN);
    }

    /** Whether a value is a lock with this token. */
    static boolean hasToken(final DirectBuffer buffer, final int offset, final int length, final long token)
    {
        return isLock(buffer, offset, length) && token == buffer.getLong(offset + TOKEN_OFFSET, LITTLE_ENDIAN);
    }

    /** The session in a value that is a lock. */
    static long session(final DirectBuffer buffer, final int offset)
    {
        return buffer.getLong(offset + SESSION_OFFSET, LITTLE_ENDIAN);
    }

    long session(final long record)
    {
        return get(record, SESSION_OFFSET);
    }

    long token(final long record)
    {
        return get(record, TOKEN_OFFSET);
    }

    /** Cluster time in nanoseconds since the epoch. */
    long leaseEndNs(final long record)
    {
        return get(record, LEASE_END_OFFSET);
    }

    private long get(final long record, final int field)
    {
        final UnsafeBuffer chunk = arena.chunk(record);
        return chunk.getLong(TreeRecord.valueOffset(chunk, Arena.offset(record)) + field, LITTLE_ENDIAN);
    }

    /** The value of a lock, {@link #LENGTH} bytes, until the next call. */
    DirectBuffer value(final long session, final long token, final long leaseEndNs)
    {
        value.putLong(0, MAGIC, LITTLE_ENDIAN);
        value.putLong(SESSION_OFFSET, session, LITTLE_ENDIAN);
        value.putLong(TOKEN_OFFSET, token, LITTLE_ENDIAN);
        value.putLong(LEASE_END_OFFSET, leaseEndNs, LITTLE_ENDIAN);
        return value;
    }

    /** A record has come into the store. */
    void onWritten(final long record)
    {
        if (isLock(record))
        {
            index.locate(session(record), record);
            index.insert(record);
        }
    }

    /** A record is about to leave the store. */
    void onRemoved(final long record)
    {
        if (isLock(record))
        {
            index.locate(session(record), record);
            index.remove();
        }
    }

    /** A record of the store has another address. */
    void onMoved(final long record)
    {
        if (isLock(record))
        {
            index.locate(session(record), record);
            index.replace(record);
        }
    }

    /** The first lock of a session; {@link Arena#NULL} if there is none. */
    long find(final long session)
    {
        return ifOf(session, index.seek(session));
    }

    /** As {@link #find}, for the lock after the one that was found last. The index must not have changed since. */
    long findNext(final long session)
    {
        return ifOf(session, index.seekNext());
    }

    private long ifOf(final long session, final long record)
    {
        return Arena.NULL != record && session == session(record) ? record : Arena.NULL;
    }
}
