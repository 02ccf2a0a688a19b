package io.ukehi.internal.checks;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.ukehi.records.Codec;
import io.ukehi.records.KeyCodec;
import io.ukehi.records.Since;
import io.ukehi.records.Tag;
import io.ukehi.typed.Codecs;
import io.ukehi.typed.Context;
import io.ukehi.typed.Table;
import io.ukehi.typed.TypedMachine;
import java.time.Instant;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/**
 * A typed machine in many builds, which differ in their records. A command opens an account with a balance of 500, or
 * closes it if the number is negative. Table 2 stays empty.
 *
 * @param <C> the type of the commands.
 * @param <K> the type of the keys.
 * @param <V> the type of the rows.
 */
final class Accounts<C, K, V> extends TypedMachine<C, Long, Long>
{
    enum Status
    {
        @Tag(1) OPEN, @Tag(2) FROZEN
    }

    enum SwappedStatus
    {
        @Tag(2) OPEN, @Tag(1) FROZEN
    }

    enum OnlyOpen
    {
        @Tag(1) OPEN
    }

    enum OnlyFrozen
    {
        @Tag(2) FROZEN
    }

    record Open(int number, int branch)
    {
    }

    record ShorterOpen(int number)
    {
    }

    record SwappedOpen(int branch, int number)
    {
    }

    record Id(int number, int branch)
    {
    }

    record WideId(long number, int branch)
    {
    }

    record LongerId(int number, int branch, int desk)
    {
    }

    record Account(Status status, long balance, long paid)
    {
    }

    record Renamed(Status state, long amount, long spent)
    {
    }

    record Extended(Status status, long balance, long paid, @Since(1) String note)
    {
    }

    record Narrower(Status status, int balance, short paid)
    {
    }

    record ReusedName(Status status, long amount, long paid, @Since(1) long balance)
    {
    }

    record Unmarked(Status status, long balance, long paid, String note)
    {
    }

    record WithoutDefault(Status status, long balance, long paid, Instant opened)
    {
    }

    record Inserted(Status status, long points, long balance, long paid)
    {
    }

    record InsertedAndRenamed(Status status, long points, long amount, long spent)
    {
    }

    record Swapped(Status status, long paid, long balance)
    {
    }

    record Retyped(Status status, char balance, long paid)
    {
    }

    record Shorter(Status status, long balance)
    {
    }

    record Retagged(SwappedStatus status, long balance, long paid)
    {
    }

    record WithoutUnusedTag(OnlyOpen status, long balance, long paid)
    {
    }

    record WithoutUsedTag(OnlyFrozen status, long balance, long paid)
    {
    }

    /** The builds that read the state of {@link #FIRST} correctly. */
    enum Allowed
    {
        FIRST(() -> withRow(new Account(Status.OPEN, 500, 70), Account::balance)),
        RENAMED(() -> withRow(new Renamed(Status.OPEN, 500, 70), Renamed::amount)),
        EXTENDED(() -> withRow(new Extended(Status.OPEN, 500, 70, ""), Extended::balance)),
        NARROWER(() -> withRow(new Narrower(Status.OPEN, 500, (short)70), row -> (long)row.balance)),
        REUSED_NAME(() -> withRow(new ReusedName(Status.OPEN, 500, 70, 0), ReusedName::amount)),
        KEY_OF_THE_COMMANDS_TYPE(() -> first(Open.class, Open::number, Open.class, n -> new Open(n, 0), Long.class)),
        UNMARKED(() -> withRow(new Unmarked(Status.OPEN, 500, 70, ""), Unmarked::balance)),
        WITHOUT_UNUSED_TAG(() -> withRow(new WithoutUnusedTag(OnlyOpen.OPEN, 500, 70), WithoutUnusedTag::balance)),
        OTHER_EMPTY_TABLE(() -> first(Open.class, Open::number, Id.class, Accounts::id, String.class)),
        WITHOUT_EMPTY_TABLE(() -> first(Open.class, Open::number, Id.class, Accounts::id, null));

        final Supplier<Accounts<?, ?, ?>> build;

        Allowed(final Supplier<Accounts<?, ?, ?>> build)
        {
            this.build = build;
        }
    }

    /** The builds that do not, each with the place and the change that its refusal names. */
    enum Forbidden
    {
        INSERTED("values of table 1", "Inserted.balance moved from position 2 to 3",
            () -> withRow(new Inserted(Status.OPEN, 0, 500, 70), Inserted::balance)),
        INSERTED_AND_RENAMED("values of table 1", "InsertedAndRenamed.spent is new",
            () -> withRow(new InsertedAndRenamed(Status.OPEN, 0, 500, 70), InsertedAndRenamed::amount)),
        SWAPPED("values of table 1", "Swapped.balance moved",
            () -> withRow(new Swapped(Status.OPEN, 70, 500), Swapped::balance)),
        RETYPED("values of table 1", "Retyped.balance was long and is now char",
            () -> withRow(new Retyped(Status.OPEN, (char)500, 70), row -> (long)row.balance)),
        RETAGGED("values of table 1", "OPEN of SwappedStatus had the tag 1",
            () -> withRow(new Retagged(SwappedStatus.OPEN, 500, 70), Retagged::balance)),
        WIDER_KEY("keys of table 1", "WideId.number was int and is now long",
            () -> first(Open.class, Open::number, WideId.class, number -> new WideId(number, 0), Long.class)),
        LONGER_KEY("keys of table 1", "LongerId.desk is new",
            () -> first(Open.class, Open::number, LongerId.class, number -> new LongerId(number, 0, 0), Long.class)),
        SWAPPED_COMMAND("commands", "SwappedOpen.number moved",
            () -> first(SwappedOpen.class, SwappedOpen::number, Id.class, Accounts::id, Long.class)),
        SHORTER("row of table 1", "Shorter.paid was removed",
            () -> withRow(new Shorter(Status.OPEN, 500), Shorter::balance)),
        WITHOUT_DEFAULT("row of table 1", "WithoutDefault.opened is new",
            () -> withRow(new WithoutDefault(Status.OPEN, 500, 70, Instant.EPOCH), WithoutDefault::balance)),
        WITHOUT_USED_TAG("row of table 1", "OPEN, was removed",
            () -> withRow(new WithoutUsedTag(OnlyFrozen.FROZEN, 500, 70), WithoutUsedTag::balance));

        final String place;
        final String change;
        final Supplier<Accounts<?, ?, ?>> build;

        Forbidden(final String place, final String change, final Supplier<Accounts<?, ?, ?>> build)
        {
            this.place = place;
            this.change = change;
            this.build = build;
        }
    }

    private final ToIntFunction<C> numberOf;
    private final IntFunction<K> keyOf;
    private final V newRow;
    private final Function<V, Long> balanceOf;
    private final Table<K, V> accounts;

    /** @param emptyRows the type of the rows of table 2; null for a build without that table. */
    @SuppressWarnings("unchecked")
    private Accounts(
        final Class<C> commands, final ToIntFunction<C> numberOf, final Class<K> keys, final IntFunction<K> keyOf,
        final V newRow, final Function<V, Long> balanceOf, final Class<?> emptyRows)
    {
        super(Codecs.of(commands, Long.class, Long.class), 1 << 20);
        this.numberOf = numberOf;
        this.keyOf = keyOf;
        this.newRow = newRow;
        this.balanceOf = balanceOf;
        this.accounts = table(1, KeyCodec.of(keys), Codec.of((Class<V>)newRow.getClass()));
        if (null != emptyRows)
        {
            table(2, Long.class, emptyRows);
        }
    }

    private static Id id(final int number)
    {
        return new Id(number, 0);
    }

    static <V> Accounts<Open, Id, V> withRow(final V newRow, final Function<V, Long> balanceOf)
    {
        return new Accounts<>(Open.class, Open::number, Id.class, Accounts::id, newRow, balanceOf, Long.class);
    }

    /** A build that reads the rows of {@link Allowed#FIRST}, but cannot decode its commands. */
    static Accounts<?, ?, ?> withShorterCommand()
    {
        return first(ShorterOpen.class, ShorterOpen::number, Id.class, Accounts::id, Long.class);
    }

    private static <C, K> Accounts<C, K, Account> first(
        final Class<C> commands, final ToIntFunction<C> numberOf, final Class<K> keys, final IntFunction<K> keyOf,
        final Class<?> emptyRows)
    {
        return new Accounts<>(
            commands, numberOf, keys, keyOf, new Account(Status.OPEN, 500, 70), Account::balance, emptyRows);
    }

    /** The command for an account from -63 to 63, whose bytes are all ASCII. */
    static String command(final int number)
    {
        return new String(Codec.of(Open.class).encode(new Open(number, 1)), US_ASCII);
    }

    @Override
    protected Long apply(final C command, final Context context)
    {
        final int number = numberOf.applyAsInt(command);
        if (number < 0)
        {
            accounts.remove(keyOf.apply(-number));
        }
        else
        {
            accounts.put(keyOf.apply(number), newRow);
        }
        return accounts.size();
    }

    long balance(final int number)
    {
        return accounts.get(keyOf.apply(number)).map(balanceOf).orElse(0L);
    }
}
