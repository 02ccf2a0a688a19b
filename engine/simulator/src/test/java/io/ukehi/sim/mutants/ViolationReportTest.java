package io.ukehi.sim.mutants;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.sim.Simulate;
import io.ukehi.sim.World;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The report of a violation has what is needed to find the cause: the rule, the nodes, the last events, the seed, and a
 * command that repeats it. The test breaks a rule on purpose.
 */
@Tag("long")
@Tag("compute")
@Tag("slow")
class ViolationReportTest
{
    private static final long EVENTS = 20_000;

    @Test
    void shouldTellRuleNodesEventsAndTheCommandThatBringsItBack() throws Exception
    {
        final Mutant mutant = mutant("a follower vouches for its own tail").huntedBy("sim.mutants.ViolationReportTest");
        final MutantHunt.Result found = hunt(mutant);
        final Class<?> simulate = new MutantLoader(mutant).loadClass(Simulate.class.getName());

        final String report = report(simulate, found);

        final Matcher world = Pattern.compile("^seed " + found.seeds()[0] + ", (\\d) nodes, ", Pattern.MULTILINE)
            .matcher(report);
        assertTrue(world.find(), report);
        for (int id = 1; id <= Integer.parseInt(world.group(1)); id++)
        {
            assertTrue(Pattern.compile("^  node " + id + " .*\\bterm \\d+ .*last \\d+@\\d+ durable \\d+",
                Pattern.MULTILINE).matcher(report).find(), "node " + id + ": " + report);
        }
        final String lastEvents = report.substring(report.indexOf("last events:"), report.indexOf("replay: "));
        assertEquals(50, Pattern.compile("^  \\S|^    \\S", Pattern.MULTILINE).matcher(lastEvents).results()
            .filter(line -> !lastEvents.startsWith("    at ", line.start())).count(), lastEvents);
        final String command = report.substring(report.indexOf("replay: ") + "replay: ".length());
        assertEquals("./ukehi simulate --seed " + found.seeds()[0] + " --events " + EVENTS + " --trace", command);
        final List<String> words = Arrays.asList(command.split(" "));
        replay(simulate, words.subList(2, words.size()).toArray(new String[0]), found.violation());
    }

    @Test
    void shouldTellWhatPeopleDidAndTheCommandThatBringsItBack() throws Exception
    {
        final Mutant mutant = mutant("a new cluster does not wait for silent members").huntedBy("mix-ups");
        final MutantHunt.Result found = hunt(mutant);
        final Class<?> simulate = new MutantLoader(mutant).loadClass(Simulate.class.getName());

        final String report = report(simulate, found);

        assertTrue(report.contains("\nwhat happened:\n"), report);
        final String seed = String.valueOf(found.seeds()[0]);
        assertTrue(report.endsWith("replay: ./ukehi simulate --seed " + seed + " --mix-ups"), report);
        replay(simulate, new String[] {"--seed", seed, "--mix-ups"}, found.violation());
    }

    /** Only the main world, because a small simulation may find the same fault first and has another report. */
    static void simulate(final long seed)
    {
        new World(seed, null).run(EVENTS);
    }

    private static Mutant mutant(final String rule)
    {
        return MutantCatalogue.all().stream().filter(each -> rule.equals(each.rule())).findFirst().orElseThrow();
    }

    private static MutantHunt.Result hunt(final Mutant mutant) throws Exception
    {
        final MutantHunt.Result found = MutantHunt.hunt(mutant, MutantHunt.bases(1, 1), 1_000, EVENTS);
        assertTrue(found.isFound());
        return found;
    }

    private static String report(final Class<?> simulate, final MutantHunt.Result found) throws Exception
    {
        final String report = (String)simulate.getMethod("report", long.class, long.class)
            .invoke(null, found.seeds()[0], EVENTS);
        assertTrue(report.startsWith("VIOLATION: " + found.violation() + "\n"), report);
        return report;
    }

    private static void replay(final Class<?> simulate, final String[] args, final String violation) throws Exception
    {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        final int code = (int)simulate.getMethod("run", String[].class, PrintStream.class)
            .invoke(null, args, new PrintStream(bytes, false, StandardCharsets.UTF_8));

        assertEquals(1, code);
        assertTrue(bytes.toString(StandardCharsets.UTF_8).contains("VIOLATION: " + violation + "\n"));
    }
}
