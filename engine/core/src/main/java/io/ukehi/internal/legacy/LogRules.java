package io.ukehi.internal.legacy;

/**
 * The rules by which entries apply. An old log must replay to the state that it gave when it was written, so a rule
 * holds only after the configuration that brings it. That is the same entry on every member.
 * <p>
 * A configuration names its rules by a number, the <b>protocol</b>. A leader appends {@link #PRESENT} before any
 * command, so new commands have the present rules.
 *
 * @param hasReplyReleases      an entry that only releases replies does not count as a skipped command.
 * @param hasChecks             the log may have checks, records of failed commands, and an operator's hold.
 * @param stopsKeysBetweenTerms the time between two terms does not count towards the retention of request keys.
 * @param hasIdJumps            unique ids jump where a restore or a recovery of the quorum has skipped terms.
 * @param hasTimedTerms         unique ids follow timed terms, and a short skip of those counts as a loss of entries.
 * @param doubtsKeysWithoutTime a request to settle that gives no time may be about a key of any age, and only the keys
 *                              of applied commands count as forgotten.
 * @param sumsReplies           a check has the CRC32C of the replies, also of those of the checks before it that have
 *                              got no result.
 * @param writesSessionsLate    a snapshot has the sessions after the state machine's records, so that no command waits
 *                              for them. Members compare the bytes of their snapshots of one index.
 * @param retriesTimers         a machine with tables sets a timer again if a limit has refused its work.
 */
public record LogRules(
    boolean hasReplyReleases,
    boolean hasChecks,
    boolean stopsKeysBetweenTerms,
    boolean hasIdJumps,
    boolean hasTimedTerms,
    boolean doubtsKeysWithoutTime,
    boolean sumsReplies,
    boolean writesSessionsLate,
    boolean retriesTimers)
{
    /** The protocol of an empty log, and of the configurations that releases before 0.5.0 have written. */
    public static final int UNNAMED = 0;

    /** The first protocol that has timed terms. Release 0.7.0 has written it. */
    public static final int WITH_TIMED_TERMS = 7;

    /** The protocol that a leader writes. */
    public static final int PRESENT = 8;

    /** Release 0.5.0 has written it. */
    private static final int WITH_CHECKS = 5;
    /** Release 0.6.0 has written it. */
    private static final int WITH_ID_JUMPS = 6;

    /** The rules after a configuration. Release 0.4.0 has named no protocol, and its limit of replies marks it. */
    public static LogRules of(final int protocol, final boolean hasReplyLimit)
    {
        return new LogRules(hasReplyLimit, protocol >= WITH_CHECKS, protocol >= WITH_CHECKS,
            protocol >= WITH_ID_JUMPS, protocol >= WITH_TIMED_TERMS, protocol > WITH_TIMED_TERMS,
            protocol > WITH_TIMED_TERMS, protocol > WITH_TIMED_TERMS, protocol > WITH_TIMED_TERMS);
    }

    /** Whether a configuration may name this protocol. After a later one, this release would misread the entries. */
    public static boolean isKnown(final int protocol)
    {
        return protocol >= WITH_CHECKS && protocol <= PRESENT;
    }
}
