package io.ukehi.typed;

import io.ukehi.table.BufferFill;

/**
 * Fills a table from the rows of another one, as a {@link BufferFill} does. {@link Table#fillFrom} declares it.
 *
 * @param <K> the type of the source's keys.
 */
public final class Fill<K>
{
    private final BufferFill fill;
    private final Table<K, ?> source;
    private final FirstVersion since;

    Fill(final BufferFill fill, final Table<K, ?> source, final FirstVersion since)
    {
        this.fill = fill;
        this.source = source;
        this.since = since;
    }

    /** Returns whether the fill has visited all rows. Until then, do not answer from the new table. */
    public boolean isComplete()
    {
        return fill.isComplete();
    }

    /**
     * Returns whether the fill has passed a key of its source, or is complete. A command that adds, changes or removes
     * the row of that key must then update the new table itself. Otherwise it leaves that row to the fill. The result
     * is false below the fill's version.
     */
    public boolean hasPassed(final K key)
    {
        return isComplete() || since.isInForce() && source.isPassedBy(fill, key);
    }
}
