package io.ukehi.records;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

import static io.ukehi.records.Samples.bytes;
import static io.ukehi.records.Samples.hex;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

/** Two builds of one program read each other's bytes. */
class EvolutionTest
{
    interface Old
    {
        sealed interface Command {}

        enum Kind
        {
            @Tag(1) CASH, @Tag(3) CARD
        }

        record Account(String name, long balance) {}

        @Tag(1) record Open(Account account, List<Account> others, Kind kind) implements Command {}

        @Tag(2) record Audit() implements Command {}
    }

    interface New
    {
        sealed interface Command {}

        enum Kind
        {
            @Tag(3) CARD, @Tag(2) @Since(2) WIRE, @Tag(1) CASH
        }

        record Account(String name, long balance, @Since(1) int limit, @Since(2) Optional<Kind> kind) {}

        @Tag(1) record Open(Account account, List<Account> others, Kind kind) implements Command {}

        @Tag(2) record Audit(@Since(1) String auditor) implements Command {}

        @Tag(3) @Since(1) record Close(String name) implements Command {}
    }

    private static final Codec<Old.Command> OLD = Codec.of(Old.Command.class);
    private static final Codec<New.Command> NEW = Codec.of(New.Command.class);

    /** What the old program would have in its place, if anything. */
    private static Optional<Old.Command> older(final New.Command command)
    {
        final Function<New.Account, Old.Account> account = it -> new Old.Account(it.name(), it.balance());
        return switch (command)
        {
            case final New.Open open -> Optional.of(open).filter(it -> New.Kind.WIRE != it.kind()).map(it ->
                new Old.Open(account.apply(it.account()), it.others().stream().map(account).toList(),
                    Old.Kind.valueOf(it.kind().name())));
            case final New.Audit audit -> Optional.of(new Old.Audit());
            case final New.Close close -> Optional.empty();
        };
    }

    @Test
    void shouldKnowItsHighestVersion()
    {
        assertEquals(0, OLD.highestVersion());
        assertEquals(2, NEW.highestVersion());
        assertEquals(1, Codec.of(New.Audit.class).highestVersion());
        assertEquals(2, Codec.of(New.Kind.class).highestVersion());
        assertEquals(3, Codec.of(Later.class).highestVersion());
    }

    sealed interface Later {}

    @Tag(1) @Since(3) record Only() implements Later {}

    @Test
    void shouldReadOldBytesAtEveryVersionAndKeepThem()
    {
        for (int seed = 0; seed < 200; seed++)
        {
            final Old.Command old = new RandomValues(seed).next(Old.Command.class);
            final byte[] bytes = OLD.encode(old);
            for (int version = 0; version <= 3; version++)
            {
                final New.Command command = NEW.decode(bytes, version);
                assertEquals(Optional.of(old), older(command));
                assertArrayEquals(bytes, NEW.encode(command, version));
            }
        }
    }

    @Test
    void shouldWriteAtTheOldVersionWhatTheOldProgramWrites()
    {
        for (int seed = 0; seed < 300; seed++)
        {
            final New.Command command = new RandomValues(seed).next(New.Command.class);
            older(command).ifPresentOrElse(
                old -> assertArrayEquals(OLD.encode(old), NEW.encode(command, 0)),
                () -> assertThrows(IllegalArgumentException.class, () -> NEW.encode(command, 0)));
        }
    }

    @Test
    void shouldAcceptAndRefuseAtTheOldVersionExactlyWhatTheOldProgramDoes()
    {
        for (int seed = 0; seed < 300; seed++)
        {
            final RandomValues random = new RandomValues(seed);
            final byte[] sound = NEW.encode(random.next(New.Command.class));
            for (int i = 0; i < 10; i++)
            {
                final byte[] bytes = 0 == i ? sound : random.damage(sound);
                assertEquals(outcome(OLD, bytes), outcome(NEW, bytes), () -> hex(bytes));
            }
        }
    }

    private static <T> String outcome(final Codec<T> codec, final byte[] bytes)
    {
        try
        {
            return hex(codec.encode(codec.decode(bytes, 0)));
        }
        catch (final MalformedBytesException ex)
        {
            return ex.reason() + "\n" + ex.getMessage();
        }
    }

    @Test
    void shouldUseEachAdditionFromItsOwnVersionOn()
    {
        final Codec<New.Account> codec = Codec.of(New.Account.class);
        final New.Account account = new New.Account("a", 0, 1, Optional.of(New.Kind.WIRE));
        assertEquals("02 01 61", hex(codec.encode(account, 0)));
        assertEquals("04 01 61 00 02", hex(codec.encode(account, 1)));
        assertEquals("06 01 61 00 02 01 02", hex(codec.encode(account, 2)));
        assertEquals(new New.Account("a", 0, 1, Optional.empty()), codec.decode(codec.encode(account, 1), 1));
        assertThrows(MalformedBytesException.class, () -> codec.decode(codec.encode(account), 1));
        assertEquals(account, codec.decode(codec.encode(account)));
        assertEquals(new New.Close("a"), NEW.decode(NEW.encode(new New.Close("a"), 1), 1));
        assertEquals("cannot encode Command: Close needs the version 1, but the version in force is 0. Use it only " +
            "once the state machine has that version",
            assertThrows(IllegalArgumentException.class, () -> NEW.encode(new New.Close("a"), 0)).getMessage());
    }

    @Test
    void shouldLetAnOldClientSkipNewComponentsButNoNewTags()
    {
        for (int seed = 0; seed < 300; seed++)
        {
            final New.Command reply = new RandomValues(seed).next(New.Command.class);
            assertEquals(older(reply), CodecPropertiesTest.decoded(OLD.lenient(), NEW.encode(reply)));
        }
    }

    record Grown(
        @Since(1) boolean flag,
        @Since(1) Character letter,
        @Since(1) Long count,
        @Since(1) double rate,
        @Since(1) String text,
        @Since(1) byte[] bytes,
        @Since(1) Duration ttl,
        @Since(1) BigDecimal price,
        @Since(1) Optional<Instant> at,
        @Since(1) List<UUID> list,
        @Since(1) SortedSet<UUID> set,
        @Since(1) SortedMap<UUID, Long> map) {}

    @Test
    void shouldGiveDefaultsToComponentsThatOlderBytesLack()
    {
        final Grown expected = new Grown(false, '\0', 0L, 0, "", new byte[0], Duration.ZERO, BigDecimal.ZERO,
            Optional.empty(), new ArrayList<>(), new TreeSet<>(), new TreeMap<>());
        final Codec<Grown> codec = Codec.of(Grown.class);
        assertEquals(RandomValues.comparable(expected), RandomValues.comparable(codec.decode(bytes("00"))));
        assertEquals("00", hex(codec.encode(expected)));
    }

    record Money(long amount, @Since(1) String currency)
    {
        Money
        {
            currency = currency.isEmpty() ? "EUR" : currency;
        }
    }

    @Test
    void shouldLetAConstructorReplaceADefault()
    {
        final Money money = Codec.of(Money.class).decode(bytes("01 02"), 0);
        assertEquals(new Money(1, "EUR"), money);
        assertEquals("01 02", hex(Codec.of(Money.class).encode(money, 0)));
    }

    enum Level
    {
        @Tag(1) LOW, @Tag(2) @Since(1) HIGH
    }

    @Test
    void shouldLetAKeyUseAConstantOnlyFromItsVersionOn()
    {
        final KeyCodec<Level> codec = KeyCodec.of(Level.class);
        assertEquals(Level.HIGH, codec.decode(codec.encode(Level.HIGH, 1), 1));
        assertThrows(IllegalArgumentException.class, () -> codec.encode(Level.HIGH, 0));
        assertThrows(MalformedBytesException.class, () -> codec.decode(codec.encode(Level.HIGH), 0));
    }
}
