package io.ukehi.benchmarks.apply;

import io.ukehi.records.Codec;
import io.ukehi.records.Tag;
import io.ukehi.typed.Context;
import io.ukehi.typed.Refused;
import io.ukehi.typed.Table;
import io.ukehi.typed.TypedMachine;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.Stream;
import org.agrona.MutableDirectBuffer;

/**
 * Runs random steps on tables with three kinds of keys. Values change their lengths, commands are refused after some
 * changes, and a quarter of the commands have a damaged byte. Two releases must answer all of them alike.
 */
final class Scripts extends TypedMachine<Scripts.Command, Long, Scripts.Value>
{
    private static final int KEYS = 40_000;
    private static final String[] PIECES =
        {"a", "account-", "\0", "\u00e9", "\u0161", "\ufffd", "\ud83d\ude00", "x".repeat(60)};

    enum Kind
    {
        @Tag(1) PLAIN,
        @Tag(200) RARE
    }

    record Key(Kind kind, int number, String name, UUID id, Instant time)
    {
    }

    record Value(long number, String text, Optional<BigDecimal> amount)
    {
    }

    sealed interface Command
    {
    }

    @Tag(1)
    record Script(String name, long number, List<Key> keys, int steps, long seed, Value value) implements Command
    {
    }

    private final Table<String, Value> byName = table(1, String.class, Value.class);
    private final Table<Long, Long> byNumber = table(2, Long.class, Long.class);
    private final Table<Key, Value> byKey = table(3, Key.class, Value.class);

    static Commands commands()
    {
        final Codec<Command> codec = Codec.of(Command.class);
        return new Commands(Scripts::new, (number, buffer, offset) ->
        {
            final SplittableRandom random = new SplittableRandom(number);
            final List<Key> keys = Stream.generate(() -> key(random)).limit(random.nextInt(3)).toList();
            final int length = codec.encode(new Script(name(random), random.nextInt(KEYS), keys, (int)number(random),
                random.nextLong(), value(random)), buffer, offset, 0);
            return 0 == random.nextInt(4) ? damage(buffer, offset, length, random) : length;
        });
    }

    /** Returns the new length. */
    private static int damage(
        final MutableDirectBuffer buffer, final int offset, final int length, final SplittableRandom random)
    {
        final int[] odd = {0, 1, 0x7F, 0x80, 0xFF, random.nextInt()};
        buffer.putByte(offset + random.nextInt(length), (byte)odd[random.nextInt(odd.length)]);
        final int step = 0 == random.nextInt(4) ? random.nextInt(-2, 3) : 0;
        buffer.putByte(offset + 1, (byte)(buffer.getByte(offset + 1) + step));
        return length + step;
    }

    @Override
    protected Value apply(final Command command, final Context context)
    {
        final Script script = (Script)command;
        final SplittableRandom random = new SplittableRandom(script.seed);
        long sum = 0;
        for (int i = 0; i < (script.steps & 7); i++)
        {
            sum = 31 * sum + step(script, random).toString().hashCode();
        }
        return new Value(sum, script.value.text, script.value.amount);
    }

    private Object step(final Script script, final SplittableRandom random)
    {
        final String name = random.nextInt(4) > 0 ? script.name : name(random);
        final long number = random.nextInt(4) > 0 ? script.number : random.nextInt(KEYS);
        final Key key = script.keys.isEmpty() ? key(random) : script.keys.get(random.nextInt(script.keys.size()));
        final boolean isRare = 0 == random.nextInt(10);
        return switch (random.nextInt(16))
        {
            case 0 -> isRare && (byName.remove(name) | byNumber.remove(number) | byKey.remove(key));
            case 1, 2 -> byName.put(name, new Value(number(random), "", Optional.empty()));
            case 3 -> byName.put(name, isRare ? script.value : new Value(1, "a", Optional.of(decimal(random))));
            case 4, 5 -> byNumber.put(number, number(random));
            case 6, 7 -> byKey.put(key, isRare ? script.value : new Value(number(random), "", Optional.empty()));
            case 8, 9 -> byName.get(name);
            case 10 -> byNumber.get(number);
            case 11 -> byKey.get(key);
            case 12 -> byName.contains(name) + " " + byKey.contains(key);
            case 13 -> byName.ascending().atLeast(name).first();
            case 14 -> isRare && byName.put(random.nextBoolean() ? name : "\ud800", new Value(1, "\ud800", null));
            default -> refuseIf(isRare);
        };
    }

    private static Object refuseIf(final boolean isRefused)
    {
        Refused.unless(!isRefused, "no");
        return "";
    }

    private static long number(final SplittableRandom random)
    {
        return 0 == random.nextInt(8) ? 0 : random.nextLong() >> random.nextInt(Long.SIZE);
    }

    private static BigDecimal decimal(final SplittableRandom random)
    {
        return new BigDecimal(BigInteger.valueOf(number(random)).shiftLeft(random.nextInt(3)), random.nextInt(-2, 9));
    }

    private static String name(final SplittableRandom random)
    {
        final int number = random.nextInt(KEYS);
        return 0 == number ? "" : PIECES[number % 20 < PIECES.length ? number % 20 : 1] + number;
    }

    private static Key key(final SplittableRandom random)
    {
        final int number = random.nextInt(KEYS) - KEYS / 2;
        return new Key(Kind.values()[number & 1], number, PIECES[number & 7], new UUID(number, ~number),
            Instant.ofEpochMilli(number));
    }

    private static Value value(final SplittableRandom random)
    {
        final String text =
            PIECES[random.nextInt(PIECES.length)].repeat(random.nextInt(0 == random.nextInt(10) ? 25 : 3));
        return new Value(number(random), text, random.nextBoolean() ? Optional.empty() : Optional.of(decimal(random)));
    }
}
