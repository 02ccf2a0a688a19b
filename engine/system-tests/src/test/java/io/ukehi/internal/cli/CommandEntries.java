package io.ukehi.internal.cli;

import io.ukehi.internal.cli.common.ClusterOptions;
import io.ukehi.internal.cli.common.Output;
import io.ukehi.reference.Entry;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The commands of {@code ukehi} for the reference, with the texts of their help. */
public final class CommandEntries
{
    /** Command lines between quotes, options, settings, variables and escapes. Help has no markup for them. */
    private static final Pattern CODE = Pattern.compile("\"(ukehi [^\"]*|--)\"|" +
        "(?<![\\w-])(-e\\b|--[a-z-]*|(?:ukehi|aeron)(?:\\.[a-z]+)+(?:=\\w+)?|UKEHI_\\w+|\\\\[\\w\\\\]+)");

    private CommandEntries()
    {
    }

    /** An entry is named by its command. The options that many commands share are named by their classes. */
    public static List<Entry> entries()
    {
        final CommandLine root = RootCommand.commandLine();
        final List<ArgSpec> ofStatus = root.getSubcommands().get("status").getCommandSpec().args();
        final List<Entry> entries = new ArrayList<>();
        for (final Class<?> shared : List.of(ClusterOptions.class, Output.class))
        {
            entries.add(new Entry(shared.getSimpleName(), items(ofStatus.stream().filter(arg -> isOf(shared, arg)))));
        }
        addCommandsOf(root, entries);
        return entries;
    }

    private static void addCommandsOf(final CommandLine parent, final List<Entry> entries)
    {
        parent.getSubcommands().forEach((name, command) ->
        {
            if (!"help".equals(name))
            {
                entries.add(entry(command.getCommandSpec()));
                addCommandsOf(command, entries);
            }
        });
    }

    private static Entry entry(final CommandSpec command)
    {
        final StringBuilder text = new StringBuilder("\n### " + command.qualifiedName() + "\n\n")
            .append("```text\n").append(synopsis(command)).append("\n```\n");
        Stream.of(command.usageMessage().description(), command.usageMessage().footer()).flatMap(Stream::of)
            .filter(paragraph -> !paragraph.isBlank()).forEach(paragraph -> text.append('\n')
                .append(Entry.wrapped(paragraph.startsWith(" ") ? "`" + paragraph.strip() + "`" : marked(paragraph))));

        final List<String> shared = new ArrayList<>();
        if (command.args().stream().anyMatch(arg -> isOf(ClusterOptions.class, arg)))
        {
            shared.add("the [options that find the cluster](#finding-the-cluster)");
        }
        if (command.args().stream().anyMatch(arg -> isOf(Output.class, arg)))
        {
            shared.add("[`--output`](#output)");
        }
        final String own = items(Stream.concat(command.positionalParameters().stream(), command.options().stream()
            .filter(option -> !option.usageHelp() && !option.versionHelp())
            .filter(option -> !isOf(ClusterOptions.class, option) && !isOf(Output.class, option))));
        text.append(own.isEmpty() ? "" : "\n" + own)
            .append(shared.isEmpty() ? "" : "\nThe command takes " + String.join(", and ", shared) + ".\n");
        return new Entry(command.qualifiedName().substring("ukehi ".length()), text.toString());
    }

    /** Picocli's synopsis names every option, and the list below it does that already. */
    private static String synopsis(final CommandSpec command)
    {
        final List<String> words = new ArrayList<>(List.of(command.qualifiedName()));
        if (command.options().stream().anyMatch(option -> !option.usageHelp() && !option.versionHelp()))
        {
            words.add("[OPTIONS]");
        }
        command.options().stream().filter(option -> option.required() && null == option.group())
            .forEach(option -> words.add(label(option)));
        command.argGroups().stream().filter(group -> group.multiplicity().min() > 0)
            .forEach(group -> words.add(group.synopsis().replace('=', ' ')));
        command.positionalParameters().forEach(parameter ->
        {
            final String label = ("COMMAND".equals(parameter.paramLabel()) ? "-- " : "") + parameter.paramLabel() +
                (parameter.isMultiValue() ? "..." : "");
            words.add(parameter.required() ? label : "[" + label + "]");
        });
        if (!command.subcommands().isEmpty())
        {
            words.add(command.userObject() instanceof Callable ? "[SUBCOMMAND]" : "SUBCOMMAND");
        }
        return String.join(" ", words);
    }

    private static boolean isOf(final Class<?> mixin, final ArgSpec arg)
    {
        return arg.userObject() instanceof final Field field && mixin == field.getDeclaringClass();
    }

    private static String items(final Stream<ArgSpec> args)
    {
        return args.filter(arg -> !arg.hidden() && !String.join("", arg.description()).isEmpty())
            .map(CommandEntries::item).collect(Collectors.joining());
    }

    /** A description with several lines explains one value in each. */
    private static String item(final ArgSpec arg)
    {
        final String start = "- `" + label(arg) + "`:";
        final String[] lines = arg.description();
        return 1 == lines.length ? Entry.wrapped(start + " " + marked(lines[0])) : start + "\n" +
            Stream.of(lines).map(line -> Entry.wrapped("- " + marked(line)).indent(4)).collect(Collectors.joining());
    }

    private static String label(final ArgSpec arg)
    {
        return arg instanceof final OptionSpec option ?
            String.join(", ", option.names()) + (option.arity().max() > 0 ? " " + option.paramLabel() : "") +
            (option.splitRegex().isEmpty() || "LIST".equals(option.paramLabel()) ? "" : ",...") :
            arg.paramLabel();
    }

    private static String marked(final String text)
    {
        return CODE.matcher(text).replaceAll(
            code -> Matcher.quoteReplacement("`" + (null == code.group(1) ? code.group(2) : code.group(1)) + "`"));
    }
}
