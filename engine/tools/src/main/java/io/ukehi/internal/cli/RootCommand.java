package io.ukehi.internal.cli;

import io.ukehi.client.OutcomeUnknownException;
import io.ukehi.client.UkehiClientException;
import io.ukehi.internal.cli.common.ClusterOptions;
import io.ukehi.internal.cli.common.MissingClass;
import io.ukehi.internal.cli.kv.CasCommand;
import io.ukehi.internal.cli.kv.DeleteCommand;
import io.ukehi.internal.cli.kv.ExportCommand;
import io.ukehi.internal.cli.kv.GetCommand;
import io.ukehi.internal.cli.kv.ImportCommand;
import io.ukehi.internal.cli.kv.PutCommand;
import io.ukehi.internal.cli.kv.ScanCommand;
import io.ukehi.internal.cli.kv.SettleCommand;
import io.ukehi.internal.cli.kv.TailCommand;
import io.ukehi.internal.cli.kv.TransactionCommand;
import io.ukehi.internal.cli.kv.WatchCommand;
import io.ukehi.internal.cli.offline.ArchiveCommand;
import io.ukehi.internal.cli.offline.RecoverQuorumCommand;
import io.ukehi.internal.cli.offline.ReplayCommand;
import io.ukehi.internal.cli.offline.RestoreCommand;
import io.ukehi.internal.cli.offline.WalCommand;
import io.ukehi.internal.events.EventLine;
import io.ukehi.internal.os.FileErrors;
import io.ukehi.internal.settings.TypedText;
import io.ukehi.kv.KvException;
import io.ukehi.kv.KvStatus;
import io.ukehi.log.StorageException;
import io.ukehi.node.ConfigurationException;
import io.ukehi.node.LaunchException;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The command {@code ukehi}: its subcommands, and the messages and exit codes for their failures. */
@Command(
    name = "ukehi",
    description = "Runs and drives clusters of Ukehi, a replication engine for low-latency Java.")
final class RootCommand
{
    /** These subcommands describe the other commands. */
    private static final Set<String> DESCRIBING = Set.of("help", "generate-completion");
    /** Causes can form a circle. */
    private static final int MAX_CAUSES = 16;

    /** In the order of the help. */
    private static final Map<String, Class<?>> COMMANDS = new LinkedHashMap<>();

    static
    {
        // Picocli would search all jars for Groovy, and load the classes of SQL and java.time, at each start.
        System.setProperty("picocli.disable.closures", "true");
        System.setProperty("picocli.converters.excludes", "java\\.(sql|time)\\..*");

        COMMANDS.put("demo", DemoCommand.class);
        COMMANDS.put("chaos", ChaosCommand.class);
        COMMANDS.put("dev", DevCommand.class);
        COMMANDS.put("node", NodeCommand.class);
        COMMANDS.put("doctor", DoctorCommand.class);
        COMMANDS.put("certificates", CertificatesCommand.class);
        COMMANDS.put("status", StatusCommand.class);
        COMMANDS.put("top", TopCommand.class);
        COMMANDS.put("load", LoadCommand.class);
        COMMANDS.put("transfer", TransferCommand.class);
        COMMANDS.put("stepdown", StepDownCommand.class);
        COMMANDS.put("snapshot", SnapshotCommand.class);
        COMMANDS.put("members", MembersCommand.class);
        COMMANDS.put("senders", SendersCommand.class);
        COMMANDS.put("rules-version", RulesVersionCommand.class);
        COMMANDS.put("put", PutCommand.class);
        COMMANDS.put("get", GetCommand.class);
        COMMANDS.put("cas", CasCommand.class);
        COMMANDS.put("txn", TransactionCommand.class);
        COMMANDS.put("delete", DeleteCommand.class);
        COMMANDS.put("settle", SettleCommand.class);
        COMMANDS.put("scan", ScanCommand.class);
        COMMANDS.put("tail", TailCommand.class);
        COMMANDS.put("watch", WatchCommand.class);
        COMMANDS.put("export", ExportCommand.class);
        COMMANDS.put("import", ImportCommand.class);
        COMMANDS.put("lock", LockCommand.class);
        COMMANDS.put("backup", BackupCommand.class);
        COMMANDS.put("archive", ArchiveCommand.class);
        COMMANDS.put("restore", RestoreCommand.class);
        COMMANDS.put("replay", ReplayCommand.class);
        COMMANDS.put("relay", RelayCommand.class);
        COMMANDS.put("bridge", BridgeCommand.class);
        COMMANDS.put("wal", WalCommand.class);
        COMMANDS.put("recover-quorum", RecoverQuorumCommand.class);
        COMMANDS.put("generate-completion", AutoComplete.GenerateCompletion.class);
        COMMANDS.put("help", CommandLine.HelpCommand.class);
    }

    private RootCommand()
    {
    }

    /**
     * The command line with the subcommand that the arguments begin with, or with all of them. Picocli reads the
     * annotations of each one by reflection, which would take longer than most commands.
     */
    static CommandLine commandLine(final String... args)
    {
        final CommandLine commandLine = new CommandLine(new RootCommand());
        final String asked = 0 == args.length ? "" : args[0];
        COMMANDS.forEach((name, command) ->
        {
            if (name.equals(asked) || !COMMANDS.containsKey(asked) || DESCRIBING.contains(asked))
            {
                commandLine.addSubcommand(name, command);
            }
        });
        addHelpOptions(commandLine);
        return commandLine;
    }

    /** Gives a command and all below it {@code --help} and {@code --version}. */
    private static void addHelpOptions(final CommandLine command)
    {
        final String version = RootCommand.class.getPackage().getImplementationVersion();
        command.getCommandSpec().mixinStandardHelpOptions(true)
            .version("ukehi " + (null == version ? "(not packaged)" : version));
        command.getSubcommands().values().forEach(RootCommand::addHelpOptions);
    }

    static int run(final String... args)
    {
        final CommandLine commandLine = commandLine(args);
        commandLine.setExecutionExceptionHandler(RootCommand::onFailure);
        // "@team" is a value here, not the name of a file with arguments.
        commandLine.setExpandAtFiles(false);
        commandLine.setCaseInsensitiveEnumValuesAllowed(true);
        commandLine.registerConverter(Path.class, RootCommand::path);
        commandLine.registerConverter(int.class, RootCommand::wholeNumber);
        commandLine.registerConverter(Integer.class, RootCommand::wholeNumber);
        final CommandLine.IParameterExceptionHandler usage = commandLine.getParameterExceptionHandler();
        commandLine.setParameterExceptionHandler((ex, given) -> onWrongUsage(ex, given, usage));
        if (0 == args.length)
        {
            commandLine.usage(System.out);
            return 2;
        }
        try
        {
            return commandLine.execute(args);
        }
        catch (final LinkageError error)
        {
            if (!reportMissingClass(error, commandLine))
            {
                throw error;
            }
            return commandLine.getCommandSpec().exitCodeOnExecutionException();
        }
    }

    /** Returns whether a class that was not found has caused the failure. Commands load classes that users name. */
    private static boolean reportMissingClass(final Throwable failure, final CommandLine commandLine)
    {
        final Optional<Throwable> missing = Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
            .limit(MAX_CAUSES).filter(ClassNotFoundException.class::isInstance).findFirst();
        missing.ifPresent(cause -> commandLine.getErr().println("ukehi: " + MissingClass.explain(cause.getMessage())));
        return missing.isPresent();
    }

    /** Picocli would put the class of any other exception into its message. */
    static Path path(final String text)
    {
        try
        {
            return Path.of(TypedText.pathWithoutVariable(text));
        }
        catch (final IllegalArgumentException ex)
        {
            throw new CommandLine.TypeConversionException(ex.getMessage());
        }
    }

    /** Picocli's own message speaks of an "int". */
    private static int wholeNumber(final String text)
    {
        try
        {
            return Integer.parseInt(text.strip());
        }
        catch (final NumberFormatException ignore)
        {
            throw new CommandLine.TypeConversionException("'" + text + "' is no whole number, or too large");
        }
    }

    private static int onWrongUsage(
        final CommandLine.ParameterException ex,
        final String[] args,
        final CommandLine.IParameterExceptionHandler usage)
        throws Exception
    {
        final CommandLine command = ex.getCommandLine();
        if (reportMissingDashes(command, List.of(args)))
        {
            return command.getCommandSpec().exitCodeOnInvalidInput();
        }
        final int code = usage.handleParseException(ex, args);
        // Picocli may report a missing value, because it took the value for an option.
        final List<String> unmatched = command.getUnmatchedArguments();
        if (!unmatched.isEmpty() && unmatched.get(0).startsWith("-") &&
            !command.getCommandSpec().positionalParameters().isEmpty())
        {
            command.getErr().println("Put values that begin with '-' after \"--\": " +
                command.getCommandSpec().qualifiedName() + " ... -- " + unmatched.get(0));
        }
        else if (!unmatched.isEmpty() && unmatched.getFirst().matches("\\d{1,2}:\\d\\d.*"))
        {
            command.getErr().println("Put a day and its time between quotes, as in --to \"2030-01-08 14:01\"");
        }
        return code;
    }

    /** Returns whether an unknown option follows the name of a program that the command is to run. */
    private static boolean reportMissingDashes(final CommandLine command, final List<String> args)
    {
        final List<String> unmatched = command.getUnmatchedArguments();
        final int program = command.getCommandSpec().positionalParameters().stream()
            .filter(parameter -> "COMMAND".equals(parameter.paramLabel()) && parameter.isMultiValue())
            .flatMap(parameter -> parameter.originalStringValues().stream()).findFirst().map(args::indexOf).orElse(-1);
        if (program < 0 || unmatched.isEmpty() || args.contains("--") || args.indexOf(unmatched.getFirst()) < program)
        {
            return false;
        }
        final String name = command.getCommandSpec().qualifiedName();
        command.getErr().println("ukehi: " + unmatched.getFirst() + " is not an option of \"" + name + "\". " +
            "Put \"--\" before the command that it belongs to: " + name + " ... -- " +
            String.join(" ", args.subList(program, args.size())));
        return true;
    }

    /** Prints the failure of a command that ran without picocli, as picocli would. Returns the exit code. */
    static int report(final Exception failure, final String... args)
    {
        final CommandLine all = commandLine(args);
        final CommandLine command = all.getSubcommands().getOrDefault(args[0], all);
        try
        {
            return onFailure(failure, command, null);
        }
        catch (final Exception unexplained)
        {
            unexplained.printStackTrace();
            return command.getCommandSpec().exitCodeOnExecutionException();
        }
    }

    private static int onFailure(
        final Exception failure, final CommandLine commandLine, final CommandLine.ParseResult ignored)
        throws Exception
    {
        if (reportMissingClass(failure, commandLine))
        {
            return commandLine.getCommandSpec().exitCodeOnExecutionException();
        }
        final boolean isExplained = failure instanceof UkehiClientException || failure instanceof KvException ||
            failure instanceof StorageException || failure instanceof ConfigurationException ||
            failure instanceof LaunchException || failure instanceof IOException ||
            failure instanceof GeneralSecurityException ||
            // The message explains the wrong input, or why it cannot be done at this moment.
            failure instanceof IllegalArgumentException || failure instanceof IllegalStateException;
        if (!isExplained || null == failure.getMessage())
        {
            throw failure;
        }
        commandLine.getErr().println(EventLine.printable("ukehi: " + (failure instanceof final IOException ofFile ?
            FileErrors.explain(ofFile) : failure.getMessage())));
        if (failure instanceof final KvException refusal && KvStatus.HELD == refusal.status())
        {
            return 1;
        }
        return failure instanceof OutcomeUnknownException ?
            ClusterOptions.EXIT_UNKNOWN : commandLine.getCommandSpec().exitCodeOnExecutionException();
    }
}
