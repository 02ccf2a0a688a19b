package io.ukehi.internal.cli.bridge;

import io.ukehi.internal.cli.common.Output;
import io.ukehi.internal.cli.common.Terminal;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;

/** The result of a check: what was found, and how much was exercised. */
public final class CheckReport
{
    /**
     * @param phases            the number of phases that were completed.
     * @param messages          the number of clients' messages that have reached the service.
     * @param events            the number of events that at least two starts of the service have handled.
     * @param restoredAnswers   the number of messages to clients in which a restored service agrees with another.
     * @param snapshotPositions the number of positions at which snapshots were compared.
     */
    record Coverage(
        int phases,
        long messages,
        long sessions,
        long timers,
        long ownMessages,
        long terms,
        int starts,
        int restores,
        long events,
        long restoredAnswers,
        int snapshotPositions)
    {
    }

    final List<Findings.Item> findings;
    final Coverage coverage;

    CheckReport(final List<Findings.Item> findings, final Coverage coverage)
    {
        this.findings = findings;
        this.coverage = coverage;
    }

    /** Whether there is no problem. There may be notes. */
    public boolean isPassed()
    {
        return 0 == problemCount();
    }

    /** An exception that all members throw alike says nothing against the snapshot, so a failed check may show this. */
    boolean isRestoreShown()
    {
        return Phases.COUNT == coverage.phases && coverage.restoredAnswers > 0 && coverage.snapshotPositions > 0 &&
            findings.stream().noneMatch(item -> item.verdict().isAgainstSnapshot());
    }

    private long problemCount()
    {
        return findings.stream().filter(item -> item.verdict().isProblem).count();
    }

    /** Prints the text, or one object. */
    public void print(final Output output)
    {
        output.print(toString(), "isPassed", isPassed(), "isRestoreShown", isRestoreShown(),
            "findings", findings.stream().map(item -> Output.object(
                "level", item.verdict().isProblem ? "problem" : "note", "kind", item.verdict().label(),
                "text", item.text(), "line", item.line(), "remedy", item.remedy())).toList(),
            "phases", coverage.phases, "messages", coverage.messages, "sessions", coverage.sessions,
            "timers", coverage.timers, "ownMessages", coverage.ownMessages,
            "terms", coverage.terms, "starts", coverage.starts,
            "restores", coverage.restores, "comparedEvents", coverage.events,
            "equalAnswersAfterRestore", coverage.restoredAnswers, "snapshotPositions", coverage.snapshotPositions);
    }

    @Override
    public String toString()
    {
        final StringBuilder text = new StringBuilder();
        for (final Findings.Item item : findings)
        {
            text.append(item.verdict().isProblem ? "PROBLEM " : "NOTE ").append(item.verdict().label()).append(": ")
                .append(item.text().replace("\n", "\n    ")).append(null == item.line() ? "" : "\n  at " + item.line())
                .append("\n  ").append(item.remedy()).append(".\n\n");
        }
        return escaped(text) + String.format(Locale.ROOT, """
            What was run: phases %d of %d, messages of clients %d, sessions %d, fired timers %d, messages of the \
            service to itself %d, terms %d, starts of the service %d, of these from the snapshot %d.
            What was compared: events %d, positions of snapshots %d.
            %s
            The check shows nothing about code that these messages do not reach.
            %s: problems %d, notes %d""",
            coverage.phases, Phases.COUNT, coverage.messages, coverage.sessions, coverage.timers, coverage.ownMessages,
            coverage.terms, coverage.starts, coverage.restores, coverage.events, coverage.snapshotPositions,
            isRestoreShown() ? "The snapshot has restored the service: its later snapshots and " +
            coverage.restoredAnswers + " of its answers were equal to those of a member that has not loaded it." :
            "This run does not show that the snapshot restores the service" + (isPassed() &&
            0 == coverage.restoredAnswers ?
            ", because no answer of a restored service could be compared" : "") + ". Leave automatic snapshots off.",
            isPassed() ? "PASSED" : "FAILED", problemCount(), findings.size() - problemCount());
    }

    /** Findings quote the service and its client, and a terminal would obey their control characters. */
    private static String escaped(final CharSequence text)
    {
        return new String(Terminal.escaped(text.toString().getBytes(StandardCharsets.UTF_8)), StandardCharsets.UTF_8);
    }
}
