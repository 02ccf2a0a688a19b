package io.ukehi.internal.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.Repository;
import io.ukehi.example.Manual;
import io.ukehi.internal.cli.common.ClusterOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Every command line that the manual shows is one that {@code ukehi} understands. */
@Tag("compute")
class CommandsPageTest
{
    private static final Pattern INLINE = Pattern.compile("`(?:\\./)?ukehi ([a-z][^`]*)`");

    /** The launcher runs these two from jars of their own; their options are looked up in the sources. */
    private static final Set<String> OTHERS = Set.of("bench", "simulate");

    /** These two are slow to make, and the manual has hundreds of options to look up in them. */
    private static final CommandLine COMMANDS = commandLine();
    private static final String OTHERS_OPTIONS = othersOptions();

    private static CommandLine commandLine()
    {
        return RootCommand.commandLine().setExpandAtFiles(false).setCaseInsensitiveEnumValuesAllowed(true);
    }

    @Tag("long")
    @Test
    void shouldParseEveryCommandLineOfABlock()
    {
        final List<String> wrong = new ArrayList<>();
        int count = 0;
        for (final String page : Manual.pages().values())
        {
            for (final String command : Manual.commands(page))
            {
                count++;
                parse(command, wrong);
            }
        }
        assertEquals(List.of(), wrong);
        assertTrue(count > 25, "the manual has commands");
    }

    private static void parse(final String line, final List<String> wrong)
    {
        final String[] words = Manual.words(line);
        if (OTHERS.contains(words[0]))
        {
            checkOptions(words, wrong);
            return;
        }
        try
        {
            commandLine().parseArgs(words);
        }
        catch (final CommandLine.ParameterException ex)
        {
            wrong.add(line + ": " + ex.getMessage());
        }
    }

    /** In a sentence a command may lack arguments, or have names in capitals for them. */
    @Tag("long")
    @Test
    void shouldKnowEveryCommandAndOptionOfASentence()
    {
        final List<String> wrong = new ArrayList<>();
        for (final String page : Manual.pages().values())
        {
            final Matcher inline = INLINE.matcher(page.replaceAll("(?ms)^```.*?^```", ""));
            while (inline.find())
            {
                checkOptions(Manual.words(inline.group(1)), wrong);
            }
        }
        assertEquals(List.of(), wrong);
    }

    private static void checkOptions(final String[] words, final List<String> wrong)
    {
        CommandLine command = COMMANDS;
        final boolean isOther = OTHERS.contains(words[0]);
        if (!isOther && !command.getSubcommands().containsKey(words[0]))
        {
            wrong.add("there is no command " + words[0]);
            return;
        }
        for (final String word : words)
        {
            // JMH reads all that follows, and its options have one dash.
            if ("--".equals(word) || "jmh".equals(words[Math.min(1, words.length - 1)]) && word.matches("-\\w+"))
            {
                return;
            }
            final boolean isKnown = isOther ? OTHERS_OPTIONS.contains('"' + word + '"') :
                command.getCommandSpec().optionsMap().containsKey(word);
            if (word.startsWith("-") && !isKnown && !"--help".equals(word))
            {
                wrong.add(String.join(" ", words) + ": " + word);
            }
            command = command.getSubcommands().getOrDefault(word, command);
        }
    }

    private static String othersOptions()
    {
        final Path benchmarks = Repository.ROOT.resolve("benchmarks/src/main/java/io/ukehi/benchmarks");
        try (Stream<Path> files = Files.walk(benchmarks))
        {
            return files.filter(file -> file.toString().endsWith(".java")).map(Manual::read)
                .collect(Collectors.joining()) +
                // "bench load" shares its options with "load".
                COMMANDS.getSubcommands().get("load").getCommandSpec().optionsMap().keySet().stream()
                    .collect(Collectors.joining("\"\"", "\"", "\"")) +
                Manual.read(Repository.ROOT.resolve("engine/simulator/src/main/java/io/ukehi/sim/Simulate.java"));
        }
        catch (final IOException ex)
        {
            throw new AssertionError(ex);
        }
    }

    @Test
    void shouldNameTheCommandsThatEndWithTheCodeForUnknown()
    {
        final String row = Manual.section(Manual.page("reference/commands.md"), "Exit codes").lines()
            .filter(line -> line.startsWith("| " + ClusterOptions.EXIT_UNKNOWN + " |")).findFirst().orElseThrow();
        COMMANDS.getSubcommands().forEach((name, command) ->
        {
            final String word = "`" + name + "`";
            assertEquals(ClusterOptions.EXIT_UNKNOWN == command.getCommandSpec().exitCodeOnExecutionException(),
                row.substring(0, row.indexOf(':')).contains(word), name);
            assertEquals(String.join(" ", command.getCommandSpec().usageMessage().description()).contains(" 4 if "),
                row.contains(word), name);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"deploy.md", "monitoring.md", "backup.md", "upgrade.md", "recovery.md"})
    void shouldShowOperatorsOnlyWhatThePackageHas(final String name)
    {
        final String page = Manual.page(name);
        assertEquals(List.of(), found("\\./ukehi |src/main/|ukehi (bench|simulate)", page));
        for (final String file : found("(?<=conf/)[\\w.-]+|[\\w-]+\\.(yml|yaml|json)", page))
        {
            assertTrue(Files.exists(Repository.ROOT.resolve("src/main/dist").resolve(file)), file);
        }
        final String layout = Manual.read(Repository.ROOT.resolve("src/packages/pom.xml")) +
            Manual.read(Repository.ROOT.resolve("src/main/dist/ukehi.service")) +
            Manual.read(Repository.ROOT.resolve("src/packages/deb/postinst"));
        for (final String directory : found("/(etc|usr|var)/([a-z]+/)*ukehi\\b", page))
        {
            assertTrue(layout.contains(directory), directory);
        }
    }

    private static List<String> found(final String pattern, final String page)
    {
        return Pattern.compile(pattern).matcher(page).results().map(result -> result.group()).toList();
    }
}
