package io.ukehi.kv;

import io.ukehi.internal.table.Arena;
import io.ukehi.internal.table.SnapshotWalk;
import io.ukehi.internal.table.TreeRecord;
import io.ukehi.statemachine.SnapshotTask;
import io.ukehi.statemachine.SnapshotWriter;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Writes and loads the snapshots of the store. Their records are the blocks of {@link TreeRecord} as they lie in
 * memory, hash included; members of a cluster have the same byte order. Owned by the duty-cycle thread.
 */
final class KvSnapshot implements SnapshotTask
{
    private final KvStateMachine store;
    private final Arena arena;
    private final SnapshotWalk walk;
    private long frozenLength;

    KvSnapshot(final KvStateMachine store, final SnapshotWalk walk)
    {
        this.store = store;
        this.arena = store.arena();
        this.walk = walk;
    }

    /** Freezes the state at an index. */
    void begin(final long index)
    {
        walk.begin(index);
        frozenLength = store.usedBytes();
    }

    @Override
    public long expectedLength()
    {
        return frozenLength;
    }

    @Override
    public boolean doWork(final SnapshotWriter writer)
    {
        return walk.doWork(writer);
    }

    @Override
    public void close()
    {
        walk.end();
    }

    /** Adds a record of a snapshot to the store. */
    void load(final DirectBuffer buffer, final int offset, final int length)
    {
        if (length < TreeRecord.KEY_OFFSET || length > Arena.MAX_BLOCK_LENGTH)
        {
            throw new IllegalArgumentException("a snapshot's record has the invalid length " + length);
        }
        final long record = arena.allocate(length);
        final UnsafeBuffer chunk = arena.chunk(record);
        final int at = Arena.offset(record);
        chunk.putBytes(at, buffer, offset, length);
        final int keyLength = TreeRecord.keyLength(chunk, at);
        final int valueLength = TreeRecord.valueLength(chunk, at);
        if (keyLength < 1 || keyLength > KvCodec.MAX_KEY_LENGTH || valueLength < 0 ||
            valueLength != length - TreeRecord.length(keyLength, 0, TreeRecord.isExpiring(chunk, at)))
        {
            throw new IllegalArgumentException("a snapshot's record of " + length + " bytes cannot have a key of " +
                keyLength + " and a value of " + valueLength);
        }
        final long hash = TreeRecord.hashOf(chunk, at);
        final long found = store.tree().locateRising(chunk, at + TreeRecord.KEY_OFFSET, keyLength);
        if (hash != TreeRecord.hash(chunk, at) || Arena.NULL != found)
        {
            throw new IllegalArgumentException("a snapshot's record has a wrong hash, or repeats a key");
        }
        store.tree().insert(record);
        store.onLoaded(record, hash, TreeRecord.version(chunk, at));
    }
}
