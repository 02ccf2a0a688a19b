package io.ukehi.sim;

import io.ukehi.sim.environment.Simulation;
import io.ukehi.sim.scenario.procedures.FeaturePairs;
import java.io.PrintStream;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;

/**
 * Runs the simulator, from a test with {@link #check} or from the command line with {@code --seed N [--seeds N]
 * [--events N] [--trace | --digest | --mix-ups | --upgrades | --procedures | --sizes]}. The command line runs each
 * seed as a cluster with faults ({@link World}), and then its small simulations. The last four options run only one of
 * these.
 */
public final class Simulate
{
    private static final int LAST_LINES = 50;
    private static final List<String> WITH_NUMBER = List.of("--seed", "--seeds", "--events");
    /** Each of these options runs the small simulation of that name alone. */
    private static final List<String> PARTS = List.of("--mix-ups", "--upgrades", "--procedures", "--sizes");

    private Simulate()
    {
    }

    public static void main(final String[] args)
    {
        System.exit(run(args, System.out));
    }

    /**
     * Runs a command line, and returns its exit code: 0 if no seed violates a rule, 1 if one does, and 2 for an unknown
     * argument, or a missing or malformed number.
     */
    public static int run(final String[] args, final PrintStream out)
    {
        long seed = 1;
        long seeds = 1;
        long events = 20_000;
        boolean isTracing = false;
        boolean isDigest = false;
        SmallSimulation part = null;
        for (int i = 0; i < args.length; i++)
        {
            if (WITH_NUMBER.contains(args[i]) && (i + 1 == args.length || !isNumber(args[i + 1])))
            {
                out.println(args[i] + " needs a whole number");
                return usage(out);
            }
            switch (args[i])
            {
                case "--seed" -> seed = Long.parseLong(args[++i]);
                case "--seeds" -> seeds = Long.parseLong(args[++i]);
                case "--events" -> events = Long.parseLong(args[++i]);
                case "--trace" -> isTracing = true;
                case "--digest" -> isDigest = true;
                default ->
                {
                    if (!PARTS.contains(args[i]))
                    {
                        return usage(out);
                    }
                    part = SmallSimulation.named(args[i].substring(2));
                }
            }
        }
        if (isDigest)
        {
            for (long i = 0; i < seeds; i++)
            {
                TraceDigest.ofAll(seed + i, events).forEach(out::println);
            }
            return 0;
        }
        return null != part ? runPart(part, seed, seeds, out) : live(seed, seeds, events, isTracing, out);
    }

    private static boolean isNumber(final String text)
    {
        try
        {
            Long.parseLong(text);
            return true;
        }
        catch (final NumberFormatException ignore)
        {
            return false;
        }
    }

    private static int usage(final PrintStream out)
    {
        out.println("usage: simulate [--seed N] [--seeds N] [--events N] [--trace | --digest | " +
            String.join(" | ", PARTS) + "]");
        return 2;
    }

    private static int runPart(final SmallSimulation part, final long seed, final long seeds, final PrintStream out)
    {
        final FeaturePairs pairs = new FeaturePairs();
        int bad = 0;
        for (long i = 0; i < seeds; i++)
        {
            final Simulation simulation = part.create(seed + i);
            final String report = reportOf(part, simulation, seed + i);
            pairs.add(simulation);
            if (null != report)
            {
                out.println(report);
                bad++;
            }
        }
        out.printf("%d of %d seeds violate a rule%n", bad, seeds);
        if (SmallSimulation.PROCEDURES == part)
        {
            out.println(pairs);
        }
        return bad > 0 ? 1 : 0;
    }

    /** What went wrong first in a seed's small simulations; null if nothing did. */
    private static String smallReport(final long seed)
    {
        return SmallSimulation.ofSeed(seed).stream().map(kind -> reportOf(kind, kind.create(seed), seed))
            .filter(Objects::nonNull).findFirst().orElse(null);
    }

    /** Runs a simulation, and returns what went wrong; null if nothing did. */
    private static String reportOf(final SmallSimulation kind, final Simulation simulation, final long seed)
    {
        try
        {
            simulation.run();
            return null;
        }
        catch (final Violation violation)
        {
            return "VIOLATION: " + violation.getMessage() + "\n" + simulation.describe() + "\n" + stackOf(violation) +
                "replay: ./ukehi simulate --seed " + seed + (PARTS.contains("--" + kind) ? " --" + kind : "");
        }
    }

    /** The top of the stack trace, if an unexpected exception caused the violation. */
    private static String stackOf(final Violation violation)
    {
        final StringBuilder text = new StringBuilder();
        if (null != violation.getCause())
        {
            final StackTraceElement[] stack = violation.getCause().getStackTrace();
            for (int i = 0; i < Math.min(12, stack.length); i++)
            {
                text.append("    at ").append(stack[i]).append('\n');
            }
        }
        return text.toString();
    }

    private static int live(
        final long seed, final long seeds, final long events, final boolean isTracing, final PrintStream out)
    {
        final long beginNs = System.nanoTime();
        long total = 0;
        int bad = 0;
        for (long i = 0; i < seeds; i++)
        {
            final World world = new World(seed + i, isTracing ? out::println : null);
            try
            {
                world.run(events);
                total += world.events();
                for (final SmallSimulation kind : SmallSimulation.ofSeed(seed + i))
                {
                    kind.create(seed + i).run();
                }
            }
            catch (final Violation violation)
            {
                out.println(report(seed + i, events));
                bad++;
            }
        }
        final double seconds = (System.nanoTime() - beginNs) / 1e9;
        out.printf("%d events in %.1f s, %.0f a second, %d of %d seeds violate a rule%n",
            total, seconds, total / seconds, bad, seeds);
        return bad > 0 ? 1 : 0;
    }

    /**
     * Runs a state machine of your own through the faults of many seeds, one after the other.
     *
     * @param application the state machine and its commands.
     * @param seed        the first seed; the others are the numbers that follow it.
     * @param seeds       the number of seeds to run.
     * @param events      the number of events in each seed before its faults end; 20,000 is a good value.
     * @throws Violation if a seed violates a rule. Its message is the report of the first such seed. It begins with the
     *                   state machine's mistake if the test kit finds one, which it tries also if all seeds pass.
     */
    public static void check(final SimApplication application, final long seed, final long seeds, final long events)
    {
        for (long i = 0; i < seeds; i++)
        {
            try
            {
                new World(seed + i, null, application).run(events);
            }
            catch (final Violation violation)
            {
                final Throwable mistake = TesterRun.mistakeOf(application, seed + i);
                final String report = report(seed + i, events, application);
                throw new Violation(null == mistake ? report :
                    blame(mistake) + ". The simulator saw this effect: " + report.replaceFirst("^VIOLATION: ", ""),
                    violation);
            }
        }
        final Throwable mistake = TesterRun.mistakeOf(application, seed);
        if (null != mistake)
        {
            throw new Violation(blame(mistake), mistake);
        }
    }

    private static String blame(final Throwable mistake)
    {
        return "VIOLATION: your state machine has a mistake: " + mistake.getMessage();
    }

    /** Runs a seed again, and returns the report of its violation, with the command that replays it. */
    public static String report(final long seed, final long events)
    {
        return report(seed, events, null);
    }

    private static String report(final long seed, final long events, final SimApplication application)
    {
        final ArrayDeque<String> last = new ArrayDeque<>();
        final World world = new World(seed, line ->
        {
            if (last.size() == LAST_LINES)
            {
                last.removeFirst();
            }
            last.addLast(line);
        }, application);
        try
        {
            world.run(events);
            final String small = null == application ? smallReport(seed) : null;
            return null != small ? small :
                "seed " + seed + " violates nothing when it is run again: the simulator is not deterministic";
        }
        catch (final Violation violation)
        {
            final StringBuilder text = new StringBuilder("VIOLATION: ").append(violation.getMessage()).append('\n');
            text.append(world.describe()).append("\nlast events:\n");
            last.forEach(line -> text.append("  ").append(line).append('\n'));
            return text.append(stackOf(violation)).append("replay: ").append(null == application ?
                "./ukehi simulate --seed " + seed + " --events " + events + " --trace" :
                "new World(" + seed + "L, System.out::println, application).run(" + events + ")").toString();
        }
    }
}
