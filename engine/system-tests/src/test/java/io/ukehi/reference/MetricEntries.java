package io.ukehi.reference;

import io.ukehi.Repository;
import io.ukehi.example.Manual;
import java.util.Comparator;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The metrics, and the rules of the alerts. A running member would not serve the metrics that have no value yet, so
 * they come from the calls of {@code Metrics} in the sources. {@code MonitoringFilesTest} compares the result with what
 * a member serves.
 */
final class MetricEntries
{
    /** The method, the metric's name, its help text, and the remaining arguments. */
    private static final Pattern CALL = Pattern.compile(
        "\\.(gauges?|counters?|histogram|info)\\(\\s*\"(ukehi_\\w+)\",\\s*\"([^\"]*)\",([^;]*);");
    /** After the help text, the names of labels are the arguments that are literals and have another after them. */
    private static final Pattern LABEL = Pattern.compile("\"(\\w+)\",");
    private static final Pattern ALERT = Pattern.compile("(?s)- alert: (\\w+)\n(.*?)runbook: ");

    private MetricEntries()
    {
    }

    /** Rows of a table, sorted by name. */
    static List<Entry> metrics()
    {
        return Repository.sources("main").stream()
            .filter(file -> file.startsWith(Repository.ROOT.resolve("engine/node")))
            .map(file -> Manual.read(file).replaceAll("\" \\+\\s+\"", ""))
            .flatMap(source -> CALL.matcher(source).results()).map(MetricEntries::metric)
            .sorted(Comparator.comparing(Entry::name)).toList();
    }

    private static Entry metric(final MatchResult call)
    {
        final String method = call.group(1);
        final String type = "info".equals(method) ? "gauge" : method.replaceFirst("s$", "");
        final String name = call.group(2) + ("counter".equals(type) ? "_total" : "");
        final String labels = LABEL.matcher(call.group(4)).results()
            .limit("info".equals(method) ? Long.MAX_VALUE : method.endsWith("s") ? 1 : 0)
            .map(label -> "`" + label.group(1) + "`").collect(Collectors.joining(", "));
        return new Entry(name, "| `" + name + "` | " + type + " | " + labels + " | " + call.group(3) + " |\n");
    }

    static List<Entry> alerts()
    {
        return ALERT.matcher(Manual.read(Repository.ROOT.resolve("src/main/dist/prometheus-alerts.yml"))).results()
            .map(rule -> alert(rule.group(1), rule.group(2))).toList();
    }

    private static Entry alert(final String name, final String rule)
    {
        final String summary = part("summary: \"(.*)\"", rule)
            .replaceAll("\\{\\{ \\$(?:labels\\.)?(\\w+)[^}]*}}", "*$1*");
        final String delay = rule.contains(" for: ") ? "after " + part(" for: (\\w+)", rule) : "at once";
        final String condition = part("expr: (?:>-\n)?(.+(?:\n {10}.+)*)", rule).replaceAll("(?m)^ {10}", "");
        return new Entry(name, "\n### " + name + "\n\n" +
            Entry.wrapped(summary + ". Severity: " + part("severity: (\\w+)", rule) + ". Fires " + delay + ".") +
            "\n```promql\n" + condition + "\n```\n");
    }

    private static String part(final String pattern, final String rule)
    {
        final Matcher part = Pattern.compile(pattern).matcher(rule);
        if (!part.find())
        {
            throw new AssertionError(pattern + " is not in the rule\n" + rule);
        }
        return part.group(1);
    }
}
