package io.ukehi.records;

import static io.ukehi.records.Samples.bytes;
import static io.ukehi.records.Samples.hex;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.records.Samples.Boxes;
import io.ukehi.records.Samples.Branch;
import io.ukehi.records.Samples.Chain;
import io.ukehi.records.Samples.Colour;
import io.ukehi.records.Samples.Empty;
import io.ukehi.records.Samples.Nothing;
import io.ukehi.records.Samples.Plains;
import io.ukehi.records.Samples.Primitives;
import io.ukehi.records.Samples.Signal;
import io.ukehi.records.Samples.Transfer;
import io.ukehi.records.Samples.Tree;
import java.io.ByteArrayOutputStream;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The bytes of each type. They lie in users' logs, so no expectation here may ever change. */
class FormatTest
{
    private static final int MAX_LENGTH = 16 * 1024 * 1024;
    private static final int MAX_ELEMENTS = 1024 * 1024;

    record Maybe(Optional<String> text) {}

    record Lists(List<List<Empty>> lists) {}

    record Names(SortedSet<String> names) {}

    record Prices(SortedMap<BigDecimal, Integer> prices) {}

    record Nest(List<Nest> within) {}

    record Variadic(int first, byte... rest) {}

    record Positive(long amount)
    {
        Positive
        {
            if (amount < 0)
            {
                throw new IllegalArgumentException("the amount is negative");
            }
            if (13 == amount)
            {
                throw new OutOfMemoryError("only on this member");
            }
        }
    }

    record Touchy(int number) implements Comparable<Touchy>
    {
        @Override
        public int compareTo(final Touchy other)
        {
            return number / other.number;
        }
    }

    record Touchies(SortedSet<Touchy> set, SortedMap<Touchy, Boolean> map) {}

    private static <T> void pin(final Class<T> type, final T value, final String expected)
    {
        assertEquals(expected, hex(Codec.of(type).encode(value)));
        assertEquals(RandomValues.comparable(value), RandomValues.comparable(Codec.of(type).decode(bytes(expected))));
    }

    private static void malformed(final Class<?> type, final String bytes, final String message)
    {
        assertEquals("cannot decode " + message, malformed(type, bytes(bytes)).getMessage());
    }

    private static MalformedBytesException malformed(final Class<?> type, final byte[] bytes)
    {
        return assertThrows(MalformedBytesException.class, () -> Codec.of(type).decode(bytes));
    }

    private static <T> String unwritable(final Class<T> type, final T value)
    {
        return assertThrows(IllegalArgumentException.class, () -> Codec.of(type).encode(value)).getMessage();
    }

    @Test
    void shouldKeepTheBytesOfPlainTypes()
    {
        pin(boolean.class, true, "01");
        pin(byte.class, (byte)-2, "fe");
        pin(short.class, Short.MIN_VALUE, "ff ff 03");
        pin(char.class, '\u20ac', "ac 41");
        pin(int.class, -1, "01");
        pin(Integer.class, 64, "80 01");
        pin(long.class, Long.MIN_VALUE, "ff ff ff ff ff ff ff ff ff 01");
        pin(float.class, -0f, "80 00 00 00");
        pin(float.class, Float.intBitsToFloat(0xFFC00001), "7f c0 00 00");
        pin(double.class, 1.5, "3f f8 00 00 00 00 00 00");
        pin(double.class, Double.longBitsToDouble(-1), "7f f8 00 00 00 00 00 00");
        pin(String.class, "", "00");
        pin(String.class, "a\0\u00e9\ufffd\ud83d\ude00", "0b 61 00 c3 a9 ef bf bd f0 9f 98 80");
        pin(byte[].class, new byte[]{0, -1}, "02 00 ff");
        pin(LocalDate.class, LocalDate.parse("1969-12-31"), "01");
        pin(LocalTime.class, LocalTime.ofNanoOfDay(64), "80 01");
        pin(LocalDateTime.class, LocalDateTime.of(1970, 1, 1, 0, 1, 0, 2), "78 02");
        pin(Instant.class, Instant.ofEpochSecond(-2, 128), "03 80 01");
        pin(Duration.class, Duration.ofNanos(-1), "01 ff 93 eb dc 03");
        pin(UUID.class, new UUID(1, -2), "00 00 00 00 00 00 00 01 ff ff ff ff ff ff ff fe");
        pin(BigDecimal.class, new BigDecimal("1.28"), "04 02 00 80");
        pin(BigDecimal.class, new BigDecimal("-1E+3"), "05 01 ff");
        pin(BigDecimal.class, BigDecimal.ZERO, "00 01 00");
        pin(BigDecimal.class, new BigDecimal("9223372036854775808"), "00 09 00 80 00 00 00 00 00 00 00");
    }

    @Test
    void shouldKeepTheBytesOfComposedTypes()
    {
        pin(Colour.class, Colour.GREEN, "00");
        pin(Colour.class, Colour.BLUE, "ac 02");
        pin(Empty.class, new Empty(), "00");
        pin(Transfer.class, new Transfer("al", "bo", 30), "07 02 61 6c 02 62 6f 3c");
        pin(Transfer.class, new Transfer("", "b", 0), "03 00 01 62");
        pin(Transfer.class, new Transfer("a".repeat(127), "", 0), "80 01 7f" + " 61".repeat(127));
        pin(Primitives.class, new Primitives(false, (byte)0, (short)0, '\0', 0, 0, 0, 0), "00");
        pin(Primitives.class, new Primitives(true, (byte)1, (short)1, 'a', 1, 1, -0f, 0),
            "0a 01 01 02 61 02 02 80 00 00 00");
        pin(Boxes.class, new Boxes(true, (byte)1, (short)1, 'a', 1, 1L, -0f, 0d), "0a 01 01 02 61 02 02 80 00 00 00");
        pin(Plains.class,
            new Plains(new UUID(0, 0), Instant.EPOCH, Colour.GREEN, "", new byte[0], Duration.ZERO, BigDecimal.ZERO),
            "13" + " 00".repeat(19));
        pin(Tree.class, new Branch(new Nothing(), List.of(Signal.STOP)), "01 06 c8 01 00 01 05 02");
        pin(Maybe.class, new Maybe(Optional.of("")), "02 01 00");
        pin(Lists.class, new Lists(List.of(List.of(), List.of(new Empty(), new Empty()))), "05 02 00 02 00 00");
        pin(Names.class, new Names(new TreeSet<>(Set.of("b", "a"))), "05 02 01 61 01 62");
        pin(Prices.class, new Prices(new TreeMap<>(Map.of(BigDecimal.TEN, 1))), "05 01 00 01 0a 02");
        pin(Variadic.class, new Variadic(1, (byte)9), "03 02 01 09");
    }

    @Test
    void shouldRefuseNumbersThatAreNotCanonical()
    {
        malformed(boolean.class, "02", "boolean: after 1 bytes, a flag is neither 0 nor 1");
        malformed(int.class, "", "int: after 0 bytes, the bytes end within a value");
        malformed(int.class, "01 00", "int: after 1 bytes, the value has ended, but bytes are left");
        malformed(int.class, "81 00", "int: after 2 bytes, a number is not in its shortest form");
        malformed(int.class, "80 80 80 80 10", "int: after 5 bytes, a number is not from -2147483648 to 2147483647");
        malformed(short.class, "80 80 04", "short: after 3 bytes, a number is not from -32768 to 32767");
        malformed(char.class, "80 80 04", "char: after 3 bytes, a number is not from 0 to 65535");
        malformed(long.class, "ff".repeat(9) + "02", "long: after 10 bytes, a number has more than 64 bits");
        malformed(long.class, "ff".repeat(9) + "81 01", "long: after 10 bytes, a number has more than 64 bits");
        malformed(float.class, "7f c0 00 01", "float: after 4 bytes, a NaN does not have Java's canonical bits");
        malformed(double.class, "ff".repeat(8), "double: after 8 bytes, a NaN does not have Java's canonical bits");
        malformed(Duration.class, "00 80 94 eb dc 03", "Duration: after 6 bytes, a number is not from 0 to 999999999");
        malformed(LocalTime.class, "01", "LocalTime: after 1 bytes, a number is not from 0 to 86399999999999");
        malformed(Instant.class, "ff".repeat(9) + "01 00",
            "Instant: after 11 bytes, a number is not from -31557014167219200 to 31556889864403199");
        malformed(BigDecimal.class, "00 02 00 7f", "BigDecimal: after 2 bytes, a decimal is not in its shortest form");
        malformed(BigDecimal.class, "00 02 ff 80", "BigDecimal: after 2 bytes, a decimal is not in its shortest form");
        malformed(BigDecimal.class, "00 00", "BigDecimal: after 2 bytes, a number is not from 1 to 512");
    }

    @ParameterizedTest
    @ValueSource(strings = {"01 80", "02 c0 80", "01 c3", "03 e0 80 80", "03 ed a0 80", "06 ed a0 bd ed b8 80",
        "04 f4 90 80 80", "04 f0 80 80 80", "01 ff", "04 ef bf bd 80", "03 f0 9f 98"})
    void shouldRefuseInvalidUtf8(final String bytes)
    {
        malformed(String.class, bytes, "String: after " + bytes(bytes).length + " bytes, a string is not valid UTF-8");
    }

    @Test
    void shouldRefuseMalformedRecordsAndCollectionsWithTheirPath()
    {
        final String order = "the keys of a set or map are repeated or not in order";
        malformed(Colour.class, "01", "Colour: after 1 bytes, a constant has the tag 1, which this version does not " +
            "know");
        malformed(Tree.class, "01 05 c8 01 00 01 09",
            "Tree(Branch).others[0]: after 7 bytes, a record has the tag 9, which this version does not know");
        malformed(Tree.class, "01 00",
            "Tree(Branch).left: after 2 bytes, a record ends before a component that has no default");
        malformed(Transfer.class, "03 01 61 00",
            "Transfer: after 4 bytes, a record ends with a default, which must be left out");
        malformed(Positive.class, "01 00",
            "Positive: after 2 bytes, a record ends with a default, which must be left out");
        malformed(Empty.class, "01 01", "Empty: after 1 bytes, a record has more components than this version knows");
        malformed(Transfer.class, "02 02 61 61",
            "Transfer.from: after 2 bytes, a length or count of 2 exceeds the bytes that are left");
        malformed(Maybe.class, "02 02 00", "Maybe.text: after 2 bytes, a flag is neither 0 nor 1");
        malformed(Names.class, "05 02 01 62 01 61", "Names.names: after 6 bytes, " + order);
        malformed(Names.class, "05 02 01 61 01 61", "Names.names: after 6 bytes, " + order);
        malformed(Prices.class, "09 02 00 01 02 02 00 01 01 02", "Prices.prices: after 10 bytes, " + order);
        // 1 and 1.0 are one key.
        malformed(Prices.class, "09 02 00 01 01 02 02 01 0a 02", "Prices.prices: after 10 bytes, " + order);
    }

    @Test
    void shouldTakeAnExceptionOfTheUsersCodeForMalformedBytesButNoError()
    {
        final MalformedBytesException refusal = malformed(Positive.class, bytes("01 01"));
        assertEquals("cannot decode Positive: the constructor of a record refuses its components: " +
            "java.lang.IllegalArgumentException: the amount is negative", refusal.getMessage());
        assertEquals("the constructor of a record refuses its components", refusal.reason());
        assertInstanceOf(IllegalArgumentException.class, refusal.getCause());
        assertInstanceOf(ArithmeticException.class, malformed(Touchies.class, bytes("02 01 00")).getCause());
        assertInstanceOf(ArithmeticException.class, malformed(Touchies.class, bytes("04 00 01 00 01")).getCause());
        assertThrows(OutOfMemoryError.class, () -> Codec.of(Positive.class).decode(bytes("01 1a")));
        assertEquals(new Positive(1), Codec.of(Positive.class).decode(bytes("01 02")));
    }

    @Test
    void shouldSayWhatCannotBeEncoded()
    {
        final String isNull = ": it is null. Pass a value, or declare an Optional for what may be absent";
        final String comparator =
            ": it has a comparator, which the bytes cannot keep. Use the natural order, or a List";
        assertEquals("cannot encode Transfer" + isNull, unwritable(Transfer.class, null));
        assertEquals("cannot encode Transfer.to" + isNull, unwritable(Transfer.class, new Transfer("a", null, 0)));
        assertEquals("cannot encode Maybe.text" + isNull, unwritable(Maybe.class, new Maybe(null)));
        assertEquals("cannot encode Tree(Branch).others[1]" + isNull,
            unwritable(Tree.class, new Branch(new Nothing(), Arrays.asList(new Nothing(), null))));
        assertEquals("cannot encode Names.names" + comparator,
            unwritable(Names.class, new Names(new TreeSet<>(Comparator.reverseOrder()))));
        assertEquals("cannot encode Prices.prices" + comparator,
            unwritable(Prices.class, new Prices(new TreeMap<>(Comparator.reverseOrder()))));
        assertEquals("cannot encode Touchies.set: its keys are not in their own order. Correct their compareTo, and " +
            "never change a key", unwritable(Touchies.class,
            new Touchies(new TreeSet<>(List.of(new Touchy(1), new Touchy(2))), new TreeMap<>())));
        for (final String text : List.of("a\ud83d", "a\ude00\ud83d", "a\ud83db"))
        {
            assertEquals("cannot encode String: the string has an unpaired surrogate at index 1. Do not cut a string " +
                "within a character, and use byte[] for what is no text", unwritable(String.class, text));
        }
    }

    @Test
    void shouldRefuseWrongArgumentsAsTheCallersMistake()
    {
        final Codec<Long> codec = Codec.of(Long.class);
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[2]);
        assertThrows(IndexOutOfBoundsException.class, () -> codec.decode(buffer, 1, 2, 0));
        assertThrows(IndexOutOfBoundsException.class, () -> codec.decode(buffer, 1, -1, 0));
        assertThrows(IllegalArgumentException.class, () -> codec.decode(buffer, 0, 1, -1));
        assertThrows(IllegalArgumentException.class, () -> codec.encode(1L, -1));
    }

    @Test
    void shouldDecodeCollectionsThatCannotBeChanged()
    {
        assertThrows(UnsupportedOperationException.class,
            Codec.of(Lists.class).decode(bytes("02 01 00")).lists()::clear);
        assertThrows(UnsupportedOperationException.class,
            Codec.of(Names.class).decode(bytes("02 01 00")).names()::clear);
        assertThrows(UnsupportedOperationException.class,
            Codec.of(Prices.class).decode(bytes("05 01 00 01 0a 02")).prices()::clear);
    }

    @Test
    void shouldLimitTheDepthAlikeInBothDirections()
    {
        Chain chain = new Chain(Optional.empty());
        for (int depth = 1; depth < 32; depth++)
        {
            chain = new Chain(Optional.of(chain));
        }
        final byte[] deepest = Codec.of(Chain.class).encode(chain);
        assertEquals(chain, Codec.of(Chain.class).decode(deepest));
        assertEquals("cannot encode Chain" + ".next".repeat(32) + ": the records are nested more than 32 deep. " +
            "Use a List in place of a long chain", unwritable(Chain.class, new Chain(Optional.of(chain))));
        assertTrue(malformed(Chain.class, framed(join(bytes("01"), deepest))).reason().endsWith("more than 32 deep"));
    }

    @Test
    void shouldLimitTheElementsOfAllCollectionsTogetherAlikeInBothDirections()
    {
        final List<Boolean> half = Collections.nCopies(MAX_ELEMENTS / 2 - 1, false);
        final byte[] halfBytes = framed(new byte[half.size()]);
        final byte[] most = Codec.of(Flags.class).encode(new Flags(List.of(half, half)));
        assertArrayEquals(framed(join(bytes("02"), join(halfBytes, halfBytes))), most);
        assertEquals(half.size(), Codec.of(Flags.class).decode(most).lists().getLast().size());
        assertEquals("cannot encode Flags.lists[2]: the collections have more than 1048576 elements together. Split " +
            "the value", unwritable(Flags.class, new Flags(List.of(List.of(), half, half))));
        assertTrue(malformed(Flags.class, framed(join(bytes("03 00"), join(halfBytes, halfBytes)))).reason()
            .endsWith("the collections have more than 1048576 elements together"));
    }

    record Flags(List<List<Boolean>> lists)
    {
    }

    @Test
    void shouldLimitTheRecordsAlikeInBothDirections()
    {
        final List<Empty> most = Collections.nCopies(65_535, new Empty());
        final Lists value = new Lists(List.of(most));
        assertEquals(value, Codec.of(Lists.class).decode(Codec.of(Lists.class).encode(value)));
        assertTrue(unwritable(Lists.class, new Lists(List.of(most, List.of(new Empty()))))
            .endsWith("more than 65536 records. Split the value"));
        assertTrue(malformed(Lists.class, framed(join(bytes("01"), framed(new byte[65_536])))).reason()
            .endsWith("more than 65536 records"));
    }

    record Envelope(byte[] inner)
    {
        Envelope
        {
            if (inner.length > 0)
            {
                Codec.of(Envelope.class).decode(inner);
            }
        }
    }

    @Test
    void shouldLimitTheDepthOfACodecThatAConstructorCalls()
    {
        byte[] nested = bytes("00");
        for (int depth = 1; depth < 32; depth++)
        {
            nested = framed(framed(nested));
        }
        assertTrue(Codec.of(Envelope.class).decode(nested).inner().length > 0);
        malformed(Envelope.class, framed(framed(nested)));
    }

    @Test
    void shouldLimitTheLengthAlikeInBothDirections()
    {
        final byte[] longest = Codec.of(byte[].class).encode(new byte[MAX_LENGTH - 4]);
        assertEquals(MAX_LENGTH, longest.length);
        assertEquals(MAX_LENGTH - 4, Codec.of(byte[].class).decode(longest).length);
        final byte[] tooLong = new byte[MAX_LENGTH - 3];
        assertEquals("cannot encode byte[]: the value has more than 16777216 bytes. Split the value",
            unwritable(byte[].class, tooLong));
        assertEquals("the value has more than 16777216 bytes", malformed(byte[].class, framed(tooLong)).reason());
    }

    @Test
    void shouldLimitDecimalsAlikeInBothDirections()
    {
        final BigInteger tooLarge = BigInteger.ONE.shiftLeft(4095);
        pin(BigDecimal.class, new BigDecimal(tooLarge.negate(), -1000), "cf 0f 80 04 80" + " 00".repeat(511));
        assertEquals("cannot encode BigDecimal: the decimal has the scale -1001 and 1 bits. Round it to a scale from " +
            "-1000 to 1000 and fewer than 4096 bits", unwritable(BigDecimal.class, new BigDecimal("1E+1001")));
        unwritable(BigDecimal.class, BigDecimal.valueOf(1, Integer.MIN_VALUE));
        unwritable(BigDecimal.class, new BigDecimal(tooLarge));
        malformed(BigDecimal.class, "d1 0f 01 01", "BigDecimal: after 2 bytes, a number is not from -1000 to 1000");
        malformed(BigDecimal.class, "00 81 04" + "01".repeat(513),
            "BigDecimal: after 3 bytes, a number is not from 1 to 512");
    }

    @Test
    void shouldNotLetNestedListsClaimTheSameBytes()
    {
        // Each of the lists claims an element for every byte that follows its count.
        byte[] nested = new byte[10_000];
        for (int depth = 0; depth < 30; depth++)
        {
            nested = framed(framed(nested));
        }
        malformed(Nest.class, nested);
        final long before = Samples.allocatedBytes();
        malformed(Nest.class, nested);
        assertTrue(Samples.allocatedBytes() - before < 15L * nested.length);
    }

    /** Puts the length in front, as a varint. */
    private static byte[] framed(final byte[] content)
    {
        final ByteArrayOutputStream length = new ByteArrayOutputStream();
        int rest = content.length;
        for (; rest > 0x7F; rest >>= 7)
        {
            length.write(rest | 0x80);
        }
        length.write(rest);
        return join(length.toByteArray(), content);
    }

    private static byte[] join(final byte[] first, final byte[] second)
    {
        return ByteBuffer.allocate(first.length + second.length).put(first).put(second).array();
    }
}
