package io.ukehi.table;

import io.ukehi.statemachine.Services;
import java.util.concurrent.TimeUnit;

/** Reports refusals that have no caller. A million timers may be refused at once, so the rate is limited. */
final class RefusalReports
{
    private static final int MAX_PER_MINUTE = 10;

    private final Services services;
    private long minute;
    private int count;
    private long omittedCount;

    RefusalReports(final Services services)
    {
        this.services = services;
    }

    void onEvent(
        final RefusedException refusal, final TableMachine.Event event, final long id, final long timeNs,
        final boolean isRetried)
    {
        final String subject = switch (event)
        {
            case TIMER -> "timer ";
            case SESSION_OPENED -> "the beginning of session ";
            case SESSION_CLOSED -> "the end of session ";
            case NEW_TERM -> "the beginning of term ";
        };
        report(subject, id, refusal, isRetried ?
            "Its changes are undone, and it fires again until it passes, so remove the cause" :
            "Its changes are undone, and the event does not come again. Remove the cause, or handle the refusal in " +
            "onEventRefused", timeNs);
    }

    void onFill(final RefusedException refusal, final int table, final long timeNs)
    {
        report("a step of the fill of table ", table, refusal,
            "The fill repeats this step until it passes, so remove the cause", timeNs);
    }

    private void report(
        final String subject, final long id, final RefusedException refusal, final String advice, final long timeNs)
    {
        if (minute != TimeUnit.NANOSECONDS.toMinutes(timeNs))
        {
            minute = TimeUnit.NANOSECONDS.toMinutes(timeNs);
            count = 0;
        }
        if (MAX_PER_MINUTE == count)
        {
            omittedCount++;
            return;
        }
        count++;
        final String words = refusal.getMessage();
        services.report(new IllegalStateException(subject + id + " was refused (" + refusal.reason() +
            (null == words || words.isEmpty() ? "" : ": " + words) + "). " + advice +
            (0 == omittedCount ? "" : ". Refusals without a report since the last one: " + omittedCount) +
            (MAX_PER_MINUTE == count ? ". Further refusals in this minute are only counted" : ""), refusal));
        omittedCount = 0;
    }
}
