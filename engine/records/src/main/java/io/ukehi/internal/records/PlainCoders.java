package io.ukehi.internal.records;

import static java.time.ZoneOffset.UTC;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.UUID;

/** The coders of the plain types in values. The manual's internals/formats.md has the table of their bytes. */
final class PlainCoders
{
    static final int MAX_NANOS = 999_999_999;

    /** A long can have each number with so many decimal digits. */
    private static final int MAX_LONG_DIGITS = 18;
    private static final long MIN_LOCAL_SECONDS = LocalDateTime.MIN.toEpochSecond(UTC);
    private static final long MAX_LOCAL_SECONDS = LocalDateTime.MAX.toEpochSecond(UTC);
    private static final long MIN_DAY = LocalDate.MIN.toEpochDay();
    private static final long MAX_DAY = LocalDate.MAX.toEpochDay();

    private PlainCoders()
    {
    }

    static Coder of(final Plain kind)
    {
        return switch (kind)
        {
            case BOOLEAN -> new OfFlag(kind);
            case BYTE, FLOAT, DOUBLE, CHAR -> new OfOtherBits(kind);
            case SHORT -> new OfInteger(kind, Short.MIN_VALUE, Short.MAX_VALUE);
            case INT -> new OfInteger(kind, Integer.MIN_VALUE, Integer.MAX_VALUE);
            case LONG -> new OfInteger(kind, Long.MIN_VALUE, Long.MAX_VALUE);
            case STRING -> new OfString();
            case BYTES -> new OfBytes();
            case INSTANT, DURATION, LOCAL_DATE_TIME -> new OfTime(kind);
            case LOCAL_DATE -> new OfDate((Coder.OfBits)of(Plain.LONG));
            case LOCAL_TIME -> new OfTimeOfDay((Coder.OfBits)of(Plain.LONG));
            case UUID -> new OfUuid(0);
            case DECIMAL -> new OfDecimal();
        };
    }

    record OfFlag(Plain kind) implements Coder.OfBits
    {
        @Override
        public void writeBits(final Output out, final long bits)
        {
            out.putByte((int)bits);
        }

        @Override
        public long readBits(final Input in)
        {
            return in.getFlag() ? 1 : 0;
        }
    }

    private record OfInteger(Plain kind, long min, long max) implements Coder.OfBits
    {
        @Override
        public void writeBits(final Output out, final long bits)
        {
            out.putSigned(bits);
        }

        @Override
        public long readBits(final Input in)
        {
            return in.getSigned(min, max);
        }

        /** The inherited method would make two more calls through the interface. */
        @Override
        public void write(final Output out, final Object value)
        {
            out.putSigned(((Number)value).longValue());
        }
    }

    private record OfOtherBits(Plain kind) implements Coder.OfBits
    {
        @Override
        public void writeBits(final Output out, final long bits)
        {
            switch (kind)
            {
                case BYTE -> out.putByte((int)bits);
                case CHAR -> out.putUnsigned(bits);
                case FLOAT -> out.putInt((int)bits);
                default -> out.putLong(bits);
            }
        }

        @Override
        public long readBits(final Input in)
        {
            final long bits = switch (kind)
            {
                case BYTE -> in.getByte();
                case CHAR -> in.getUnsigned(Character.MAX_VALUE);
                case FLOAT -> in.getInt();
                default -> in.getLong();
            };
            if (Plain.FLOAT == kind && bits != Float.floatToIntBits(Float.intBitsToFloat((int)bits)) ||
                Plain.DOUBLE == kind && bits != Double.doubleToLongBits(Double.longBitsToDouble(bits)))
            {
                throw in.fault("a NaN does not have Java's canonical bits");
            }
            return bits;
        }
    }

    private record OfString() implements Coder
    {
        @Override
        public void write(final Output out, final Object value)
        {
            final int lengthIndex = out.beginLength();
            out.putUtf8((String)value, 0, ((String)value).length());
            out.endLength(lengthIndex);
        }

        @Override
        public Object read(final Input in)
        {
            return in.getString(in.getLength());
        }
    }

    private record OfBytes() implements Coder
    {
        @Override
        public void write(final Output out, final Object value)
        {
            final byte[] bytes = (byte[])value;
            out.putUnsigned(bytes.length);
            out.putBytes(bytes);
        }

        @Override
        public Object read(final Input in)
        {
            return in.getBytes(in.getLength());
        }

        @Override
        public boolean isDefault(final Object value, final Object defaultValue)
        {
            return 0 == ((byte[])value).length;
        }
    }

    private record OfTime(Plain kind) implements Coder
    {
        @Override
        public void write(final Output out, final Object value)
        {
            out.putSigned(seconds(value));
            out.putUnsigned(nanos(value));
        }

        @Override
        public Object read(final Input in)
        {
            return time(kind, in, in.getSigned(Long.MIN_VALUE, Long.MAX_VALUE), in.getUnsigned(MAX_NANOS));
        }
    }

    static long seconds(final Object time)
    {
        return time instanceof final Instant instant ? instant.getEpochSecond() :
            time instanceof final Duration duration ? duration.getSeconds() : ((LocalDateTime)time).toEpochSecond(UTC);
    }

    static int nanos(final Object time)
    {
        return time instanceof final Instant instant ? instant.getNano() :
            time instanceof final Duration duration ? duration.getNano() : ((LocalDateTime)time).getNano();
    }

    static Object time(final Plain kind, final Input in, final long seconds, final long nanos)
    {
        if (Plain.LOCAL_DATE_TIME == kind)
        {
            return LocalDateTime.ofEpochSecond(
                in.within(seconds, MIN_LOCAL_SECONDS, MAX_LOCAL_SECONDS), (int)nanos, UTC);
        }
        return Plain.DURATION == kind ? Duration.ofSeconds(seconds, nanos) : Instant.ofEpochSecond(
            in.within(seconds, Instant.MIN.getEpochSecond(), Instant.MAX.getEpochSecond()), nanos);
    }

    /** @param days the coder of a long, in a value or in a key. */
    record OfDate(Coder.OfBits days) implements Coder
    {
        @Override
        public void write(final Output out, final Object value)
        {
            days.writeBits(out, ((LocalDate)value).toEpochDay());
        }

        @Override
        public Object read(final Input in)
        {
            return LocalDate.ofEpochDay(in.within(days.readBits(in), MIN_DAY, MAX_DAY));
        }
    }

    /** @param nanos the coder of a long, in a value or in a key. */
    record OfTimeOfDay(Coder.OfBits nanos) implements Coder
    {
        @Override
        public void write(final Output out, final Object value)
        {
            nanos.writeBits(out, ((LocalTime)value).toNanoOfDay());
        }

        @Override
        public Object read(final Input in)
        {
            return LocalTime.ofNanoOfDay(in.within(nanos.readBits(in), 0, LocalTime.MAX.toNanoOfDay()));
        }
    }

    /** @param inverted the bits to invert in each half. A key inverts the sign bit. */
    record OfUuid(long inverted) implements Coder
    {
        @Override
        public void write(final Output out, final Object value)
        {
            out.putLong(((UUID)value).getMostSignificantBits() ^ inverted);
            out.putLong(((UUID)value).getLeastSignificantBits() ^ inverted);
        }

        @Override
        public Object read(final Input in)
        {
            return new UUID(in.getLong() ^ inverted, in.getLong() ^ inverted);
        }
    }

    private record OfDecimal() implements Coder
    {
        @Override
        public void write(final Output out, final Object value)
        {
            final BigDecimal decimal = (BigDecimal)value;
            if (decimal.precision() <= MAX_LONG_DIGITS && Math.abs((long)decimal.scale()) <= Limits.MAX_SCALE)
            {
                // An amount of money needs no BigInteger and no array.
                final long digits = decimal.scaleByPowerOfTen(decimal.scale()).longValue();
                final int length = 1 + (Long.SIZE - Long.numberOfLeadingZeros(digits ^ digits >> 63)) / Byte.SIZE;
                out.putSigned(decimal.scale());
                out.putUnsigned(length);
                out.putFixed(digits, length);
                return;
            }
            final BigInteger unscaled = decimal.unscaledValue();
            if (Math.abs((long)decimal.scale()) > Limits.MAX_SCALE ||
                unscaled.bitLength() >= Limits.MAX_UNSCALED_LENGTH * Byte.SIZE)
            {
                throw new Fault("the decimal has the scale " + decimal.scale() + " and " + unscaled.bitLength() +
                    " bits. Round it to a scale from -" + Limits.MAX_SCALE + " to " + Limits.MAX_SCALE +
                    " and fewer than " + Limits.MAX_UNSCALED_LENGTH * Byte.SIZE + " bits");
            }
            final byte[] bytes = unscaled.toByteArray();
            out.putSigned(decimal.scale());
            out.putUnsigned(bytes.length);
            out.putBytes(bytes);
        }

        @Override
        public Object read(final Input in)
        {
            final int scale = (int)in.getSigned(-Limits.MAX_SCALE, Limits.MAX_SCALE);
            final int length = (int)in.within(in.getLength(), 1, Limits.MAX_UNSCALED_LENGTH);
            // The first byte is needless if it only repeats the sign of the second.
            if (length > 1 && in.peek(0) == in.peek(1) >> 7)
            {
                throw in.fault("a decimal is not in its shortest form");
            }
            return length > Long.BYTES ?
                new BigDecimal(new BigInteger(in.getBytes(length)), scale) :
                BigDecimal.valueOf(in.getFixed(length), scale);
        }
    }
}
