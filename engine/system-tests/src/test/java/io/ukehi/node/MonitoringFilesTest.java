package io.ukehi.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.Await;
import io.ukehi.Child;
import io.ukehi.Programs;
import io.ukehi.Repository;
import io.ukehi.example.Manual;
import io.ukehi.internal.security.Authority;
import io.ukehi.statemachine.ClientIdentity;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.json.JSONObject;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The expressions of the alert rules and the dashboard find what a member really serves. */
@Timeout(120)
class MonitoringFilesTest
{
    private static final Path FILES = Repository.ROOT.resolve("src/main/dist");
    private static final Pattern SELECTOR = Pattern.compile("\\b((?:ukehi|up)[a-z0-9_]*)(?:\\{([^}]*)})?");
    private static final Pattern MATCHER = Pattern.compile("([a-z_]+)(=~?)\"([^\"]*)\"");
    private static final Pattern GROUPING = Pattern.compile("\\bby \\(([^)]*)\\)");
    /** Prometheus adds these itself. */
    private static final Set<String> ADDED_LABELS = Set.of("job", "instance", "app");

    private static List<String> alerts()
    {
        return Pattern.compile("(?m)^ +expr: (.+(\n {10}.+)*)")
            .matcher(Manual.read(FILES.resolve("prometheus-alerts.yml")))
            .results().map(result -> result.group(1)).toList();
    }

    private static List<String> panels()
    {
        final List<String> expressions = new ArrayList<>();
        final JSONObject dashboard = new JSONObject(Manual.read(FILES.resolve("grafana-dashboard.json")));
        for (final Object panel : dashboard.getJSONArray("panels"))
        {
            for (final Object target : ((JSONObject)panel).getJSONArray("targets"))
            {
                expressions.add(((JSONObject)target).getString("expr"));
            }
        }
        return expressions;
    }

    /** What a member with security serves after a command and an error. */
    private static String metrics(final Path directory) throws Exception
    {
        final Path files = directory.resolve("one");
        new Authority(directory.resolve("ca")).issue(files, new ClientIdentity("one", ClientIdentity.Role.MEMBER),
            Instant.now().minus(Authority.CLOCK_SLACK), Instant.now().plus(Duration.ofDays(365)));
        try (TestCluster cluster = new TestCluster(directory, 1).settings(context -> context
            .httpEndpoint("localhost").securityDirectoryName(files.toString())
            .archiveDirectoryName(directory.resolve("archive").toString())
            .commandListener((correlationId, outcome, index, token, reply, offset, length) ->
            {
                throw new IllegalStateException("a test");
            }));
            HttpClient client = HttpClient.newHttpClient())
        {
            final DirectBuffer command = TestCluster.putCommand("key", "value");
            assertTrue(cluster.start().awaitLeader().offer(command, 0, command.capacity()) > 0);
            Await.await(() -> cluster.allHave(NodeCounters.Kind.ERROR_COUNT, 1));
            final URI uri = URI.create(
                "http://localhost:" + cluster.node(1).context().ownAddress().clientPort() + "/metrics");
            return client.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString()).body();
        }
    }

    /** Whether a sample has this name and these labels. */
    private static boolean isServed(final String metrics, final String name, final String labels)
    {
        return metrics.lines().filter(line -> line.startsWith(name + " ") || line.startsWith(name + "{"))
            .anyMatch(line -> MATCHER.matcher(null == labels ? "" : labels).results()
                .filter(matcher -> !ADDED_LABELS.contains(matcher.group(1)) && !"identity".equals(matcher.group(1)))
                .allMatch(matcher -> line.contains(matcher.group(1) + "=\"" + matcher.group(3) + "\"")));
    }

    private static void check(final String expression, final String metrics, final List<String> problems)
    {
        final Matcher selector = SELECTOR.matcher(expression);
        int count = 0;
        while (selector.find())
        {
            count++;
            // Prometheus itself adds "up".
            if (!"up".equals(selector.group(1)) && !isServed(metrics, selector.group(1), selector.group(2)))
            {
                problems.add(selector.group() + " in " + expression);
            }
        }
        assertTrue(count > 0, expression);
        GROUPING.matcher(expression).results().flatMap(by -> Stream.of(by.group(1).split(", *")))
            .filter(label -> !ADDED_LABELS.contains(label) && !metrics.contains(label + "=\""))
            .forEach(label -> problems.add("label " + label + " in " + expression));
    }

    @Tag("long")
    @Test
    void shouldUseOnlyWhatAMemberServes(@TempDir final Path directory) throws Exception
    {
        final String metrics = metrics(directory);
        final List<String> problems = new ArrayList<>();
        assertTrue(alerts().size() > 10);
        assertTrue(panels().size() > 15);
        Stream.concat(alerts().stream(), panels().stream()).forEach(one -> check(one, metrics, problems));
        assertEquals(List.of(), problems);

        // The reference is generated from the sources, so it would miss a metric with a computed name.
        final Set<String> served = names("# TYPE (\\w+)", metrics);
        // They have no value before a snapshot moves or a message is dropped or refused.
        served.addAll(
            List.of("ukehi_snapshot_progress_ratio", "ukehi_messages_dropped_total", "ukehi_messages_refused_total"));
        assertEquals(served, names("(?m)^\\| `(ukehi_\\w+)`", Manual.page("reference/metrics.md")));
    }

    private static Set<String> names(final String pattern, final String text)
    {
        return Pattern.compile(pattern).matcher(text).results().map(name -> name.group(1))
            .collect(Collectors.toCollection(TreeSet::new));
    }

    @Test
    void shouldFindAMissingMetric()
    {
        final List<String> problems = new ArrayList<>();
        check("rate(ukehi_x_total{job=~\"$job\", role=\"a\"}[5m])", "ukehi_x_total{role=\"b\"} 1.0", problems);
        check("sum by (le) (ukehi_x)", "ukehi_x 1.0", problems);
        check("ukehi_x", "ukehi_x_total 1.0", problems);
        assertEquals(3, problems.size());
    }

    @Test
    @Tag("long")
    void shouldFireTheRightAlerts() throws Exception
    {
        Child.run(0, new ProcessBuilder(Programs.assumeInstalled("promtool"), "test", "rules",
            Repository.ROOT.resolve("engine/system-tests/src/test/resources/prometheus-alerts-test.yml").toString()));
    }

    @Test
    void shouldGiveKubernetesNoPortTwice()
    {
        // "kubectl apply" merges lists of ports by number, also if their protocols differ.
        for (final String list : Manual.read(FILES.resolve("kubernetes.yaml")).split(" ports:\n"))
        {
            final List<String> ports = Pattern.compile("\\{name: \\w+, \\w+ort: (\\d+)").matcher(list).results()
                .map(port -> port.group(1)).toList();
            assertEquals(ports.stream().distinct().toList(), ports);
        }
    }
}
