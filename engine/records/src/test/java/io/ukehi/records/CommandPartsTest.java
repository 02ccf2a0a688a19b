package io.ukehi.records;

import static io.ukehi.records.Samples.hex;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.observe.CommandParts;
import io.ukehi.records.Samples.Chain;
import io.ukehi.records.Samples.Containers;
import io.ukehi.records.Samples.Side;
import io.ukehi.records.Samples.Transfer;
import io.ukehi.records.Samples.Tree;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A lookahead turns the bytes of a command into those of keys, without the command's classes. */
class CommandPartsTest
{
    record Wide(
        boolean a, String b, byte c, Short d, char e, int f, long g, Instant h, Duration i, Side j, UUID k,
        LocalDate l, LocalTime m, LocalDateTime n) {}

    record Batch(double weight, BigDecimal fee, Optional<Long> payer, List<Transfer> transfers, int last) {}

    private final int[] places = new int[CommandParts.MAX_PARTS];

    private static CommandParts partsOf(final Class<?> type)
    {
        return ((DerivedCodec<?>)Codec.of(type)).format.newParts();
    }

    /** The bytes that each part has in a key. */
    private List<String> split(final CommandParts parts, final byte[] value)
    {
        final int length = Math.min(value.length, CommandParts.MAX_COMMAND_LENGTH);
        final byte[] command = Arrays.copyOf(value, length + Long.BYTES);
        Arrays.fill(command, length, command.length, (byte)(value.length % 2 - 1));
        final List<String> keys = new ArrayList<>();
        final int count = parts.split(command, length, null, places);
        for (int part = 0; part < count; part++)
        {
            final byte[] key = new byte[256];
            final int end = parts.putIntoKey(command, part, places[part], key, 3);
            keys.add(end < 0 ? "too long" : hex(Arrays.copyOfRange(key, 3, end)));
        }
        return keys;
    }

    @Test
    void shouldGiveEachKindOfComponentTheBytesOfItsKey()
    {
        final CommandParts parts = partsOf(Wide.class);
        int compared = 0;
        for (int seed = 0; seed < 500; seed++)
        {
            final Wide value = new RandomValues(seed).next(Wide.class);
            if (value.b.indexOf(0) < 0 && value.b.length() < 50)
            {
                compared++;
                assertEquals(hex(KeyCodec.of(Wide.class).encode(value)),
                    String.join(" ", split(parts, Codec.of(Wide.class).encode(value))), value::toString);
            }
        }
        assertTrue(compared > 100);
    }

    @Test
    void shouldGiveTheElementsOfACollectionTheSamePlaces()
    {
        final Batch batch = new Batch(1.5, new BigDecimal("0.25"), Optional.of(1L),
            List.of(new Transfer("a", "b", 0), new Transfer("c", "d", 2)), 3);

        assertEquals(
            List.of("80 00 00 00 00 00 00 01", "61 00 00", "62 00 00", "63 00 00", "64 00 00",
            "80 00 00 00 00 00 00 02", "80 00 00 03"),
            split(partsOf(Batch.class), Codec.of(Batch.class).encode(batch)));
        assertEquals("[0, 1, 2, 1, 2, 3, 4]", Arrays.toString(Arrays.copyOf(places, 7)));
    }

    @ParameterizedTest
    @ValueSource(classes = {Wide.class, Batch.class, Containers.class, Tree.class, Chain.class, String.class})
    <T> void shouldStayWithinItsArraysWithAnyBytes(final Class<T> type)
    {
        final CommandParts parts = partsOf(type);
        for (int seed = 0; seed < 200; seed++)
        {
            final RandomValues random = new RandomValues(seed);
            final byte[] sound = Codec.of(type).encode(random.next(type));
            for (int i = 0; i < 30; i++)
            {
                final byte[] cut = Arrays.copyOf(sound, i * sound.length / 29);
                for (final byte[] bytes : List.of(random.damage(sound), cut))
                {
                    assertTrue(split(parts, bytes).size() <= bytes.length, () -> hex(bytes));
                }
            }
        }
    }
}
