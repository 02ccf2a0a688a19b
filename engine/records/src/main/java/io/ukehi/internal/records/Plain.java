package io.ukehi.internal.records;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.UUID;

/** The types that contain no other type. */
enum Plain implements Shape
{
    BOOLEAN(Boolean.class, boolean.class),
    BYTE(Byte.class, byte.class),
    SHORT(Short.class, short.class),
    CHAR(Character.class, char.class),
    INT(Integer.class, int.class),
    LONG(Long.class, long.class),
    FLOAT(Float.class, float.class),
    DOUBLE(Double.class, double.class),
    STRING(String.class, null),
    BYTES(byte[].class, null),
    INSTANT(Instant.class, null),
    DURATION(Duration.class, null),
    LOCAL_DATE(LocalDate.class, null),
    LOCAL_TIME(LocalTime.class, null),
    LOCAL_DATE_TIME(LocalDateTime.class, null),
    UUID(java.util.UUID.class, null),
    DECIMAL(BigDecimal.class, null);

    final Class<?> type;
    private final Class<?> primitive;

    Plain(final Class<?> type, final Class<?> primitive)
    {
        this.type = type;
        this.primitive = primitive;
    }

    /** Returns null if the class is not plain. */
    static Plain of(final Class<?> type)
    {
        return Arrays.stream(values()).filter(plain -> type == plain.type || type == plain.primitive)
            .findAny().orElse(null);
    }

    /** The name in a description. */
    String word()
    {
        return name().toLowerCase(Locale.ROOT);
    }

    @Override
    public List<Shape> parts()
    {
        return List.of();
    }

    @Override
    public Object defaultValue()
    {
        return switch (this)
        {
            case BOOLEAN, BYTE, SHORT, CHAR, INT, LONG, FLOAT, DOUBLE -> box(0);
            case STRING -> "";
            case BYTES -> new byte[0];
            case DURATION -> Duration.ZERO;
            case DECIMAL -> BigDecimal.ZERO;
            // The year 1970, midnight and the nil UUID would pass for real data.
            case INSTANT, LOCAL_DATE, LOCAL_TIME, LOCAL_DATE_TIME, UUID -> null;
        };
    }

    /** The primitive that {@link #bits(Object)} turns into these bits. */
    Object box(final long bits)
    {
        return switch (this)
        {
            case BOOLEAN -> 0 != bits;
            case BYTE -> (byte)bits;
            case SHORT -> (short)bits;
            case CHAR -> (char)bits;
            case INT -> (int)bits;
            case LONG -> bits;
            case FLOAT -> Float.intBitsToFloat((int)bits);
            case DOUBLE -> Double.longBitsToDouble(bits);
            default -> throw new IllegalStateException(this + " is no primitive");
        };
    }

    /** A primitive as a long. The default of each primitive gives 0, and all NaNs give the same bits. */
    long bits(final Object box)
    {
        return switch (this)
        {
            case BOOLEAN -> (Boolean)box ? 1 : 0;
            case BYTE -> (Byte)box;
            case SHORT -> (Short)box;
            case CHAR -> (Character)box;
            case INT -> (Integer)box;
            case LONG -> (Long)box;
            case FLOAT -> Float.floatToIntBits((Float)box);
            case DOUBLE -> Double.doubleToLongBits((Double)box);
            default -> throw new IllegalStateException(this + " is no primitive");
        };
    }
}
