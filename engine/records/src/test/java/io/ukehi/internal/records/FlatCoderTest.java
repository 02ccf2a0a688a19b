package io.ukehi.internal.records;

import io.ukehi.records.Codec;
import io.ukehi.records.MalformedBytesException;
import io.ukehi.records.Since;
import io.ukehi.records.Tag;
import java.lang.reflect.AnnotatedElement;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Holds the flat coders against the general ones, which define the format. */
class FlatCoderTest
{
    private static final Marks MARKS = new Marks()
    {
        @Override
        public Integer tag(final AnnotatedElement element)
        {
            return element.isAnnotationPresent(Tag.class) ? element.getAnnotation(Tag.class).value() : null;
        }

        @Override
        public Integer since(final AnnotatedElement element)
        {
            return null;
        }
    };
    private static final List<String> TEXTS = List.of("", "a", "\0", "account-17", "x".repeat(126), "Z\u00fcrich");

    private sealed interface Command
    {
    }

    @Tag(1)
    private record Empty() implements Command
    {
    }

    @Tag(2)
    private record Numbers(long wide, int middle, short narrow, boolean flag) implements Command
    {
    }

    @Tag(127)
    private record Texts(String first, int number, String last) implements Command
    {
    }

    @Tag(128)
    private record LongTag(long number) implements Command
    {
    }

    @Tag(3)
    private record Widest(
        long a, long b, long c, long d, long e, long f, long g, long h, long i, long j, long k, long l)
        implements Command
    {
    }

    @Tag(4)
    private record Positive(long number) implements Command
    {
        Positive
        {
            if (number <= 0)
            {
                throw new IllegalArgumentException("not positive");
            }
        }
    }

    private record Grown(long old, @Since(1) long added)
    {
    }

    /** Its constructor decodes a value of a later version than its own. */
    private record Decoding(long number)
    {
        Decoding
        {
            number += Codec.of(Grown.class).decode(new UnsafeBuffer(new byte[]{2, 2, 4}), 0, 3, 1).added();
        }
    }

    private record Endless(long number)
    {
        Endless
        {
            Codec.of(Endless.class).decode(new UnsafeBuffer(new byte[]{0}), 0, 1, 0);
        }
    }

    private record Encoding(long first, long second)
    {
        @Override
        public long second()
        {
            return Codec.of(Long.class).encode(Long.MAX_VALUE, new UnsafeBuffer(new byte[16]), 0, 0);
        }
    }

    private final SplittableRandom random = new SplittableRandom(83);

    private long number()
    {
        return 0 == random.nextInt(4) ? 0 : random.nextLong() >> random.nextInt(Long.SIZE);
    }

    private Numbers numbers()
    {
        return new Numbers(number(), (int)number(), (short)number(), random.nextBoolean());
    }

    private Command command()
    {
        return switch (random.nextInt(6))
        {
            case 0 -> new Empty();
            case 1 -> new LongTag(number());
            case 2 -> new Widest(1, 0, 0, 0, number(), 0, 0, 0, 0, 0, number(), number());
            case 3 -> numbers();
            default -> new Texts(
                TEXTS.get(random.nextInt(TEXTS.size())), (int)number(), TEXTS.get(random.nextInt(TEXTS.size())));
        };
    }

    private static byte[] bytesByCoder(final Coder coder, final Object value)
    {
        final Output out = new Output().open(0);
        coder.write(out, value);
        return Arrays.copyOf(out.bytes(), out.length());
    }

    /** Returns the message for malformed bytes. */
    private static Object readByCoder(final Coder coder, final byte[] bytes, final int length)
    {
        final Input in = Input.ofThread(null).withRoomFor(length);
        System.arraycopy(bytes, 0, in.bytes(), 0, length);
        in.open(length, 0, false);
        try
        {
            final Object value = coder.read(in);
            return in.remaining() > 0 ? "bytes are left" : value;
        }
        catch (final Fault fault)
        {
            return fault.getMessage();
        }
        finally
        {
            in.close();
        }
    }

    private static Object readFlat(final FlatCoder flat, final byte[] bytes, final int length) throws Throwable
    {
        try
        {
            return flat.read(bytes, 0, length);
        }
        catch (final Fault fault)
        {
            return fault.getMessage();
        }
    }

    /** Random bytes follow the value, as those of an earlier one do in a thread's array. */
    private void checkReading(final Class<?> type, final Supplier<Object> values) throws Throwable
    {
        final Shape shape = Derivation.shapeOf(type, MARKS);
        final Coder coder = ValueFormat.coderOf(shape);
        final FlatCoder flat = FlatCoder.of(shape);
        int readCount = 0;
        for (int i = 0; i < 100_000; i++)
        {
            final byte[] valid = bytesByCoder(coder, values.get());
            final int length = Math.max(0, valid.length + (0 == i % 4 ? random.nextInt(-2, 3) : 0));
            final byte[] bytes = new byte[length + Long.BYTES];
            random.nextBytes(bytes);
            System.arraycopy(valid, 0, bytes, 0, Math.min(length, valid.length));
            for (int changes = random.nextInt(4); changes > 0; changes--)
            {
                final int at = random.nextInt(length + 1);
                final int[] choices = {0, 1, 0x80, bytes[at] + 1, bytes[at] ^ 0x80, length - at - 1, random.nextInt()};
                bytes[at] = (byte)choices[random.nextInt(choices.length)];
            }
            final Object value = readFlat(flat, bytes, length);
            if (null != value)
            {
                assertEquals(readByCoder(coder, bytes, length), value, () -> Arrays.toString(bytes));
                readCount++;
            }
        }
        assertTrue(readCount > 10_000, "only " + readCount + " values were flat");
    }

    @Test
    void shouldReadOnlyWhatTheCoderReadsAlike() throws Throwable
    {
        checkReading(Command.class, this::command);
        checkReading(Numbers.class, this::numbers);
        checkReading(Long.class, this::number);
    }

    private void checkWriting(final Object value, final int count, final Supplier<Object> others)
        throws Throwable
    {
        final Shape shape = Derivation.shapeOf(value.getClass(), MARKS);
        final Coder coder = ValueFormat.coderOf(shape);
        final FlatCoder flat = FlatCoder.of(shape);
        final byte[] bytes = new byte[Limits.FIRST_ARRAY_LENGTH];
        for (int i = 0; i <= count; i++)
        {
            final Object next = 0 == i ? value : others.get();
            assertArrayEquals(bytesByCoder(coder, next), Arrays.copyOf(bytes, flat.write(next, bytes)), next::toString);
        }
    }

    @Test
    void shouldWriteTheBytesOfTheCoder() throws Throwable
    {
        final long m = Long.MIN_VALUE;
        checkWriting(new Numbers(0, 0, (short)0, false), 20_000, this::numbers);
        checkWriting(m, 20_000, this::number);
        checkWriting(new Empty(), 0, null);
        checkWriting(new Widest(m, m, m, m, m, m, m, m, m, m, m, m), 0, null);
    }

    private static <T> T decode(final Class<T> type, final int version, final byte... bytes)
    {
        return Codec.of(type).decode(new UnsafeBuffer(bytes), 0, bytes.length, version);
    }

    @Test
    void shouldNameTheRecordWhoseConstructorRefuses()
    {
        assertEquals(
            "cannot decode Command(Positive): the constructor of a record refuses its components: " +
            "java.lang.IllegalArgumentException: not positive",
            assertThrows(MalformedBytesException.class, () -> decode(Command.class, 0, (byte)4, (byte)0)).getMessage());
    }

    @Test
    void shouldKeepAConstructorWithinTheVersionAndTheDepth()
    {
        assertEquals(2, decode(Decoding.class, 1, (byte)0).number());
        assertThrows(MalformedBytesException.class, () -> decode(Decoding.class, 0, (byte)0));

        int depth = 0;
        Throwable cause = assertThrows(MalformedBytesException.class, () -> decode(Endless.class, 0, (byte)0));
        for (; null != cause.getCause(); depth++)
        {
            cause = cause.getCause();
        }
        assertEquals(Limits.MAX_DEPTH, depth);
    }

    @Test
    void shouldLetAnAccessorUseACodec()
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[3]);
        assertEquals(3, Codec.of(Encoding.class).encode(new Encoding(1, 0), buffer, 0, 0));
        assertArrayEquals(new byte[]{2, 2, 20}, buffer.byteArray());
    }
}
