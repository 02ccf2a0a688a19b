package io.ukehi.kv;

import io.ukehi.internal.observe.StateObserver;
import io.ukehi.internal.table.Arena;
import io.ukehi.internal.table.TreeRecord;
import io.ukehi.statemachine.Services;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Publishes the changes of the store to watching clients, from the first WATCH on. So a store that nobody has ever
 * watched pays nothing. The index of a message is the version that the change has given. A message:
 * <pre>
 *   0              4       6           8
 *  +--------------+-------+-----------+-------+---------+
 *  | valueLength  |  res  | keyLength |  key  |  value  |
 *  |     i32      |  u16  |    u16    |       |         |
 *  +--------------+-------+-----------+-------+---------+
 * </pre>
 * The length of the value is -1 if the key was removed. The first message has no key; it says where the history begins.
 */
final class KvChanges
{
    /** "ukehi-kv". */
    static final long TOPIC = 0x756B_6568_692D_6B76L;

    static final int KEY_LENGTH_OFFSET = 6;
    static final int KEY_OFFSET = 8;
    static final int REMOVED = -1;

    private final ExpandableArrayBuffer change = new ExpandableArrayBuffer(1024);
    /** Null if the store runs without an engine. */
    private Services services;
    /** Null except in a replay. */
    private StateObserver observer;

    /** For queries, which cannot ask the engine. After a start it is false until the next change or WATCH. */
    boolean isKnownToBePublished;

    void start(final Services engine)
    {
        services = engine;
        observer = engine instanceof final StateObserver replay ? replay : null;
    }

    /** Publishes all changes from now on. Returns false if that is not possible. */
    boolean begin()
    {
        if (null == services)
        {
            return false;
        }
        if (!isPublished())
        {
            publish(change, 0, 0, 0);
        }
        return isPublished();
    }

    private boolean isPublished()
    {
        isKnownToBePublished = null != services && services.lastPublished(TOPIC) > 0;
        return isKnownToBePublished;
    }

    /** A value was written; it follows its key. */
    void onWritten(final DirectBuffer buffer, final int keyOffset, final int keyLength, final int valueLength)
    {
        if (null != observer && observer.isWatching())
        {
            final byte[] key = new byte[keyLength];
            final byte[] value = new byte[valueLength];
            buffer.getBytes(keyOffset, key);
            buffer.getBytes(keyOffset + keyLength, value);
            observer.onRow(KvView.TABLE, key, value);
        }
        if (isPublished())
        {
            publish(buffer, keyOffset, keyLength, valueLength);
        }
    }

    /** A key was removed. */
    void onRemoved(final Arena arena, final long record)
    {
        if (null != observer && observer.isWatching())
        {
            observer.onRow(KvView.TABLE, TreeRecord.copyOfKey(arena.chunk(record), Arena.offset(record)), null);
        }
        if (isPublished())
        {
            final UnsafeBuffer chunk = arena.chunk(record);
            final int offset = Arena.offset(record);
            publish(chunk, offset + TreeRecord.KEY_OFFSET, TreeRecord.keyLength(chunk, offset), REMOVED);
        }
    }

    private void publish(final DirectBuffer buffer, final int keyOffset, final int keyLength, final int valueLength)
    {
        final int length = keyLength + Math.max(0, valueLength);
        change.putInt(0, valueLength, LITTLE_ENDIAN);
        change.putShort(Integer.BYTES, (short)0);
        change.putShort(KEY_LENGTH_OFFSET, (short)keyLength, LITTLE_ENDIAN);
        change.putBytes(KEY_OFFSET, buffer, keyOffset, length);
        services.publish(TOPIC, change, 0, KEY_OFFSET + length);
    }
}
