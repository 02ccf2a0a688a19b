package io.ukehi.internal.cli.offline;

import io.ukehi.internal.raft.Terms;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.agrona.concurrent.EpochClock;

/**
 * Chooses the term with which a cluster goes on after a restore or a recovery of the quorum: see {@link Terms}.
 *
 * @param pause   waits for about so many milliseconds.
 * @param warning tells the operator that the clock is of no use.
 */
public record TermClock(EpochClock clock, LongConsumer pause, Consumer<String> warning)
{
    static final TermClock SYSTEM = new TermClock(System::currentTimeMillis,
        ms -> LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(ms)), text -> System.err.println("ukehi: " + text));

    private static final long PAUSE_MS = 100;

    /** Returns the term. The parameters are those of {@link Terms#leastAfter}. */
    long termAfter(final long knownTerm, final long olderTerm)
    {
        final long least = Terms.leastAfter(knownTerm, olderTerm);
        long term = Terms.at(clock.time());
        for (; Terms.isWorthWaiting(term, least); term = Terms.at(clock.time()))
        {
            pause.accept(PAUSE_MS);
        }
        final String shown = "this machine's clock shows " + Instant.ofEpochMilli(clock.time());
        if (term > Terms.LAST_TIMED)
        {
            throw new IllegalStateException(shown + ", which would use up the fencing tokens: set the clock");
        }
        if (term >= least)
        {
            return term;
        }
        final String cause = Terms.isTimed(olderTerm) ? "this data has no agreement on timed terms" :
            shown + ", which is too early for the terms in this data";
        warning.accept(cause + ". So the new term does not follow the clock, and a later restore of older data may " +
            "give lower or equal fencing tokens and unique ids. Take a new backup when the cluster runs");
        return knownTerm + Terms.SKIPPED;
    }
}
