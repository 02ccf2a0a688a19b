package io.ukehi.internal.cli.offline;

import io.ukehi.internal.inspect.WalReport;
import io.ukehi.internal.log.DoubtFile;
import io.ukehi.internal.log.RecoveryReport;
import io.ukehi.internal.replica.MemberStart;
import io.ukehi.log.CorruptionPolicy;
import io.ukehi.log.StorageException;
import java.io.PrintStream;
import java.nio.file.Path;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** {@code --policy} of the {@code wal} commands: what the command does about damage, or what a node would do. */
final class WalPolicy
{
    @Option(names = "--policy", paramLabel = "POLICY", converter = Names.class,
        description = "truncate, refuse or alert, as ukehi.corruption.policy. refuse exits with 1 if " +
            "durable data is damaged; the others use what lies before the damage. inspect and verify print what a " +
            "node with this policy would do.")
    private CorruptionPolicy policy;

    /** The short names. */
    static final class Names implements ITypeConverter<CorruptionPolicy>
    {
        @Override
        public CorruptionPolicy convert(final String value)
        {
            return switch (value)
            {
                case "truncate" -> CorruptionPolicy.TRUNCATE_TO_LAST_GOOD;
                case "refuse" -> CorruptionPolicy.REFUSE_START;
                case "alert" -> CorruptionPolicy.ALERT_AND_CONTINUE;
                default -> throw new TypeConversionException("truncate, refuse or alert, not \"" + value + "\"");
            };
        }
    }

    /** Whether a command may use the entries before the damage although the log goes on after it. */
    boolean mayLeaveOut(final boolean byDefault)
    {
        return null == policy ? byDefault : CorruptionPolicy.REFUSE_START != policy;
    }

    /** Prints what a node with this policy would do, if the user asked for it. */
    void rehearse(final Path directory, final WalReport found, final PrintStream out)
    {
        if (null == policy)
        {
            return;
        }
        try
        {
            describe(StartRehearsal.of(directory, found, policy), out);
        }
        catch (final StorageException ex)
        {
            out.println("a node would    refuse to start: " + ex.getMessage());
        }
    }

    private static void describe(final MemberStart start, final PrintStream out)
    {
        if (start.isLogGivenUp())
        {
            out.println("a node would    set its whole log aside, because no intact snapshot has the entries before " +
                start.recovery().firstIndex());
            out.println("                neither vote nor count before its leader has sent the state again");
        }
        else
        {
            describe(start.recovery(), out);
        }
        start.snapshots().damaged().forEach(name -> out.println("                set the damaged " + name + " aside"));
        if (start.isLogGivenUp() || null != start.recovery().fault())
        {
            out.println("                refuse to start, under every policy, if it has no peers");
        }
    }

    private static void describe(final RecoveryReport start, final PrintStream out)
    {
        out.println("a node would    start with entries " + (start.lastIndex() < start.firstIndex() ? "none" :
            start.firstIndex() + " to " + start.lastIndex()));
        if (start.tornBytes() > 0)
        {
            out.println("                truncate a torn tail: overwrite " + start.tornBytes() +
                " bytes after the last entry with zeros");
        }
        start.setAside().forEach(name -> out.println("                keep as " + name + " what follows the damage"));
        if (null != start.fault() && start.setAside().isEmpty())
        {
            out.println("                leave what follows the damage in place, to be joined again");
        }
        if (0 != start.doubtfulTo())
        {
            out.println("                be in doubt (" + start.doubtReason() + ") and neither vote nor count " +
                "before it has caught up with its leader" + (DoubtFile.UNBOUNDED == start.doubtfulTo() ? "" :
                ", at most to entry " + start.doubtfulTo()));
        }
    }
}
