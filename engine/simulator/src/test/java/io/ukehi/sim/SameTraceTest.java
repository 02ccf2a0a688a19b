package io.ukehi.sim;

import io.ukehi.Child;
import io.ukehi.internal.os.Jvm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * The same seed produces the same events: every byte of 200 traces, and of some in another process, on each
 * supported version of Java that this machine has. {@code ukehi.sim.seed} is the first seed, {@code ukehi.sim.jdk} the
 * home of a JDK that cannot be found by itself.
 */
@Tag("compute")
@Tag("slow")
class SameTraceTest
{
    private static final long BASE = Long.getLong("ukehi.sim.seed", 1);
    private static final int SEEDS = 200;
    private static final int SEEDS_ELSEWHERE = 20;
    private static final int EVENTS = 5_000;
    private static final int LEAST_VERSION = 25;
    private static final long TIMEOUT_MINUTES = 30;

    @Tag("long")
    @Test
    void shouldLiveThroughTheSameEventsWhenTheSeedIsTheSame()
    {
        System.out.println("ukehi.sim.seed=" + BASE);
        LongStream.range(BASE, BASE + SEEDS).parallel().forEach(
            seed -> assertEquals(TraceDigest.of(seed, EVENTS), TraceDigest.of(seed, EVENTS)));
    }

    @Tag("long")
    @Test
    void shouldLiveThroughOtherEventsWhenTheSeedIsAnother()
    {
        final long count = LongStream.range(BASE, BASE + 10)
            .mapToObj(seed -> TraceDigest.of(seed, 1_000).replaceFirst(".*SHA-256", "")).distinct().count();
        assertEquals(10, count);
    }

    @Tag("long")
    @Test
    void shouldLiveThroughTheSameEventsInAnotherProcessOnEachJdk() throws Exception
    {
        final List<String> here = LongStream.range(BASE, BASE + SEEDS_ELSEWHERE)
            .mapToObj(seed -> TraceDigest.ofAll(seed, EVENTS)).flatMap(List::stream).toList();
        for (final Path home : jdks())
        {
            System.out.println("Java " + versionOf(home) + " against " + Runtime.version().feature() + ": " + home);
            assertEquals(here, digestsOf(home), home.toString());
        }
    }

    private static List<String> digestsOf(final Path home) throws IOException, InterruptedException
    {
        final ProcessBuilder simulator = Jvm.with("-XX:+UseParallelGC", "-Xmx512m")
            .program(Simulate.class, "--seed", BASE, "--seeds", SEEDS_ELSEWHERE, "--events", EVENTS, "--digest");
        simulator.command().set(0, home.resolve("bin/java").toString());
        try (Child child = new Child(simulator))
        {
            child.awaitExit(TimeUnit.MINUTES.toSeconds(TIMEOUT_MINUTES));
            return child.output().lines().filter(line -> line.contains(", SHA-256 ")).toList();
        }
    }

    /** One home of each version: the present one, and those where JDKs use to be installed. */
    private static List<Path> jdks() throws IOException
    {
        final List<Path> candidates = new ArrayList<>(List.of(Path.of(System.getProperty("java.home"))));
        if (null != System.getProperty("ukehi.sim.jdk"))
        {
            candidates.add(Path.of(System.getProperty("ukehi.sim.jdk")));
        }
        System.getenv().forEach((name, value) ->
        {
            if (name.matches("JAVA[0-9_]*_HOME") && !value.isBlank())
            {
                candidates.add(Path.of(value));
            }
        });
        final String user = System.getProperty("user.home");
        for (final String parent : List.of(
            "/usr/lib/jvm", "/usr/java", "/opt/java", "/opt", user + "/.sdkman/candidates/java", user + "/.jdks"))
        {
            if (Files.isDirectory(Path.of(parent)))
            {
                try (Stream<Path> children = Files.list(Path.of(parent)))
                {
                    children.sorted().forEach(candidates::add);
                }
            }
        }
        final List<Integer> versions = new ArrayList<>();
        final List<Path> homes = new ArrayList<>();
        for (final Path home : candidates)
        {
            final int version = versionOf(home);
            if (version >= LEAST_VERSION && !versions.contains(version))
            {
                versions.add(version);
                homes.add(home);
            }
        }
        return homes;
    }

    /** From the release file, much faster than to start it; 0 if there is no JDK. */
    private static int versionOf(final Path home) throws IOException
    {
        final Path release = home.resolve("release");
        if (!Files.isExecutable(home.resolve("bin/java")) || !Files.isReadable(release))
        {
            return 0;
        }
        for (final String line : Files.readAllLines(release, StandardCharsets.UTF_8))
        {
            if (line.startsWith("JAVA_VERSION="))
            {
                return Integer.parseInt(line.replaceFirst("JAVA_VERSION=\"(\\d+).*", "$1"));
            }
        }
        return 0;
    }
}
