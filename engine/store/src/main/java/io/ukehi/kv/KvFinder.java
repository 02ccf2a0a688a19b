package io.ukehi.kv;

import io.ukehi.internal.observe.Lookahead;
import io.ukehi.internal.table.Arena;
import io.ukehi.internal.table.RowCache;
import io.ukehi.internal.table.RowKey;
import io.ukehi.internal.table.Tree;
import org.agrona.DirectBuffer;

/**
 * Finds the store's records by their keys, in a {@link RowCache} if possible, and fetches those of upcoming commands.
 * Owned by the duty-cycle thread.
 */
final class KvFinder implements Lookahead
{
    final RowCache cache;

    private final Arena arena;
    private final Tree tree;
    private final RowKey key = new RowKey();
    private final KvCommandDecoder upcoming = new KvCommandDecoder();

    KvFinder(final Arena arena, final Tree tree)
    {
        this.arena = arena;
        this.tree = tree;
        cache = new RowCache(arena);
    }

    /** Returns the record of a key, or {@link Arena#NULL}. Only if there is none has the tree located the key. */
    long find(final DirectBuffer buffer, final int offset, final int length)
    {
        final long hash = key.set(buffer, offset, length).hash(0);
        long record = cache.find(key, hash);
        if (Arena.NULL == record)
        {
            record = tree.locate(buffer, offset, length);
            if (Arena.NULL != record)
            {
                cache.remember(hash, record);
            }
        }
        return record;
    }

    /** A record has left the tree, or has moved. */
    void forget(final long record)
    {
        cache.forget(key.setToKeyOf(arena, record).hash(0));
    }

    /** Puts a record in the place of another one with the same key. */
    void replace(final long old, final long record)
    {
        tree.locate(old);
        tree.replace(record);
        forget(old);
        cache.remember(key.hash(0), record);
    }

    /** Takes a record out of the tree. */
    void remove(final long record)
    {
        tree.locate(record);
        tree.remove();
        forget(record);
    }

    @Override
    public boolean isWorthwhile()
    {
        return cache.isWorthFetching();
    }

    @Override
    public void onUpcoming(final DirectBuffer buffer, final int offset, final int length)
    {
        if (KvStatus.OK == upcoming.wrap(buffer, offset, length) && upcoming.keyLength > 0)
        {
            cache.want(key.set(buffer, upcoming.keyOffset, upcoming.keyLength).hash(0));
        }
    }

    @Override
    public int fetch()
    {
        return cache.fetch();
    }
}
