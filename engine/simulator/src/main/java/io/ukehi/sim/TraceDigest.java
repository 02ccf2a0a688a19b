package io.ukehi.sim;

import io.ukehi.sim.environment.Simulation;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;

/** Runs a seed, and computes the SHA-256 of each simulation's trace or story. */
final class TraceDigest
{
    /** Messages about exceptions name classes and lines. Moving code changes these, and must not change a digest. */
    private static final Pattern PLACE_IN_CODE = Pattern.compile("io\\.ukehi\\.[\\w.$]+(\\(\\w+\\.java:\\d+\\))?");

    private final MessageDigest sha;
    private long lines;

    private TraceDigest()
    {
        try
        {
            sha = MessageDigest.getInstance("SHA-256");
        }
        catch (final NoSuchAlgorithmException ex)
        {
            throw new IllegalStateException("every JDK has SHA-256", ex);
        }
    }

    /** A line for the {@link World} of a seed, and one for each of its small simulations. */
    static List<String> ofAll(final long seed, final long events)
    {
        final List<String> lines = new ArrayList<>(List.of(of(seed, events)));
        SmallSimulation.ofSeed(seed).forEach(kind -> lines.add("  " + kind + ": " + of(kind.create(seed))));
        return lines;
    }

    /** Events, lines and digest of a seed, as a line of text; a seed that violates a rule ends where it does so. */
    static String of(final long seed, final long events)
    {
        final TraceDigest trace = new TraceDigest();
        final World world = new World(seed, trace::add);
        final String end = endOf(() -> world.run(events));
        return "seed " + seed + ": " + world.events() + " events, " + trace.summary(world.digest()) + end;
    }

    private static String of(final Simulation simulation)
    {
        final TraceDigest story = new TraceDigest();
        final String end = endOf(simulation::run);
        simulation.describe().lines().forEach(story::add);
        return story.summary(simulation.digest()) + end;
    }

    private static String endOf(final Runnable simulation)
    {
        try
        {
            simulation.run();
            return "";
        }
        catch (final Violation violation)
        {
            return " " + violation.getMessage();
        }
    }

    private String summary(final long digest)
    {
        return lines + " lines, digest " + Long.toHexString(digest) + ", SHA-256 " +
            HexFormat.of().formatHex(sha.digest());
    }

    private void add(final String line)
    {
        lines++;
        sha.update(PLACE_IN_CODE.matcher(line).replaceAll("").getBytes(StandardCharsets.UTF_8));
        sha.update((byte)'\n');
    }
}
