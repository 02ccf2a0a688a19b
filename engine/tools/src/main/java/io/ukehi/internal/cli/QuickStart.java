package io.ukehi.internal.cli;

import io.ukehi.internal.aeron.version.AeronVersions;
import io.ukehi.internal.cli.common.Arguments;
import io.ukehi.internal.cli.common.ClusterCommand;
import io.ukehi.internal.cli.common.ClusterOptions;
import io.ukehi.internal.cli.common.StandardOutput;
import io.ukehi.internal.cli.common.StopSignal;
import io.ukehi.internal.cli.kv.GetCommand;
import io.ukehi.internal.cli.kv.PutCommand;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs the plain forms of {@code put}, {@code get} and {@code status} without picocli, and
 * leaves all else to {@link RootCommand}. Picocli's class files are too old for the JVM's AOT cache, so loading them
 * takes a third of such a command's time.
 */
public final class QuickStart
{
    private QuickStart()
    {
    }

    public static void main(final String[] args)
    {
        StopSignal.isOwnProcess = true;
        final StandardOutput output = StandardOutput.install();
        final int code = run(args);
        // A server's exit code does not depend on whether its output could be written.
        final boolean isServer = args.length > 0 && ("node".equals(args[0]) || "dev".equals(args[0]));
        System.exit(isServer ? code : output.exitCode(code, ClusterOptions.EXIT_UNKNOWN));
    }

    static int run(final String... args)
    {
        try
        {
            Arguments.check(args);
            AeronVersions.check();
        }
        catch (final IllegalStateException unfit)
        {
            // Not through picocli, which would load the commands with these jars.
            System.err.println("ukehi: " + unfit.getMessage());
            return 1;
        }
        final ClusterCommand command = parse(args);
        try
        {
            return null == command ? RootCommand.run(args) : command.call();
        }
        catch (final Exception failure)
        {
            return RootCommand.report(failure, args);
        }
    }

    /** Null unless it is one of those commands, with no option but {@code -e}. */
    static ClusterCommand parse(final String... args)
    {
        final List<String> words = new ArrayList<>(List.of(args));
        final int at = Math.max(words.indexOf("-e"), words.indexOf("--endpoints"));
        String endpoints = null;
        if (at > 0 && at + 1 < words.size() && !words.get(at + 1).startsWith("-"))
        {
            words.remove(at);
            endpoints = words.remove(at);
        }
        if (words.isEmpty() || words.stream().anyMatch(word -> word.startsWith("-") && word.length() > 1))
        {
            return null;
        }
        return switch (words.getFirst())
        {
            case "put" -> 3 == words.size() ? PutCommand.of(words.get(1), words.get(2)).at(endpoints) : null;
            case "get" -> 2 == words.size() ? GetCommand.of(words.get(1)).at(endpoints) : null;
            case "status" -> 1 == words.size() ? new StatusCommand().at(endpoints) : null;
            default -> null;
        };
    }
}
