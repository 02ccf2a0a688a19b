package io.ukehi.check;

import java.util.Arrays;

/**
 * The commands of all clients of a key-value store, and their outcomes. They are stored in columns, with one row for
 * each command. All times come from one clock, in any unit, such as nanoseconds or numbers of events. Not thread-safe.
 */
public final class History
{
    public static final int PUT = 0;
    public static final int GET = 1;
    public static final int DELETE = 2;
    public static final int CAS = 3;

    /** The outcome is unknown: the command may have been applied, may be applied later, or may never be applied. */
    public static final int UNKNOWN = 0;
    public static final int COMMITTED = 1;
    public static final int REJECTED = 2;

    /** The status of a command that did what it says, or found what it looked for, like {@code KvStatus.OK}. */
    public static final int OK = 0;

    /** The status of a command that found no value, like {@code KvStatus.NOT_FOUND}. */
    public static final int NOT_FOUND = 1;

    /** The status of a compare-and-set that found another value, like {@code KvStatus.CAS_MISMATCH}. */
    public static final int MISMATCH = 2;

    /** The end time of a command that has not ended. */
    public static final long NEVER = Long.MAX_VALUE;

    private int size;
    private int[] clients = new int[256];
    private int[] keys = new int[256];
    private byte[] kinds = new byte[256];
    private long[] values = new long[256];
    private long[] expecteds = new long[256];
    private long[] begins = new long[256];
    private long[] ends = new long[256];
    private byte[] outcomes = new byte[256];
    private byte[] statuses = new byte[256];
    private long[] results = new long[256];
    private int[] indexes = new int[256];
    private boolean[] isRejectedByNode = new boolean[256];

    /**
     * Adds a command that begins now. It must not begin before the command that was added last.
     *
     * @param client   the number of the client, which has one command in flight at a time.
     * @param key      the number of the key, from 0.
     * @param kind     {@link #PUT}, {@link #GET}, {@link #DELETE} or {@link #CAS}.
     * @param value    the value to write, which must be unique and not 0.
     * @param expected the value that a compare-and-set expects; 0 if it expects none.
     * @param time     the time at which the command begins.
     * @return the number of the command.
     */
    public int begin(
        final int client, final int key, final int kind, final long value, final long expected, final long time)
    {
        if (size == clients.length)
        {
            grow();
        }
        clients[size] = client;
        keys[size] = key;
        kinds[size] = (byte)kind;
        values[size] = value;
        expecteds[size] = expected;
        begins[size] = time;
        ends[size] = NEVER;
        return size++;
    }

    private void grow()
    {
        final int length = 2 * size;
        clients = Arrays.copyOf(clients, length);
        keys = Arrays.copyOf(keys, length);
        kinds = Arrays.copyOf(kinds, length);
        values = Arrays.copyOf(values, length);
        expecteds = Arrays.copyOf(expecteds, length);
        begins = Arrays.copyOf(begins, length);
        ends = Arrays.copyOf(ends, length);
        outcomes = Arrays.copyOf(outcomes, length);
        statuses = Arrays.copyOf(statuses, length);
        results = Arrays.copyOf(results, length);
        indexes = Arrays.copyOf(indexes, length);
        isRejectedByNode = Arrays.copyOf(isRejectedByNode, length);
    }

    /**
     * Records a command's answer.
     *
     * @param outcome {@link #COMMITTED}, or {@link #REJECTED} if the command was not applied and never will be.
     * @param status  the status of an applied command: {@link #OK}, {@link #NOT_FOUND} or {@link #MISMATCH}.
     * @param result  the value that the command found; 0 if it found none.
     */
    public void end(final int op, final int outcome, final int status, final long result, final long time)
    {
        outcomes[op] = (byte)outcome;
        statuses[op] = (byte)status;
        results[op] = result;
        ends[op] = time;
    }

    /** Records that the client no longer waits for the answer. */
    public void unknown(final int op)
    {
        outcomes[op] = UNKNOWN;
    }

    /**
     * Records the index at which the command was applied. This is only a hint for the checker.
     *
     * @return false if that contradicts the history, because the command was already applied or rejected.
     */
    public boolean applied(final int op, final int index)
    {
        final boolean isFirst = 0 == indexes[op] && !isRejectedByNode[op];
        indexes[op] = index;
        return isFirst;
    }

    /** Records the index of the state that a read has seen. This is only a hint, like {@link #applied}. */
    public void seen(final int op, final int index)
    {
        indexes[op] = index;
    }

    /**
     * Records that a node has rejected the command.
     *
     * @return false if that contradicts the history, because the command was applied.
     */
    public boolean rejected(final int op)
    {
        isRejectedByNode[op] = true;
        return 0 == indexes[op];
    }

    /** The index at which the command was applied; 0 if it was not applied, or if that is unknown. */
    public int index(final int op)
    {
        return indexes[op];
    }

    /** The number of commands. */
    public int size()
    {
        return size;
    }

    /** The number of the client that sent the command. */
    public int client(final int op)
    {
        return clients[op];
    }

    /** The number of the command's key. */
    public int key(final int op)
    {
        return keys[op];
    }

    /** The kind of the command, such as {@link #PUT}. */
    public int kind(final int op)
    {
        return kinds[op];
    }

    /** The value that the command writes. */
    public long value(final int op)
    {
        return values[op];
    }

    /** The value that a compare-and-set expected; 0 if it expected none. */
    public long expected(final int op)
    {
        return expecteds[op];
    }

    /** The time at which the command began. */
    public long begin(final int op)
    {
        return begins[op];
    }

    /** The time at which the command ended, or {@link #NEVER}. */
    public long end(final int op)
    {
        return ends[op];
    }

    /** The outcome of the command, such as {@link #COMMITTED}. */
    public int outcome(final int op)
    {
        return outcomes[op];
    }

    /** The status of the command, such as {@link #OK}. */
    public int status(final int op)
    {
        return statuses[op];
    }

    /** The value that the command found; 0 if it found none. */
    public long result(final int op)
    {
        return results[op];
    }

    /** A readable description of a row. */
    public String describe(final int op)
    {
        final String[] kindNames = {"put", "get", "delete", "cas"};
        final String[] outcomeNames = {"unknown", "committed", "rejected"};
        return "op " + op + " client " + clients[op] + " key " + keys[op] + " " + kindNames[kinds[op]] +
            " value " + values[op] + " expected " + expecteds[op] + " [" + begins[op] + ", " +
            (NEVER == ends[op] ? "..." : String.valueOf(ends[op])) + "] " + outcomeNames[outcomes[op]] +
            " status " + statuses[op] + " result " + results[op] + " index " + indexes[op];
    }
}
