package io.ukehi.records;

import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;

/** Makes values of any supported type, with many extremes and defaults, and damages bytes. It uses no codec. */
final class RandomValues
{
    private static final int[] CODE_POINTS =
        {0, 1, 'a', 'b', 0x7F, 0x80, 0xFF, 0x7FF, 0x800, 0xD7FF, 0xE000, 0xFFFD, 0xFFFF, 0x10000, 0x10FFFF};
    private static final byte[] BYTES = {0, 0, 1, 2, 0x7F, (byte)0x80, (byte)0x81, (byte)0xFE, (byte)0xFF};

    private final SplittableRandom random;

    RandomValues(final long seed)
    {
        random = new SplittableRandom(seed);
    }

    @SuppressWarnings("unchecked")
    <T> T next(final Class<T> type)
    {
        return (T)of(type, 0);
    }

    private Object of(final Type type, final int depth)
    {
        if (type instanceof final ParameterizedType generic)
        {
            final Type[] arguments = generic.getActualTypeArguments();
            final List<Object> elements = Stream.generate(() -> of(arguments[0], depth + 1))
                .limit(depth > 6 ? 0 : random.nextInt(4)).toList();
            final Map<Object, Object> map = new TreeMap<>();
            return switch (((Class<?>)generic.getRawType()).getSimpleName())
            {
                case "Optional" -> elements.stream().findFirst();
                case "List" -> random.nextBoolean() ? elements : new java.util.LinkedList<>(elements);
                case "SortedSet", "NavigableSet" -> new TreeSet<>(elements);
                default ->
                {
                    elements.forEach(key -> map.put(key, of(arguments[1], depth + 1)));
                    yield map;
                }
            };
        }
        final Class<?> plain = (Class<?>)type;
        if (plain.isEnum())
        {
            return pick(plain.getEnumConstants());
        }
        if (plain.isRecord())
        {
            return construct(plain, Arrays.stream(plain.getRecordComponents())
                .map(component -> of(component.getGenericType(), depth + 1)).toArray());
        }
        return plain.isInterface() ? of(pick(plain.getPermittedSubclasses()), depth) : ofPlain(plain);
    }

    private Object ofPlain(final Class<?> type)
    {
        final long number = number();
        return switch (type.getSimpleName().toLowerCase(Locale.ROOT))
        {
            case "boolean" -> random.nextBoolean();
            case "byte" -> (byte)number;
            case "short" -> (short)number;
            case "char", "character" -> (char)number;
            case "int", "integer" -> (int)number;
            case "long" -> number;
            case "float" -> Float.intBitsToFloat((int)number);
            case "double" -> Double.longBitsToDouble(number);
            case "string" -> text();
            case "byte[]" -> someBytes(length());
            case "uuid" -> new UUID(number, number());
            case "instant" -> Instant.ofEpochSecond(
                Math.clamp(number, Instant.MIN.getEpochSecond(), Instant.MAX.getEpochSecond()), nanos());
            case "localdate" ->
                LocalDate.ofEpochDay(Math.clamp(number, LocalDate.MIN.toEpochDay(), LocalDate.MAX.toEpochDay()));
            case "localtime" -> LocalTime.MIDNIGHT.plusNanos(number);
            case "localdatetime" -> LocalDateTime.of(next(LocalDate.class), next(LocalTime.class));
            case "duration" -> Duration.ofSeconds(number, nanos());
            default -> random.nextBoolean() ? BigDecimal.valueOf(number, random.nextInt(-1, 2)) :
                new BigDecimal(new BigInteger(someBytes(1 + length())), random.nextInt(-1000, 1001));
        };
    }

    /** Near zero or a power of two, where encodings change their length, or anywhere. */
    private long number()
    {
        return switch (random.nextInt(4))
        {
            case 0 -> 0;
            case 1 -> random.nextInt(-2, 3);
            case 2 -> (random.nextBoolean() ? 1L : -1L) * (1L << random.nextInt(64)) + random.nextInt(-1, 2);
            default -> random.nextLong();
        };
    }

    private int nanos()
    {
        return pick(new Integer[]{0, 0, 1, 999_999_999, random.nextInt(1_000_000_000)});
    }

    private int length()
    {
        return 0 == random.nextInt(20) ? random.nextInt(300) : random.nextInt(4);
    }

    private String text()
    {
        final int choices = random.nextBoolean() ? 5 : CODE_POINTS.length;
        final int[] points = random.ints(length(), 0, choices).map(i -> CODE_POINTS[i]).toArray();
        return new String(points, 0, points.length);
    }

    private byte[] someBytes(final int length)
    {
        final byte[] bytes = new byte[length];
        for (int i = 0; i < length; i++)
        {
            bytes[i] = someByte();
        }
        return bytes;
    }

    private byte someByte()
    {
        return 0 == random.nextInt(3) ? (byte)random.nextInt(256) : BYTES[random.nextInt(BYTES.length)];
    }

    private <T> T pick(final T[] choices)
    {
        return choices[random.nextInt(choices.length)];
    }

    /** Changes, inserts or removes a byte, or puts a huge length in its place. */
    byte[] damage(final byte[] bytes)
    {
        final int at = random.nextInt(bytes.length);
        final int kind = random.nextInt(6);
        final byte[] middle = switch (kind)
        {
            case 0 -> new byte[0];
            case 1 -> new byte[]{someByte(), bytes[at]};
            case 2 -> Samples.bytes(pick(new String[]{"ff ff 3f", "ff ff ff ff 07", "ff ff ff ff ff ff ff ff ff 01"}));
            case 3 -> new byte[]{(byte)(bytes[at] + random.nextInt(-2, 3))};
            default -> new byte[]{someByte()};
        };
        final int rest = bytes.length - at - 1;
        return ByteBuffer.allocate(at + middle.length + rest)
            .put(bytes, 0, at).put(middle).put(bytes, at + 1, rest).array();
    }

    private static Object construct(final Class<?> type, final Object[] components)
    {
        try
        {
            final Constructor<?> constructor = type.getDeclaredConstructors()[0];
            constructor.setAccessible(true);
            return constructor.newInstance(components);
        }
        catch (final ReflectiveOperationException ex)
        {
            throw new AssertionError(ex);
        }
    }

    static List<Object> components(final Object record)
    {
        final List<Object> values = new ArrayList<>();
        for (final RecordComponent component : record.getClass().getRecordComponents())
        {
            try
            {
                final Method accessor = component.getAccessor();
                accessor.setAccessible(true);
                values.add(accessor.invoke(record));
            }
            catch (final ReflectiveOperationException ex)
            {
                throw new AssertionError(ex);
            }
        }
        return values;
    }

    /** A form of a value for {@code equals}, in which arrays count by their content and collections by their order. */
    static Object comparable(final Object value)
    {
        return switch (value)
        {
            case final byte[] bytes -> ByteBuffer.wrap(bytes);
            case final Record record -> List.of(record.getClass(), comparable(components(record)));
            case final Optional<?> optional -> optional.map(RandomValues::comparable);
            case final Collection<?> elements -> elements.stream().map(RandomValues::comparable).toList();
            case final Map<?, ?> map -> comparable(List.of(map.keySet(), map.values()));
            default -> value;
        };
    }
}
