package io.ukehi.records;

import static io.ukehi.records.Samples.bytes;
import static io.ukehi.records.Samples.hex;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.records.Samples.Colour;
import io.ukehi.records.Samples.Empty;
import io.ukehi.records.Samples.Side;
import io.ukehi.records.Samples.Transfer;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyCodecTest
{
    record Inner(byte[] bytes, Side side, Empty nothing) {}

    record Wide(boolean a, String b, Inner c, byte d, Short e, char f, int g, long h, Instant i, Duration j, UUID k) {}

    record Texts(String first, String second, byte[] third) {}

    private static <K> void pin(final Class<K> type, final K key, final String expected)
    {
        assertEquals(expected, hex(KeyCodec.of(type).encode(key)));
        assertEquals(RandomValues.comparable(key), RandomValues.comparable(KeyCodec.of(type).decode(bytes(expected))));
    }

    @Test
    void shouldKeepTheBytesOfEachType()
    {
        pin(boolean.class, true, "01");
        pin(byte.class, (byte)-1, "7f");
        pin(short.class, (short)1, "80 01");
        pin(char.class, '\uff00', "ff 00");
        pin(int.class, Integer.MIN_VALUE, "00 00 00 00");
        pin(long.class, 258L, "80 00 00 00 00 00 01 02");
        pin(String.class, "a\u00e9", "61 c3 a9 00 00");
        pin(String.class, "", "00 00");
        pin(String.class, "\u0001a\u007f", "01 61 7f 00 00");
        pin(String.class, "\u0080", "c2 80 00 00");
        pin(String.class, "a\0", "61 00 ff 00 00");
        pin(byte[].class, new byte[]{0, -1}, "00 ff ff 00 00");
        pin(Side.class, Side.BOTH, "9c 40");
        pin(Instant.class, Instant.ofEpochSecond(1, 2), "80 00 00 00 00 00 00 01 00 00 00 02");
        pin(Duration.class, Duration.ofSeconds(-1), "7f ff ff ff ff ff ff ff 00 00 00 00");
        pin(LocalDate.class, LocalDate.parse("1969-12-31"), "7f ff ff ff ff ff ff ff");
        pin(LocalTime.class, LocalTime.parse("00:00:01"), "80 00 00 00 3b 9a ca 00");
        pin(LocalDateTime.class, LocalDateTime.of(1970, 1, 1, 0, 1, 0, 2), "80 00 00 00 00 00 00 3c 00 00 00 02");
        pin(UUID.class, new UUID(1, -1), "80 00 00 00 00 00 00 01 7f ff ff ff ff ff ff ff");
        pin(Transfer.class, new Transfer("a", "", 0), "61 00 00 00 00 80 00 00 00 00 00 00 00");
    }

    @ParameterizedTest
    @ValueSource(classes = {boolean.class, byte.class, short.class, char.class, int.class, long.class, String.class,
        byte[].class, Side.class, Instant.class, Duration.class, UUID.class, Texts.class, Wide.class,
        LocalDate.class, LocalTime.class, LocalDateTime.class})
    <K> void shouldSortBytesAsTheKeysSort(final Class<K> type)
    {
        final KeyCodec<K> codec = KeyCodec.of(type);
        final RandomValues random = new RandomValues(1);
        final List<K> keys = Stream.generate(() -> random.next(type)).limit(400).sorted(KeyCodecTest::compare).toList();
        for (int i = 1; i < keys.size(); i++)
        {
            final byte[] bytes = codec.encode(keys.get(i));
            assertEquals(
                Integer.signum(compare(keys.get(i - 1), keys.get(i))),
                Integer.signum(Arrays.compareUnsigned(codec.encode(keys.get(i - 1)), bytes)),
                () -> hex(bytes));
            assertEquals(0, compare(keys.get(i), codec.decode(bytes)), () -> hex(bytes));
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {Texts.class, Wide.class, Samples.Dates.class})
    <K> void shouldRefuseCutBytesAndAcceptDamagedOnesOnlyAsTheEncodingOfAKey(final Class<K> type)
    {
        final KeyCodec<K> codec = KeyCodec.of(type);
        for (int seed = 0; seed < 100; seed++)
        {
            final RandomValues random = new RandomValues(seed);
            final byte[] sound = codec.encode(random.next(type));
            for (int i = 0; i < 30; i++)
            {
                final byte[] bytes = random.damage(sound);
                CodecPropertiesTest.decoded(codec, bytes)
                    .ifPresent(key -> assertEquals(hex(bytes), hex(codec.encode(key))));
                final int length = i * sound.length / 30;
                assertThrows(MalformedBytesException.class, () -> codec.decode(new UnsafeBuffer(sound), 0, length, 0));
            }
        }
    }

    @Test
    void shouldHaveExactlyTheKeysWithTheFirstComponentsInTheRangeOfAPrefix()
    {
        final KeyCodec<Texts> codec = KeyCodec.of(Texts.class);
        final RandomValues random = new RandomValues(2);
        final TreeMap<byte[], Texts> table = new TreeMap<>(Arrays::compareUnsigned);
        Stream.generate(() -> random.next(Texts.class)).limit(300).forEach(key -> table.put(codec.encode(key), key));
        for (final Texts key : table.values())
        {
            final byte[] one = codec.prefix(key.first());
            assertEquals(
                table.values().stream().filter(other -> other.first().equals(key.first())).toList(),
                List.copyOf(table.subMap(one, KeyCodec.endOf(one)).values()));
            final byte[] two = codec.prefix(key.first(), key.second());
            assertEquals(
                table.values().stream()
                    .filter(other -> other.first().equals(key.first()) && other.second().equals(key.second())).toList(),
                List.copyOf(table.subMap(two, KeyCodec.endOf(two)).values()));
            assertArrayEquals(codec.encode(key), codec.prefix(key.first(), key.second(), key.third()));
        }
    }

    record Shop(int region, String name) {}

    record Shelf(Shop shop, int row) {}

    record Box(Shelf shelf, long number) {}

    @Test
    void shouldTakeTheFirstComponentsOfANestedRecordAsAPrefix()
    {
        final KeyCodec<Box> codec = KeyCodec.of(Box.class);
        final Shop shop = new Shop(1, "a");

        assertEquals("80 00 00 01", hex(codec.prefix(1)));
        assertEquals("80 00 00 01 61 00 00", hex(codec.prefix(shop)));
        assertArrayEquals(codec.prefix(new Shelf(shop, 2)), codec.prefix(shop, 2));
        assertArrayEquals(codec.encode(new Box(new Shelf(shop, 2), 3)), codec.prefix(1, "a", 2, 3L));
        assertEquals("cannot encode Box.shelf.shop.name: the prefix has a value of the class Long. Pass one of the " +
            "class String", refusal(() -> codec.prefix(1, 3L)));
        assertEquals("cannot encode Box: the prefix has 4 values. Pass at most the 3 components",
            refusal(() -> codec.prefix(shop, 2, 3L, 4)));
    }

    @Test
    void shouldEndARangeAtTheNextHigherBytes()
    {
        assertEquals("01 80", hex(KeyCodec.endOf(bytes("01 7f ff ff"))));
        assertNull(KeyCodec.endOf(bytes("ff ff")));
        assertNull(KeyCodec.endOf(KeyCodec.of(Texts.class).prefix()));
    }

    @Test
    void shouldSayWhatIsWrongWithAPrefix()
    {
        final KeyCodec<Transfer> codec = KeyCodec.of(Transfer.class);
        assertEquals("cannot encode Transfer.amount: the prefix has a value of the class Integer. Pass one of the " +
            "class Long", refusal(() -> codec.prefix("a", "b", 1)));
        assertEquals("cannot encode Transfer: the prefix has 4 values. Pass at most the 3 components",
            refusal(() -> codec.prefix("a", "b", 1L, 2L)));
        assertTrue(refusal(() -> codec.prefix("a", null)).startsWith("cannot encode Transfer.to: it is null"));
        assertEquals("cannot encode String: only a record has a prefix. Encode whole keys as the ends of the range",
            refusal(() -> KeyCodec.of(String.class).prefix("a")));
    }

    record Priced(String name, java.math.BigDecimal price) {}

    record Grown(String name, @Since(1) int number) {}

    record Ring(String name, Link link) {}

    record Link(Ring ring) {}

    record Listed(List<String> names) {}

    @Test
    void shouldRefuseTypesThatCannotBeKeys()
    {
        final String start = "cannot derive a codec for ";
        final String remedy =
            ". Use integers, booleans, strings, byte[], enumerations, Instant, Duration, LocalDate, LocalTime, " +
            "LocalDateTime, UUID, or a record of these";
        Map.of(
            Priced.class, "Priced.price: a key cannot be or contain a BigDecimal. Use a long of the smallest unit",
            double.class, "double: a key cannot be or contain a Double. Use a long of the smallest unit",
            Listed.class, "Listed.names: a key cannot be or contain a collection" + remedy,
            Samples.Tree.class, "Tree: a key cannot be or contain a sealed interface" + remedy,
            FormatTest.Maybe.class, "Maybe.text: a key cannot be or contain an Optional" + remedy,
            Ring.class, "Ring.link: a key cannot be or contain a record that contains itself" + remedy,
            Colour.class, "Colour: Colour is a key, but its tags [7, 0, 300] do not rise. Declare its constants in " +
                "the order of their tags",
            Grown.class, "Grown: Grown is part of a key, and a key cannot gain components. Put the new component " +
                "into the value, or use a new table or map with a new type of key")
            .forEach((type, message) -> assertEquals(start + message, refusal(() -> KeyCodec.of(type))));
    }

    private static String refusal(final Runnable call)
    {
        return assertThrows(IllegalArgumentException.class, call::run).getMessage();
    }

    /** The documented order, without bytes. */
    @SuppressWarnings("unchecked")
    private static int compare(final Object left, final Object right)
    {
        return switch (left)
        {
            case final String text ->
                Arrays.compare(text.codePoints().toArray(), ((String)right).codePoints().toArray());
            case final byte[] bytes -> Arrays.compareUnsigned(bytes, (byte[])right);
            case final Record record -> Arrays.compare(
                RandomValues.components(left).toArray(), RandomValues.components(right).toArray(),
                KeyCodecTest::compare);
            default -> ((Comparable<Object>)left).compareTo(right);
        };
    }
}
