package io.ukehi.internal.connection;

/**
 * The lengths of term buffers that a connection's stream may have, in bytes.
 *
 * @param least  the length for a new stream, and for one that has become quiet.
 * @param most   the length for a busy stream.
 * @param tickNs interval in which a stream's load is judged.
 */
public record TermLengths(int least, int most, long tickNs)
{
    /** Aeron's shortest term buffer. It allows 32 KiB in flight. */
    public static final int SHORT = 64 * 1024;

    /** Allows 4 MiB in flight, which a far client needs. */
    public static final int LONG = 8 * 1024 * 1024;

    public static final TermLengths DEFAULT = new TermLengths(SHORT, LONG, 100_000_000L);

    private static final int TERMS = 3;
    private static final int META_DATA_LENGTH = 4096;
    private static final int GROWTH_FACTOR = 16;

    /** Bytes of shared memory that a stream takes when all its term buffers have been used. */
    public static long streamLength(final int termLength)
    {
        return (long)TERMS * termLength + META_DATA_LENGTH;
    }

    /** The same, but no longer than a limit. */
    public TermLengths upTo(final int limit)
    {
        return new TermLengths(least, Math.clamp(limit, least, most), tickNs);
    }

    int after(final int termLength)
    {
        return (int)Math.min(most, (long)GROWTH_FACTOR * termLength);
    }
}
