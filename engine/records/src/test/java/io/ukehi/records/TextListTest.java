package io.ukehi.records;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.fail;

import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** A list that keeps its bytes behaves as any other decoded list does. */
class TextListTest
{
    record Tagged(List<String> tags, int number) {}

    private final Codec<Tagged> codec = Codec.of(Tagged.class);

    private List<String> decoded(final String... tags)
    {
        return codec.decode(codec.encode(new Tagged(List.of(tags), 0))).tags();
    }

    @Test
    void shouldEqualItsStringsAndHaveTheirBytes()
    {
        for (final String text : List.of("", "\0", "\u00e9", "x".repeat(127), "x".repeat(128), "x".repeat(300)))
        {
            final List<String> expected = List.of("a", text, "");
            final List<String> list = decoded("a", text, "");

            assertArrayEquals(codec.encode(new Tagged(expected, 7)), codec.encode(new Tagged(list, 7)));
            assertEquals(expected, list);
            assertEquals(expected.hashCode(), list.hashCode());
            assertEquals(expected.reversed(), list.reversed());
        }
    }

    @Test
    void shouldAcceptCorruptBytesOnlyAsTheEncodingOfItsStrings()
    {
        final RandomValues random = new RandomValues(1);
        for (int i = 0; i < 5000; i++)
        {
            final byte[] bytes = random.damage(codec.encode(new Tagged(List.of("ab", "", "c"), i % 2)));
            CodecPropertiesTest.decoded(codec, bytes).ifPresent(
                value -> assertArrayEquals(bytes, codec.encode(new Tagged(List.copyOf(value.tags), value.number))));
        }
    }

    @Test
    void shouldRefuseEvenChangesWithoutAnEffect()
    {
        final List<Consumer<List<String>>> changes = List.of(
            list -> list.remove("b"), list -> list.addAll(List.of()), list -> list.addAll(0, List.of()),
            list -> list.removeAll(List.of()), list -> list.retainAll(list), list -> list.removeIf(String::isEmpty),
            list -> list.sort((left, right) -> fail()), list -> list.replaceAll(text -> fail()),
            list -> list.subList(0, 0).clear(), List::clear, List::removeFirst);
        for (final List<String> list : List.of(decoded("\u00e9", "c"), decoded("a", "c")))
        {
            changes.forEach(change -> assertThrows(UnsupportedOperationException.class, () -> change.accept(list)));
        }
    }
}
