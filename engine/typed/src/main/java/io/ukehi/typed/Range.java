package io.ukehi.typed;

import java.util.Spliterator;
import java.util.Spliterators;
import java.util.stream.StreamSupport;
import io.ukehi.records.KeyCodec;
import io.ukehi.table.TableCursor;
import java.util.Iterator;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;

/**
 * Some rows of a {@link Table}, in one direction. A range is immutable: each limit returns a narrower one.
 * <pre>{@code
 * for (Row<OrderKey, Order> row : orders.descending().withPrefix("alice"))
 * }</pre>
 * A walk reads one row at each step, and the table may change meanwhile: the next step goes to the nearest key beyond
 * the last one. A walk ends with its callback. It holds up all other commands, so keep it short.
 *
 * @param <K> the type of the keys.
 * @param <V> the type of the values.
 */
public final class Range<K, V> implements Iterable<Row<K, V>>
{
    private final Table<K, V> table;
    private final UnaryOperator<TableCursor> begin;

    private interface Limit
    {
        TableCursor apply(TableCursor cursor, DirectBuffer key, int offset, int length);
    }

    Range(final Table<K, V> table, final UnaryOperator<TableCursor> begin)
    {
        this.table = table;
        this.begin = begin;
    }

    /** Returns the rows of this range with the given key or a higher one. */
    public Range<K, V> atLeast(final K key)
    {
        return narrowed(TableCursor::atLeast, table.bytesOf(key));
    }

    /** Returns the rows of this range with a higher key. */
    public Range<K, V> above(final K key)
    {
        return narrowed(TableCursor::above, table.bytesOf(key));
    }

    /** Returns the rows of this range with the given key or a lower one. */
    public Range<K, V> atMost(final K key)
    {
        return narrowed(TableCursor::atMost, table.bytesOf(key));
    }

    /** Returns the rows of this range with a lower key. */
    public Range<K, V> below(final K key)
    {
        return narrowed(TableCursor::below, table.bytesOf(key));
    }

    /**
     * Returns the rows of this range whose key is a record that begins with the given components. In place of a
     * nested record, you may give its own first components.
     *
     * @throws Refused if {@link KeyCodec#prefix} does not accept the components.
     */
    public Range<K, V> withPrefix(final Object... components)
    {
        return narrowed(TableCursor::withPrefix, table.prefixOf(components));
    }

    private Range<K, V> narrowed(final Limit limit, final DirectBuffer key)
    {
        return new Range<>(table, cursor -> limit.apply(begin.apply(cursor), key, 0, key.capacity()));
    }

    /** Returns the first row in the range's direction, unless the range is empty. */
    public Optional<Row<K, V>> first()
    {
        final TableCursor cursor = begin.apply(new TableCursor());
        return cursor.next() ? Optional.of(table.rowAt(cursor)) : Optional.empty();
    }

    /** Begins a walk as a lazy stream. It must stay sequential. */
    public Stream<Row<K, V>> stream()
    {
        return StreamSupport.stream(spliterator(), false);
    }

    /** Begins a walk. To remove a row, call {@link Table#remove}. */
    @Override
    public Iterator<Row<K, V>> iterator()
    {
        return Spliterators.iterator(spliterator());
    }

    @Override
    public Spliterator<Row<K, V>> spliterator()
    {
        final TableCursor cursor = begin.apply(new TableCursor());
        return new Spliterators.AbstractSpliterator<>(Long.MAX_VALUE, Spliterator.ORDERED | Spliterator.NONNULL)
        {
            @Override
            public boolean tryAdvance(final Consumer<? super Row<K, V>> action)
            {
                final boolean isFound = cursor.next();
                if (isFound)
                {
                    action.accept(table.rowAt(cursor));
                }
                return isFound;
            }
        };
    }
}
