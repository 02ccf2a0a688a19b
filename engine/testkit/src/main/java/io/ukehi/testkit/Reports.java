package io.ukehi.testkit;

import io.ukehi.internal.assertion.RefusalCause;
import io.ukehi.internal.assertion.SuspectedMistake;
import io.ukehi.internal.statemachine.SpotChecks;
import io.ukehi.statemachine.VersionNotInForceException;
import java.util.ArrayList;
import java.util.List;

/** Keeps what a node would have reported, and fails the test unless it has allowed the report. */
final class Reports
{
    final List<Throwable> all = new ArrayList<>();
    final List<String> allowed = new ArrayList<>();
    /**
     * Whether a dropped write and a suspected mistake fail the test too. Only a test that names a version or uses a
     * history is strict, because a state machine may intend either.
     */
    boolean isStrict;

    /** Takes the new reports of members that have made the same step. A report of several members counts once. */
    void takeFrom(final List<? extends MemberInMemory<?>> members)
    {
        final List<Throwable> news = new ArrayList<>();
        for (final MemberInMemory<?> member : members)
        {
            final List<String> known = news.stream().map(Throwable::toString).toList();
            member.reports.stream().filter(report -> !known.contains(report.toString())).forEach(news::add);
            member.reports.clear();
        }
        add(news);
    }

    void add(final List<Throwable> reports)
    {
        final List<Throwable> news = reports.stream().filter(report -> !(report instanceof RefusalCause)).toList();
        all.addAll(news);
        for (final Throwable report : news)
        {
            if (report instanceof SpotChecks.Finding)
            {
                throw new AssertionError(report.getMessage(), report);
            }
        }
        final List<Throwable> failing = news.stream().filter(this::fails).toList();
        if (!failing.isEmpty())
        {
            final List<String> texts = failing.stream().map(Throwable::getMessage).toList();
            throw new AssertionError("a node would report:\n- " + String.join("\n- ", texts) +
                "\nIf the test intends that, call allowReports first.", failing.getFirst());
        }
    }

    private boolean fails(final Throwable report)
    {
        final boolean isDroppedWrite = report instanceof final VersionNotInForceException early && !early.isRefusal();
        final boolean mayBeIntended = isDroppedWrite || report instanceof SuspectedMistake;
        return (isStrict || !mayBeIntended) && allowed.stream().noneMatch(report.toString()::contains);
    }
}
