package io.ukehi.internal.raft;

import io.ukehi.internal.observe.EntryRules;

/**
 * What the number of a term says about a cluster's history.
 * <p>
 * A restore, a recovery of the quorum or a majority of copies cannot know the terms that it has lost, nor those of
 * other attempts. So it takes a <b>timed</b> term: the seconds since 2020. A cluster has far less than one election a
 * second, so that term is above all earlier ones. Such a procedure also <b>skips</b> terms, by which the log shows
 * where entries may be lost.
 * Many failed elections in a row look the same, and so does a member that is restored while the others already serve.
 * That is harmless, because readers and sessions go on unless they have seen an entry that is lost.
 */
public final class Terms
{
    /** The least skip after a term that is not timed. Releases up to 0.6.0 always skip exactly so many terms. */
    public static final long SKIPPED = EntryRules.COUNTED_SKIP;

    /** A second in 2024. Earlier releases would need 128 restores in a row to get here. */
    public static final long FIRST_TIMED = 1 << 27;

    /** A second in 2146. Unique ids would soon pass 2^53, and a token has few terms left. */
    public static final long LAST_TIMED = 4_000_000_000L;

    private static final long MAX_WAIT_SECONDS = 60;
    private static final long SECONDS_BEFORE_2020 = 1_577_836_800L;

    private Terms()
    {
    }

    /** The term for a time of day, in milliseconds since 1970. */
    public static long at(final long epochMs)
    {
        return epochMs / 1000 - SECONDS_BEFORE_2020;
    }

    public static boolean isTimed(final long term)
    {
        return term >= FIRST_TIMED;
    }

    /** The least number of terms that a procedure skips. After a timed term, a long skip would overtake the clock. */
    public static long skipAfter(final long term)
    {
        return isTimed(term) ? EntryRules.TIMED_SKIP : SKIPPED;
    }

    /**
     * The lowest timed term with which a procedure may go on.
     *
     * @param knownTerm the highest one in the data that is left.
     * @param olderTerm that of the last entry, if members may not recognize a short skip after it; otherwise 0.
     */
    public static long leastAfter(final long knownTerm, final long olderTerm)
    {
        return Math.max(FIRST_TIMED, Math.max(knownTerm + skipAfter(knownTerm), olderTerm + SKIPPED));
    }

    /** A procedure that closely follows another waits, because the next could not know a term ahead of the clock. */
    public static boolean isWorthWaiting(final long clockTerm, final long leastTerm)
    {
        return clockTerm < leastTerm && leastTerm - clockTerm <= MAX_WAIT_SECONDS;
    }

    /** Whether entries may have been lost between two entries of a log that have these terms. */
    public static boolean isSkip(final long termBefore, final long term)
    {
        return term - termBefore >= skipAfter(termBefore);
    }

    /** Whether a recovery of the quorum has appended an entry. A leader begins its term with another type of entry. */
    public static boolean isOfRecovery(final long termBefore, final long term, final boolean isConfiguration)
    {
        return isConfiguration && 0 != termBefore && isSkip(termBefore, term);
    }
}
