package io.ukehi.benchmarks;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;
import org.openjdk.jmh.runner.BenchmarkList;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.format.OutputFormat;
import org.openjdk.jmh.runner.format.OutputFormatFactory;
import org.openjdk.jmh.runner.options.CommandLineOptionException;
import org.openjdk.jmh.runner.options.CommandLineOptions;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.VerboseMode;

/**
 * {@code ukehi bench jmh}: runs JMH with its own options. JMH alone would exit with 0 after a benchmark has failed, and
 * would overlook a mistyped pattern among correct ones.
 */
public final class JmhMain
{
    /** Agrona needs it. JMH's forks do not get it from a manifest, nor from their parent if the user sets flags. */
    static final String OPENS = "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED";

    private static final int FAILED = 1;
    private static final int WRONG_USAGE = 2;
    private static final String USAGE = """
        Usage: ukehi bench jmh [PATTERN...] [JMH's options]
               ukehi bench jmh check [options]
        Measures single components with JMH. A pattern is a regular expression for a part
        of a benchmark's name. Without a pattern, all benchmarks run.
          -l              List the benchmarks. -lp also lists their parameters.
          -p NAME=VALUE   Run only with this value of a parameter.
          -prof gc        Also measure the bytes that an operation allocates.
          -h              Show all options of JMH.
          check           Fail if a benchmark has become clearly slower. It has its own --help.
        The exit code is 1 if a benchmark fails, and 2 if the command line is wrong.
        """;

    private JmhMain()
    {
    }

    /** Exits with the command's exit code. */
    public static void main(final String[] args) throws IOException
    {
        if (args.length > 0 && "check".equals(args[0]))
        {
            JmhCheck.main(Arrays.copyOfRange(args, 1, args.length));
        }
        else if (List.of(args).contains("--help"))
        {
            System.out.print(USAGE);
        }
        else
        {
            System.exit(run(args));
        }
    }

    private static int run(final String[] args) throws IOException
    {
        try
        {
            final CommandLineOptions options = new CommandLineOptions(args);
            checkPatterns(options);
            if (options.shouldHelp() || options.shouldList() || options.shouldListWithParams() ||
                options.shouldListProfilers() || options.shouldListResultFormats())
            {
                org.openjdk.jmh.Main.main(args);
            }
            else
            {
                measure(options);
            }
            return 0;
        }
        catch (final CommandLineOptionException | PatternSyntaxException ex)
        {
            return fail(WRONG_USAGE, ex.getMessage());
        }
        catch (final RunnerException ex)
        {
            // With -v SILENT, JMH has not printed what the benchmark has thrown.
            final Throwable[] thrown = null == ex.getCause() ? new Throwable[0] : ex.getCause().getSuppressed();
            return fail(FAILED, 0 == thrown.length ? ex.getMessage() : "a benchmark has failed: " + thrown[0]);
        }
    }

    private static void checkPatterns(final CommandLineOptions options) throws CommandLineOptionException
    {
        final BenchmarkList benchmarks = BenchmarkList.defaultList();
        final OutputFormat silent = OutputFormatFactory.createFormatInstance(System.out, VerboseMode.SILENT);
        for (final String pattern : options.getIncludes())
        {
            if (benchmarks.find(silent, List.of(pattern), List.of()).isEmpty())
            {
                throw new CommandLineOptionException("no benchmark matches \"" + pattern + "\". -l lists them all");
            }
        }
        if (benchmarks.find(silent, options.getIncludes(), options.getExcludes()).isEmpty())
        {
            throw new CommandLineOptionException("-e excludes all benchmarks that would run");
        }
    }

    private static void measure(final CommandLineOptions options) throws RunnerException
    {
        final Stream<String> flags = options.getJvmArgsPrepend().orElse(List.of()).stream();
        new Runner(new OptionsBuilder()
            .parent(options)
            .jvmArgsPrepend(Stream.concat(Stream.of(OPENS), flags).toArray(String[]::new))
            .shouldFailOnError(options.shouldFailOnError().orElse(true))
            .build()).run();
    }

    private static int fail(final int exitCode, final String message)
    {
        System.err.println("ukehi bench jmh: " + message);
        return exitCode;
    }
}
