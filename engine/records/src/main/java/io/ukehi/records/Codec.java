package io.ukehi.records;

import java.util.Arrays;
import java.util.function.ObjIntConsumer;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Converts between values and bytes. {@link #of(Class)} derives a codec from Java records. To use SBE, Protobuf or
 * another format, implement the two abstract methods.
 * <p>
 * An implementation must be thread-safe. Its results must depend on its arguments alone, because all members must
 * write the same bytes and refuse the same bytes. In a state machine, pass the version in force:
 * {@link io.ukehi.statemachine.CommandHeader#rulesVersion()}. In a client, pass {@link #highestVersion()}.
 *
 * @param <T> the type of the values.
 */
public interface Codec<T>
{
    /**
     * Derives the codec of a record, a sealed interface, an enumeration or a plain type. Later calls return the same
     * codec.
     * <p>
     * The plain types are the primitives and their boxes, {@code String}, {@code byte[]}, {@code Instant},
     * {@code Duration}, {@code LocalDate}, {@code LocalTime}, {@code LocalDateTime}, {@code UUID} and
     * {@code BigDecimal}. A component may also be an {@code Optional}, a
     * {@code List}, a {@code SortedSet} or a {@code SortedMap}, or one of the two navigable interfaces. Sets and maps
     * must have their natural order. Decoded collections are unmodifiable. Types may be recursive. Each member of a
     * sealed interface and each constant needs a {@link Tag}. No value, component or element may be null.
     * <p>
     * Each value has exactly one encoding. It has at most 16 MiB, 1,048,576 elements in all its collections together,
     * and 65,536 records in at most 32 levels. A record has at most 64 components. A {@code BigDecimal} has a scale
     * from -1,000 to 1,000, and at most 4,095 bits.
     * <p>
     * Once it is warm, the codec allocates only the decoded values. The exceptions are values above 64 KiB, decimals,
     * the iterators of collections, and the decoding of text that is not ASCII.
     * <p>
     * Records may be private. On the module path, open their package to the module {@code io.ukehi}, unless they are
     * public and their package is exported.
     * <p>
     * A record's constructor is part of the format. It must depend only on its arguments, and never change what it
     * accepts or makes of old bytes, in either direction. So it must not use {@link Character#isLetter(char)} and its
     * kin, which follow the JDK's version of Unicode. If a constructor changes its arguments, several encodings give
     * the same value.
     *
     * @throws IllegalArgumentException if the type, or a type within it, cannot be encoded. The message names its path
     *                                  and the remedy.
     */
    static <T> Codec<T> of(final Class<T> type)
    {
        return DerivedCodec.ofValues(type);
    }

    /**
     * Writes a value as a program of the given version would. So it leaves out the components that came later,
     * even if they have values. After an exception, the buffer's content from the offset on is undefined.
     *
     * @param buffer  the destination. Pass an expandable buffer if you do not know a limit for the length.
     * @param version the state machine version, 0 or more. It may exceed {@link #highestVersion()}.
     * @return the number of bytes written.
     * @throws IllegalArgumentException  if the value contains null, exceeds a limit, or uses a tag of a later version.
     * @throws IndexOutOfBoundsException if the buffer is too short.
     */
    int encode(T value, MutableDirectBuffer buffer, int offset, int version);

    /**
     * As {@link #encode(Object, MutableDirectBuffer, int, int)}, and tells what the bytes lose. The default tells
     * nothing.
     *
     * @param onOmitted gets the name and the version of each component that is left out although it has a value other
     *                  than its default.
     */
    default int encode(
        final T value,
        final MutableDirectBuffer buffer,
        final int offset,
        final int version,
        final ObjIntConsumer<String> onOmitted)
    {
        return encode(value, buffer, offset, version);
    }

    /**
     * Reads the value that fills exactly the given bytes. The value keeps no reference to the buffer.
     *
     * @param version the state machine version, 0 or more. It may exceed {@link #highestVersion()}.
     * @throws MalformedBytesException   if the bytes are no value, use something of a later version, or make the
     *                                   constructor of a record throw an exception. No bytes cause another exception.
     * @throws IndexOutOfBoundsException if offset and length are not within the buffer.
     */
    T decode(DirectBuffer buffer, int offset, int length, int version);

    /**
     * The highest version that changes what this codec does: the highest {@link Since}, or 0. The state machine's
     * {@link io.ukehi.statemachine.StateMachine#rulesVersion()} must not be lower.
     */
    default int highestVersion()
    {
        return 0;
    }

    /**
     * A codec that skips the unknown components at the end of records, so that a client can read the replies of a newer
     * cluster. It still refuses unknown tags. A state machine must not use it: an old member would ignore what a new
     * member obeys. The default returns this codec.
     */
    default Codec<T> lenient()
    {
        return this;
    }

    /** Encodes a value into a new array, at {@link #highestVersion()}. */
    default byte[] encode(final T value)
    {
        return encode(value, highestVersion());
    }

    /** Encodes a value into a new array. See {@link #encode(Object, MutableDirectBuffer, int, int)}. */
    default byte[] encode(final T value, final int version)
    {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        final int length = encode(value, buffer, 0, version);
        return Arrays.copyOf(buffer.byteArray(), length);
    }

    /** Decodes a whole array, at {@link #highestVersion()}. */
    default T decode(final byte[] bytes)
    {
        return decode(bytes, highestVersion());
    }

    /** Decodes a whole array. See {@link #decode(DirectBuffer, int, int, int)}. */
    default T decode(final byte[] bytes, final int version)
    {
        return decode(new UnsafeBuffer(bytes), 0, bytes.length, version);
    }
}
