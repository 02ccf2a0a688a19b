package io.ukehi.benchmarks.apply;

import io.ukehi.benchmarks.wallet.WalletCommands;

/** What {@code ukehi bench apply} can measure. */
public enum Workload
{
    /** The tutorial's wallet, with a request key for each transfer. */
    WALLET(1_000_000),

    /** The same, while one snapshot follows the other. */
    SNAPSHOTS(1_000_000),

    /** The same, with accounts that fit into the CPU's cache. */
    SMALL_WALLET(10_000),

    /** Keyed payments with nested records, an enumeration, a time, a decimal, and keys that are records. */
    NESTED(1_000_000),

    /** New orders, payments and deliveries of a wholesaler with one warehouse: composite keys and wide rows. */
    ORDER_ENTRY(OrderInput.ofFullWarehouse().rowCount()),
    /** The same, with new orders alone. */
    NEW_ORDER(ORDER_ENTRY.rows),
    /** A typed machine that computes its keys, so that no row can be fetched ahead. */
    UNFORESEEN(1_000_000),

    /** A typed machine that reads ten neighbouring rows for each command. */
    SCANS(1_000_000),

    /** Transfers in a table of bytes. */
    BYTES(1_000_000),

    /** The same, with accounts that fit into the CPU's cache. */
    SMALL_BYTES(10_000),

    /** Puts into the built-in store. */
    STORE(1_000_000),

    /** The same, with keys that fit into the CPU's cache. */
    SMALL_STORE(10_000),

    /** The same as {@link #STORE}, while one snapshot follows the other. */
    STORE_SNAPSHOTS(1_000_000),

    /** Commands of 64 bytes, which the state machine only sends back. */
    ECHO(0),

    /** The loop of {@code LedgerBenchmark} with records, which calls the state machine without an engine. */
    LEDGER(10_000),

    /** Random and damaged commands with all kinds of keys and values, during snapshots. It compares results. */
    DAMAGED(200_000);

    private final int rows;

    Workload(final int rows)
    {
        this.rows = rows;
    }

    /** The number of accounts or keys. */
    public int rows()
    {
        return rows;
    }

    /** How many commands fill the state before the measurement. The ledger needs two for each account. */
    public int firstCommands()
    {
        return BYTES == this || SMALL_BYTES == this ? 2 * rows : rows;
    }

    /** Whether each command has a request key. */
    public boolean isKeyed()
    {
        return WALLET == this || SNAPSHOTS == this || SMALL_WALLET == this || NESTED == this || DAMAGED == this;
    }

    /** The command whose request key a command has. Some damaged ones have an old key, which may be forgotten. */
    public long keyNumberOf(final long number)
    {
        return DAMAGED == this && 7 == number % 8 ? number - Commands.rowOf(number, 0, 2 * rows) / 8 * 8 - 1 : number;
    }

    /** Whether each turn begins a snapshot. */
    public boolean hasSnapshots()
    {
        return SNAPSHOTS == this || STORE_SNAPSHOTS == this || DAMAGED == this;
    }

    /** A busy member takes a snapshot of a million rows about once in the highest of these numbers. */
    public int commandsInTurn()
    {
        return switch (this)
        {
            case SNAPSHOTS, STORE_SNAPSHOTS -> 365_056;
            case ORDER_ENTRY, NEW_ORDER -> 2048;
            default -> 51_200;
        };
    }

    /** Returns the commands; null for {@link #LEDGER}, which has its own. */
    public Commands commands()
    {
        return switch (this)
        {
            case WALLET, SNAPSHOTS, SMALL_WALLET -> WalletCommands.of(rows);
            case NESTED -> Bank.commands(rows);
            case ORDER_ENTRY, NEW_ORDER -> OrderInput.ofFullWarehouse().commands(ORDER_ENTRY == this);
            case UNFORESEEN, SCANS -> Counters.commands(rows, SCANS == this);
            case BYTES, SMALL_BYTES -> ByteCommands.transfers(rows);
            case STORE, SMALL_STORE, STORE_SNAPSHOTS -> ByteCommands.puts(rows);
            case ECHO -> ByteCommands.echoes();
            case LEDGER -> null;
            case DAMAGED -> Scripts.commands();
        };
    }
}
