package io.ukehi.records;

import java.util.Arrays;

/**
 * A codec for the keys of a table: the bytes of two keys, compared as unsigned numbers from the left, have the order of
 * the keys.
 *
 * @param <K> the type of the keys.
 */
public interface KeyCodec<K> extends Codec<K>
{
    /**
     * Derives the codec of a key. Later calls return the same codec.
     * <ul>
     * <li>Integers, {@code char}, {@code boolean}, {@code Instant}, {@code Duration}, {@code LocalDate},
     * {@code LocalTime}, {@code LocalDateTime}, {@code UUID} and enumerations sort as their {@code compareTo} does.
     * An enumeration must declare its constants in the order of their tags.</li>
     * <li>Strings sort by Unicode code points. {@code String.compareTo} differs only in that it puts the characters
     * above U+FFFF before those from U+E000 to U+FFFF.</li>
     * <li>{@code byte[]} sorts as {@code Arrays.compareUnsigned} does.</li>
     * <li>Records of these types sort by their first component, then by their second, and so on. They cannot gain
     * components.</li>
     * </ul>
     *
     * @throws IllegalArgumentException if the type, or a type within it, cannot be a key. The message names its path
     *                                  and the remedy.
     */
    static <K> KeyCodec<K> of(final Class<K> type)
    {
        return DerivedKeyCodec.ofKeys(type);
    }

    /**
     * Encodes the first components of a record. The bytes of a key begin with the result if, and only if, the key has
     * these components. So such keys lie in the range from the result up to {@link #endOf(byte[])}.
     *
     * @param components the values in the order of the record, each of exactly its component's type or its box.
     *                   For a component that is a record, pass that record, or its own first components.
     * @throws IllegalArgumentException if the key is no record, or the values do not match its components.
     */
    byte[] prefix(Object... components);

    /**
     * The exclusive end of the range of all keys that begin with a prefix.
     *
     * @return the lowest bytes that sort after all these keys, or null if the range has no end.
     */
    static byte[] endOf(final byte[] prefix)
    {
        for (int i = prefix.length - 1; i >= 0; i--)
        {
            if ((byte)0xFF != prefix[i])
            {
                final byte[] end = Arrays.copyOf(prefix, i + 1);
                end[i]++;
                return end;
            }
        }
        return null;
    }
}
