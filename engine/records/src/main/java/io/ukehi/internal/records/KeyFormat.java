package io.ukehi.internal.records;

import io.ukehi.internal.bounded.Memory;
import java.util.UUID;

/**
 * Builds the coders of a key, whose bytes have the order of the values. Numbers have a fixed length, the highest byte
 * first, and their sign bit inverted. Strings and arrays write a zero as {@code 00 FF}, and end with {@code 00 00}. So
 * no value's bytes begin with another value's bytes, and a record can simply join its components.
 */
final class KeyFormat
{
    private static final int ESCAPED_ZERO = 0x00FF;
    private static final int END = 0x0000;
    private static final OfInteger OF_LONG = new OfInteger(Plain.LONG, Long.BYTES, Long.MIN_VALUE);

    private KeyFormat()
    {
    }

    static Coder coderOf(final Shape shape, final String path)
    {
        return switch (shape)
        {
            case final Plain plain -> ofPlain(plain, path);
            case final Shape.EnumOf constants ->
            {
                Derivation.requireOrderOfTags(constants, path);
                yield new EnumCoder(constants, true);
            }
            case final Shape.RecordOf record -> ofRecord(record, path);
            case final Shape.SealedOf members -> throw refusal(path, "a sealed interface");
            case final Shape.OptionalOf optional -> throw refusal(path, "an Optional");
            default -> throw refusal(path, "a collection");
        };
    }

    /** As {@link Format#putPlainKey}. */
    static int putPlain(final String text, final byte[] target)
    {
        final int length = text.length();
        // A zero needs an escape.
        if (length > target.length - Short.BYTES - Long.BYTES || !Ascii.narrow(text, 0, length, target, 0) ||
            !Ascii.isAsciiWithoutZero(target, 0, length))
        {
            return Format.NOT_PLAIN;
        }
        Memory.putWord(target, length, END);
        return length + Short.BYTES;
    }

    private static Coder ofRecord(final Shape.RecordOf shape, final String path)
    {
        Derivation.requireNoAdditions(shape, path);
        return new RecordCoder(false).bind(shape, component ->
        {
            final String at = path + "." + component.name();
            if (component.shape().declarations().stream().anyMatch(within -> within == shape))
            {
                throw refusal(at, "a record that contains itself");
            }
            return coderOf(component.shape(), at);
        });
    }

    private static Coder ofPlain(final Plain kind, final String path)
    {
        return switch (kind)
        {
            case BOOLEAN -> new PlainCoders.OfFlag(kind);
            case BYTE -> new OfInteger(kind, Byte.BYTES, Byte.MIN_VALUE);
            case SHORT -> new OfInteger(kind, Short.BYTES, Short.MIN_VALUE);
            case CHAR -> new OfInteger(kind, Character.BYTES, Character.MIN_VALUE);
            case INT -> new OfInteger(kind, Integer.BYTES, Integer.MIN_VALUE);
            case LONG -> OF_LONG;
            case STRING -> new OfString();
            case BYTES -> new OfBytes();
            case INSTANT, DURATION, LOCAL_DATE_TIME -> new OfTime(kind);
            case LOCAL_DATE -> new PlainCoders.OfDate(OF_LONG);
            case LOCAL_TIME -> new PlainCoders.OfTimeOfDay(OF_LONG);
            case UUID -> new PlainCoders.OfUuid(Long.MIN_VALUE);
            case FLOAT, DOUBLE, DECIMAL -> throw Derivation.refusal(
                path, "a key cannot be or contain a " + kind.type.getSimpleName(), "Use a long of the smallest unit");
        };
    }

    private static IllegalArgumentException refusal(final String path, final String what)
    {
        return Derivation.refusal(path, "a key cannot be or contain " + what,
            "Use integers, booleans, strings, byte[], enumerations, Instant, Duration, LocalDate, LocalTime, " +
            "LocalDateTime, UUID, or a record of these");
    }

    /** The distance from the type's lowest value is the number with its sign bit inverted. */
    private record OfInteger(Plain kind, int length, long lowest) implements Coder.OfBits
    {
        @Override
        public void writeBits(final Output out, final long bits)
        {
            out.putFixed(bits - lowest, length);
        }

        @Override
        public long readBits(final Input in)
        {
            return (in.getFixed(length) & -1L >>> -length * Byte.SIZE) + lowest;
        }
    }

    private record OfTime(Plain kind) implements Coder
    {
        @Override
        public void write(final Output out, final Object value)
        {
            out.putLong(PlainCoders.seconds(value) ^ Long.MIN_VALUE);
            out.putInt(PlainCoders.nanos(value));
        }

        @Override
        public Object read(final Input in)
        {
            return PlainCoders.time(
                kind, in, in.getLong() ^ Long.MIN_VALUE, in.within(in.getInt(), 0, PlainCoders.MAX_NANOS));
        }
    }

    private record OfString() implements Coder
    {
        @Override
        public void write(final Output out, final Object value)
        {
            final String text = (String)value;
            int from = 0;
            for (int zero = text.indexOf(0); zero >= 0; zero = text.indexOf(0, from))
            {
                out.putUtf8(text, from, zero);
                out.putShort(ESCAPED_ZERO);
                from = zero + 1;
            }
            out.putUtf8(text, from, text.length());
            out.putShort(END);
        }

        @Override
        public Object read(final Input in)
        {
            int length = 0;
            while (0 != in.peek(length))
            {
                length++;
            }
            if (0 != in.peek(length + 1))
            {
                final byte[] bytes = readEscaped(in);
                return in.toString(bytes, 0, bytes.length);
            }
            final String text = in.getString(length);
            in.getShort();
            return text;
        }
    }

    private record OfBytes() implements Coder
    {
        @Override
        public void write(final Output out, final Object value)
        {
            for (final byte next : (byte[])value)
            {
                if (0 == next)
                {
                    out.putShort(ESCAPED_ZERO);
                }
                else
                {
                    out.putByte(next);
                }
            }
            out.putShort(END);
        }

        @Override
        public Object read(final Input in)
        {
            return readEscaped(in);
        }
    }

    private static byte[] readEscaped(final Input in)
    {
        int length = 0;
        for (int at = 0; 0 != in.peek(at) || 0 != in.peek(at + 1); length++)
        {
            at += 0 == in.peek(at) ? 2 : 1;
        }
        final byte[] bytes = new byte[length];
        for (int i = 0; i < length; i++)
        {
            bytes[i] = in.getByte();
            if (0 == bytes[i] && (byte)ESCAPED_ZERO != in.getByte())
            {
                throw in.fault("a zero in a key is followed by neither 00 nor FF");
            }
        }
        in.getShort();
        return bytes;
    }
}
