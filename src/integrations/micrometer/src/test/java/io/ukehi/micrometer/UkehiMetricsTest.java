package io.ukehi.micrometer;

import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.ukehi.Await;
import io.ukehi.Repository;
import io.ukehi.internal.security.Authority;
import io.ukehi.metrics.Metric;
import io.ukehi.node.NodeContext;
import io.ukehi.node.NodeCounters;
import io.ukehi.node.UkehiNode;
import io.ukehi.statemachine.ClientIdentity;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Timeout(60)
class UkehiMetricsTest
{
    private static List<Metric> measured;
    private static String served;

    private final PrometheusMeterRegistry prometheus = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private volatile List<Metric> present = measured;

    /** A node with security, after a command and an error. */
    @BeforeAll
    static void measure(@TempDir final Path directory) throws Exception
    {
        final Path files = directory.resolve("one");
        new Authority(directory.resolve("ca")).issue(files, new ClientIdentity("one", ClientIdentity.Role.MEMBER),
            Instant.now().minus(Authority.CLOCK_SLACK), Instant.now().plus(Duration.ofDays(365)));
        final NodeContext context = new NodeContext().memberId(1).members(NodeContext.membersOnFreePorts(1))
            .dataDirectory(directory.resolve("data")).securityDirectoryName(files.toString())
            .archiveDirectoryName(directory.resolve("archive").toString())
            .segmentLength(2 << 20).httpEndpoint("localhost").errorHandler(error -> {})
            .stateMachine((header, buffer, offset, length, reply) -> {})
            .commandListener((correlationId, outcome, index, token, reply, offset, length) ->
            {
                throw new IllegalStateException("of a test");
            });
        try (UkehiNode node = UkehiNode.launch(context))
        {
            node.submit(new byte[1]).get();
            node.offer(new UnsafeBuffer(new byte[1]), 0, 1);
            Await.await(() -> node.counter(NodeCounters.Kind.ERROR_COUNT) > 0);
            measured = node.metrics();
            try (InputStream text = URI.create("http://localhost:" + context.ownAddress().clientPort() + "/metrics")
                .toURL().openStream())
            {
                served = new String(text.readAllBytes(), StandardCharsets.UTF_8);
            }
        }
    }

    private UkehiMetrics binder(final String... tags)
    {
        return new UkehiMetrics(new Readings(() -> present, 0), Tags.of(tags));
    }

    /** The values by name and labels. */
    private static Map<String, Double> samples(final String text)
    {
        final Map<String, Double> samples = new TreeMap<>();
        text.lines().filter(line -> !line.startsWith("#")).map(line -> line.split(" "))
            .forEach(words -> samples.put(words[0], Double.valueOf(words[1])));
        return samples;
    }

    @Test
    void shouldHaveEverySeriesOfTheRouteAndAllThatTheAlertsUse() throws IOException
    {
        try (UkehiMetrics metrics = binder())
        {
            metrics.bindTo(prometheus);
            final Map<String, Double> samples = samples(prometheus.scrape());
            assertEquals(samples(served).keySet(), samples.keySet());

            final List<String> used = Pattern.compile("ukehi_\\w+")
                .matcher(Files.readString(Repository.ROOT.resolve("src/main/dist/prometheus-alerts.yml")))
                .results().map(MatchResult::group).toList();
            assertTrue(used.contains("ukehi_commit_duration_seconds_bucket"));
            used.forEach(name ->
                assertTrue(samples.keySet().stream().anyMatch(key -> key.matches(name + "(\\{.*)?")), name));
        }
        assertEquals(Map.of(), samples(prometheus.scrape()));
    }

    @Test
    void shouldFollowValuesAndSeriesThatComeAndGo()
    {
        present = List.of(gauge("ukehi_term", Map.of(), 1), gauge("ukehi_voters", Map.of("identity", "0"), 3));
        try (UkehiMetrics metrics = binder())
        {
            metrics.bindTo(prometheus);
            present = List.of(gauge("ukehi_term", Map.of(), 2), gauge("ukehi_voters", Map.of("identity", "a"), 3));
            assertEquals(2, samples(prometheus.scrape()).get("ukehi_term"));
            metrics.update();
            assertEquals(Map.of("ukehi_term", 2.0, "ukehi_voters{identity=\"a\"}", 3.0), samples(prometheus.scrape()));
        }
    }

    @Test
    void shouldGiveBucketsToPrometheusAndTotalsToOthersWithTheCommonTags()
    {
        present = List.of(gauge("ukehi_term", Map.of(), 1), new Metric("ukehi_x_seconds", "X", Metric.Type.HISTOGRAM,
            Map.of(), 1.5, List.of(new Metric.Bucket(0.1, 2), new Metric.Bucket(Double.POSITIVE_INFINITY, 3))));
        final SimpleMeterRegistry simple = new SimpleMeterRegistry();
        final CompositeMeterRegistry both = new CompositeMeterRegistry().add(prometheus).add(simple);
        both.config().commonTags("app", "a");
        try (UkehiMetrics first = binder("n", "1"); UkehiMetrics second = binder("n", "2"))
        {
            first.bindTo(both);
            second.bindTo(both);
            final Map<String, Double> samples = samples(prometheus.scrape());
            assertEquals(2, samples.get("ukehi_x_seconds_bucket{app=\"a\",n=\"1\",le=\"0.1\"}"));
            assertEquals(3, samples.get("ukehi_x_seconds_bucket{app=\"a\",n=\"2\",le=\"+Inf\"}"));
            assertEquals(1.5, samples.get("ukehi_x_seconds_sum{app=\"a\",n=\"2\"}"));
            assertEquals(0.5, simple.get("ukehi.x").tags("app", "a", "n", "1").functionTimer().mean(TimeUnit.SECONDS));
        }
    }

    private static Metric gauge(final String name, final Map<String, String> labels, final double value)
    {
        return new Metric(name, "Of a test", Metric.Type.GAUGE, labels, value, List.of());
    }
}
