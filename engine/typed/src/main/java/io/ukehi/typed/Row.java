package io.ukehi.typed;

/**
 * A copy of one row of a {@link Table}.
 *
 * @param key   the row's key.
 * @param value the value that the row had when it was read.
 * @param <K>   the type of the key.
 * @param <V>   the type of the value.
 */
public record Row<K, V>(K key, V value)
{
}
