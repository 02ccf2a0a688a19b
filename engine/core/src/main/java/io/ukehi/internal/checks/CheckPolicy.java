package io.ukehi.internal.checks;

import io.ukehi.internal.statemachine.SkippedCall;
import java.util.List;
import org.agrona.concurrent.NanoClock;

/**
 * A member's settings for checks.
 *
 * @param intervalNs between two checks under load. With 0 the member neither begins checks nor compares its state.
 * @param accepted   the entries in which the operator accepts a difference from what the log records.
 * @param skipped    the calls of the state machine that the operator passes over.
 * @param clock      measures how long the state machine's digest takes.
 */
public record CheckPolicy(long intervalNs, EntryRange accepted, List<SkippedCall> skipped, NanoClock clock)
{
    /** No checks. The member still records and follows failures. */
    public static final CheckPolicy OFF = every(0);

    /** Checks of a state machine whose digest takes no time, without any exception by an operator. */
    public static CheckPolicy every(final long intervalNs)
    {
        return new CheckPolicy(intervalNs, EntryRange.NONE, List.of(), () -> 0);
    }

    boolean isOn()
    {
        return intervalNs > 0;
    }

    /** The pause after the last command at which a check is due. */
    long quietNs()
    {
        return intervalNs / 10;
    }
}
