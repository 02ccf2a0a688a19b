package io.ukehi.records;

import io.ukehi.records.Samples.Boxes;
import io.ukehi.records.Samples.Containers;
import io.ukehi.records.Samples.Plains;
import io.ukehi.records.Samples.Primitives;
import io.ukehi.records.Samples.Transfer;
import io.ukehi.records.Samples.Tree;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.ExpandableDirectByteBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.ukehi.records.RandomValues.comparable;
import static io.ukehi.records.Samples.allocatedBytes;
import static io.ukehi.records.Samples.hex;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** What holds for all values and all bytes. */
class CodecPropertiesTest
{
    @ParameterizedTest
    @ValueSource(classes = {Primitives.class, Boxes.class, Plains.class, Containers.class, Tree.class})
    <T> void shouldDecodeWhatItHasEncoded(final Class<T> type)
    {
        final Codec<T> codec = Codec.of(type);
        for (int seed = 0; seed < 300; seed++)
        {
            final T value = new RandomValues(seed).next(type);
            final byte[] bytes = codec.encode(value);
            final T decoded = codec.decode(bytes);
            assertEquals(comparable(value), comparable(decoded), "seed " + seed);
            assertArrayEquals(bytes, codec.encode(decoded), "seed " + seed);
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {Primitives.class, Boxes.class, Plains.class, Containers.class, Tree.class})
    <T> void shouldRefuseDamagedBytesUnlessTheyAreTheOnlyEncodingOfAValue(final Class<T> type)
    {
        final Codec<T> codec = Codec.of(type);
        int accepted = 0;
        for (int seed = 0; seed < 100; seed++)
        {
            final RandomValues random = new RandomValues(seed);
            final byte[] sound = codec.encode(random.next(type));
            for (int i = 0; i < 30; i++)
            {
                final byte[] bytes = random.damage(sound);
                final long before = allocatedBytes();
                final Optional<T> value = decoded(codec, bytes);
                // The JVM itself allocates when it links or compiles a method handle.
                assertTrue(allocatedBytes() - before < 2_000_000, () -> hex(bytes));
                if (value.isPresent())
                {
                    accepted++;
                    assertArrayEquals(bytes, codec.encode(value.get()), () -> hex(bytes));
                }
                decoded(codec.lenient(), bytes);
            }
        }
        assertTrue(accepted > 100 && accepted < 2900, "both outcomes occur: " + accepted);
    }

    @Test
    @org.junit.jupiter.api.Tag("long")
    void shouldRefuseBytesThatAreCutOrExtended()
    {
        final Codec<Tree> codec = Codec.of(Tree.class);
        for (int seed = 0; seed < 40; seed++)
        {
            final byte[] bytes = codec.encode(new RandomValues(seed).next(Tree.class));
            // The rest stays in the buffer, so a read beyond the length would succeed.
            final UnsafeBuffer buffer = new UnsafeBuffer(Arrays.copyOf(bytes, bytes.length + 1));
            IntStream.rangeClosed(0, bytes.length + 1).filter(length -> length != bytes.length).forEach(length ->
            {
                assertThrows(MalformedBytesException.class, () -> codec.decode(buffer, 0, length, 0));
                assertThrows(MalformedBytesException.class, () -> codec.lenient().decode(buffer, 0, length, 0));
            });
        }
    }

    @Test
    @org.junit.jupiter.api.Tag("long")
    void shouldWriteTheSameBytesIntoEveryKindOfBufferAndTouchNoOthers()
    {
        final Codec<Tree> codec = Codec.of(Tree.class);
        for (int seed = 0; seed < 100; seed++)
        {
            final Tree value = new RandomValues(seed).next(Tree.class);
            final byte[] expected = codec.encode(value);
            final int length = expected.length;
            for (final MutableDirectBuffer buffer : List.of(
                new UnsafeBuffer(new byte[length + 9], 6, length + 3),
                new UnsafeBuffer(ByteBuffer.allocateDirect(length + 3)),
                new ExpandableArrayBuffer(3),
                new ExpandableDirectByteBuffer(3)))
            {
                assertEquals(length, codec.encode(value, buffer, 3, 0));
                final byte[] found = new byte[length + 3];
                buffer.getBytes(0, found);
                assertEquals("00 00 00 " + hex(expected), hex(found));
                assertEquals(comparable(value), comparable(codec.decode(buffer, 3, length, 0)));
            }
            assertThrows(
                IndexOutOfBoundsException.class, () -> codec.encode(value, new UnsafeBuffer(new byte[length]), 1, 0));
        }
    }

    @Test
    void shouldEncodeValuesOfAnyLengthOneAfterTheOther()
    {
        final Codec<Transfer> codec = Codec.of(Transfer.class);
        for (final int around : new int[]{1 << 16, 1 << 7, 1 << 14, 1 << 8})
        {
            for (int length = around - 12; length < around + 3; length++)
            {
                final Transfer value = new Transfer("a".repeat(length), "\u00e9", length % 2);
                assertEquals(value, codec.decode(codec.encode(value)));
            }
        }
    }

    @Test
    void shouldServeSeveralThreadsAtOnce() throws Exception
    {
        final Codec<Transfer> codec = Codec.of(Transfer.class);
        final List<Callable<Long>> tasks = Stream.of("a", "bb", "ccc").<Callable<Long>>map(name -> () -> IntStream
            .range(0, 50_000).mapToObj(i -> new Transfer(name, name + i, i))
            .filter(value -> !value.equals(codec.decode(codec.encode(value)))).count()).toList();
        try (ExecutorService threads = Executors.newFixedThreadPool(tasks.size()))
        {
            for (final Future<Long> wrong : threads.invokeAll(tasks))
            {
                assertEquals(0, wrong.get());
            }
        }
    }

    private record Envelope(byte[] letter, long number)
    {
        Envelope
        {
            Codec.of(String.class).decode(letter);
        }

        @Override
        public byte[] letter()
        {
            return Codec.of(String.class).encode(Codec.of(String.class).decode(letter));
        }
    }

    @Test
    void shouldLetConstructorsAndAccessorsUseCodecs()
    {
        final Codec<Envelope> codec = Codec.of(Envelope.class);
        final byte[] bytes = codec.encode(new Envelope(Codec.of(String.class).encode("a"), 1));
        assertEquals("04 02 01 61 02", hex(bytes));
        assertEquals(1, codec.decode(bytes).number());
        assertThrows(MalformedBytesException.class, () -> codec.decode(Arrays.copyOf(bytes, bytes.length + 1)));
    }

    @Test
    void shouldAllocateOnlyTheDecodedValues()
    {
        final Codec<Transfer> codec = Codec.of(Transfer.class);
        final KeyCodec<Transfer> keys = KeyCodec.of(Transfer.class);
        final Transfer value = new Transfer("alice", "bob", 1_000_000);
        final UnsafeBuffer buffer = new UnsafeBuffer(ByteBuffer.allocateDirect(64));
        final byte[] name = {'b', 'o', 'b'};
        final Object[] kept = new Object[1];
        final long own = bytesForEach(() ->
            kept[0] = new Transfer(new String(name, UTF_8), new String(name, UTF_8), 1));
        for (final Codec<Transfer> each : List.of(codec, keys))
        {
            final int length = each.encode(value, buffer, 0, 0);
            assertEquals(0, bytesForEach(() -> each.encode(value, buffer, 0, 0)));
            assertEquals(own, bytesForEach(() -> kept[0] = each.decode(buffer, 0, length, 0)));
        }
    }

    /** The least of some rounds, because the JVM allocates when it links and compiles. */
    private static long bytesForEach(final Runnable call)
    {
        long least = Long.MAX_VALUE;
        for (int round = 0; round < 5; round++)
        {
            final long before = allocatedBytes();
            for (int i = 0; i < 1000; i++)
            {
                call.run();
            }
            least = Math.min(least, (allocatedBytes() - before) / 1000);
        }
        return least;
    }

    static <T> Optional<T> decoded(final Codec<T> codec, final byte[] bytes)
    {
        try
        {
            return Optional.of(codec.decode(bytes));
        }
        catch (final MalformedBytesException ex)
        {
            return Optional.empty();
        }
    }
}
