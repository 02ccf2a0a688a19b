package io.ukehi.fencing;

/**
 * A fencing token: a number that rises with every command of a cluster, even when the leader changes. With it a
 * resource can refuse late writes of former leaders and lock holders.
 * <p>
 * A token is packed into a {@code long} and compared <b>unsigned</b>:
 * <pre>
 *   63            32 31             0
 *  +----------------+----------------+
 *  |      term      |    sequence    |
 *  +----------------+----------------+
 * </pre>
 * Term and sequence are unsigned 32-bit numbers. {@link #NONE} (0) stands for "no token": terms of elected leaders
 * begin at 1. A sequence never wraps and never carries into the term; a leader whose sequence has run out moves to a
 * new term. All methods are pure and may be called by any thread.
 */
public final class FencingToken
{
    /** No token: lower than every token that was ever issued. */
    public static final long NONE = 0L;

    /** The highest term, and also the highest sequence: 2<sup>32</sup> - 1. */
    public static final long MAX_PART = 0xFFFF_FFFFL;

    private FencingToken()
    {
    }

    /**
     * Packs a token.
     *
     * @param term     the term, 0 to {@link #MAX_PART}.
     * @param sequence the sequence within the term, 0 to {@link #MAX_PART}.
     * @return the token.
     * @throws IllegalArgumentException if a part is out of range.
     */
    public static long of(final long term, final long sequence)
    {
        if (0 != (term & ~MAX_PART))
        {
            throw new IllegalArgumentException("term is not an unsigned 32-bit number: " + term);
        }
        if (0 != (sequence & ~MAX_PART))
        {
            throw new IllegalArgumentException("sequence is not an unsigned 32-bit number: " + sequence);
        }
        return (term << 32) | sequence;
    }

    /** The term, 0 to {@link #MAX_PART}. */
    public static long term(final long token)
    {
        return token >>> 32;
    }

    /** The sequence within the term, 0 to {@link #MAX_PART}. */
    public static long sequence(final long token)
    {
        return token & MAX_PART;
    }

    /** As {@link Long#compareUnsigned(long, long)}: tokens are ordered by term, then by sequence. */
    public static int compare(final long a, final long b)
    {
        return Long.compareUnsigned(a, b);
    }

    /** Whether {@code a} was issued before {@code b}. */
    public static boolean isBefore(final long a, final long b)
    {
        return Long.compareUnsigned(a, b) < 0;
    }

    /**
     * The token as a signed number with the same order, for example for a {@code BIGINT} column of a table.
     * {@link #NONE} becomes the lowest number. {@link #ofSigned(long)} converts it back.
     */
    public static long toSigned(final long token)
    {
        return token ^ Long.MIN_VALUE;
    }

    /** Returns the token for a result of {@link #toSigned(long)}. */
    public static long ofSigned(final long signed)
    {
        return signed ^ Long.MIN_VALUE;
    }

    /** Formats a token as {@code term.sequence}, in decimal. This method allocates. */
    public static String format(final long token)
    {
        return term(token) + "." + sequence(token);
    }
}
