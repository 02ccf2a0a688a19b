package io.ukehi.kv;

import io.ukehi.internal.assertion.Invariant;
import io.ukehi.statemachine.SnapshotTask;
import io.ukehi.statemachine.SnapshotWriter;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Writes the state of the store at one index, in order of keys, while commands continue.
 * <p>
 * It walks through the tree. Commands may freely change keys that the walk has passed. It skips records that are newer
 * than the frozen index. If a command overwrites or removes a frozen record that the walk has not reached, the record
 * is <b>kept</b>: its block moves to a second tree, and the walk merges both trees. So the bytes depend on the frozen
 * state alone, and a snapshot costs one block for each record that changes before the walk reaches it. Copies of tree
 * nodes would instead burden every command meanwhile.
 * <p>
 * The records are the blocks of {@link KvRecord} as they lie in memory, hash included; members of a cluster have the
 * same byte order. Owned by the duty-cycle thread; allocates nothing on the heap once begun.
 */
final class KvSnapshot implements SnapshotTask
{
    /** Most records that are skipped in one cycle without writing any. */
    private static final int MAX_SKIPS = 512;

    private final KvStateMachine store;
    private final KvArena arena;
    private KvTree kept;
    /** All keys up to and including this one are written. */
    private final UnsafeBuffer position = new UnsafeBuffer(new byte[KvCodec.MAX_KEY_LENGTH]);
    private int positionLength;
    private boolean hasBegun;
    private long frozenIndex;
    private long frozenLength;

    KvSnapshot(final KvStateMachine store)
    {
        this.store = store;
        this.arena = store.arena();
    }

    /** Freezes the state at an index. */
    void begin(final long index)
    {
        Invariant.check(null == kept, "one snapshot at a time", index);
        kept = new KvTree(arena);
        hasBegun = false;
        positionLength = 0;
        frozenIndex = index;
        frozenLength = store.usedBytes();
    }

    @Override
    public long expectedLength()
    {
        return frozenLength;
    }

    /** Whether a record is frozen and not written yet, so that it must be kept. */
    boolean isNeeded(final long record)
    {
        return null != kept && isFrozen(record) &&
            (!hasBegun || KvRecord.compare(position, 0, positionLength, arena, record) < 0);
    }

    private boolean isFrozen(final long record)
    {
        return KvRecord.version(arena.chunk(record), KvArena.offset(record)) <= frozenIndex;
    }

    /** The kept records; null while no snapshot is written. */
    KvTree kept()
    {
        return kept;
    }

    /** Keeps a needed record. This class frees its block later. */
    void keep(final long record)
    {
        final long found = kept.locate(record);
        Invariant.check(KvArena.NULL == found, "a key is frozen once", record);
        kept.insert(record);
    }

    @Override
    public boolean doWork(final SnapshotWriter writer)
    {
        long live = seek(store.tree());
        long old = seek(kept);
        int skips = 0;
        while (KvArena.NULL != live || KvArena.NULL != old)
        {
            final int order = KvArena.NULL == live ? 1 : KvArena.NULL == old ? -1 : compare(live, old);
            if (order < 0 && !isFrozen(live))
            {
                // The record is newer than the frozen state, and all frozen ones before it are written.
                moveTo(live);
                if (++skips == MAX_SKIPS)
                {
                    return false;
                }
            }
            else
            {
                final long record = order < 0 ? live : old;
                if (!write(writer, record))
                {
                    return false;
                }
                moveTo(record);
                if (order >= 0)
                {
                    free(record);
                    old = seek(kept);
                }
            }
            if (order <= 0)
            {
                live = store.tree().seekNext();
            }
        }
        return true;
    }

    /** Adds a record of a snapshot to the store. */
    void load(final DirectBuffer buffer, final int offset, final int length)
    {
        if (length < KvRecord.KEY_OFFSET || length > KvArena.MAX_BLOCK_LENGTH)
        {
            throw new IllegalArgumentException("a snapshot's record has the invalid length " + length);
        }
        final long record = arena.allocate(length);
        final UnsafeBuffer chunk = arena.chunk(record);
        final int at = KvArena.offset(record);
        chunk.putBytes(at, buffer, offset, length);
        final int keyLength = KvRecord.keyLength(chunk, at);
        final int valueLength = KvRecord.valueLength(chunk, at);
        if (keyLength < 1 || keyLength > KvCodec.MAX_KEY_LENGTH || valueLength < 0 ||
            valueLength != length - KvRecord.length(keyLength, 0, KvRecord.isExpiring(chunk, at)))
        {
            throw new IllegalArgumentException("a snapshot's record of " + length + " bytes cannot have a key of " +
                keyLength + " and a value of " + valueLength);
        }
        final long hash = KvRecord.hashOf(chunk, at);
        final long found = store.tree().locate(chunk, at + KvRecord.KEY_OFFSET, keyLength);
        if (hash != KvRecord.hash(chunk, at) || KvArena.NULL != found)
        {
            throw new IllegalArgumentException("a snapshot's record has a wrong hash, or repeats a key");
        }
        store.tree().insert(record);
        store.onLoaded(record, hash, KvRecord.version(chunk, at));
    }

    private boolean write(final SnapshotWriter writer, final long record)
    {
        return writer.write(arena.chunk(record), KvArena.offset(record), KvRecord.length(arena, record));
    }

    /** Frees a kept record. */
    private void free(final long record)
    {
        kept.locate(record);
        kept.remove();
        arena.free(record, KvRecord.length(arena, record));
    }

    private long seek(final KvTree tree)
    {
        return tree.seek(position, 0, positionLength, hasBegun);
    }

    private int compare(final long a, final long b)
    {
        final UnsafeBuffer chunk = arena.chunk(a);
        final int offset = KvArena.offset(a);
        return KvRecord.compare(chunk, offset + KvRecord.KEY_OFFSET, KvRecord.keyLength(chunk, offset), arena, b);
    }

    private void moveTo(final long record)
    {
        final UnsafeBuffer chunk = arena.chunk(record);
        final int offset = KvArena.offset(record);
        positionLength = KvRecord.keyLength(chunk, offset);
        position.putBytes(0, chunk, offset + KvRecord.KEY_OFFSET, positionLength);
        hasBegun = true;
    }

    @Override
    public void close()
    {
        if (null != kept)
        {
            hasBegun = false;
            for (long record = seek(kept); KvArena.NULL != record; record = seek(kept))
            {
                free(record);
            }
            kept.release();
            kept = null;
        }
    }

    /** Forgets all kept records, because the arena was closed. */
    void forget()
    {
        kept = null;
    }
}
