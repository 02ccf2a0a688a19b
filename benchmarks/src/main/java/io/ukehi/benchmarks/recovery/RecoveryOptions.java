package io.ukehi.benchmarks.recovery;

import io.ukehi.benchmarks.Launcher;
import io.ukehi.internal.cli.common.SecondsConverter;
import io.ukehi.internal.cli.load.LoadGenerator;
import io.ukehi.internal.settings.SettingList;
import io.ukehi.kv.KvCodec;
import io.ukehi.kv.KvStateMachine;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options of {@link RecoveryBenchmark}, and the sizes that follow from them. */
final class RecoveryOptions
{
    enum Scenario
    {
        RESTART, NEW_MEMBER, REBOOT, ROLLING, ENDURANCE;

        @Override
        public String toString()
        {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    private static final int MIN_ROW_LENGTH = StorePuts.KEY_LENGTH + LoadGenerator.STAMP_LENGTH;
    private static final int MAX_ROW_LENGTH = 1_000_000;
    private static final long BASE_DIRECT_MEMORY = 512L << 20;

    @Option(names = "--launcher", paramLabel = "FILE", defaultValue = "${sys:" + Launcher.PROPERTY + ":-./ukehi}",
        description = "The script ukehi of a built tree or a package, which starts the members. Repeat the option " +
            "to compare releases with the first one.")
    List<Path> launchers;

    @Option(names = "--scenarios", paramLabel = "NAME", split = ",",
        defaultValue = "restart,new-member,reboot,rolling",
        description = "Which, and in which order: ${COMPLETION-CANDIDATES}.")
    List<Scenario> scenarios;

    @Option(names = "--state", paramLabel = "SIZE", defaultValue = "1g", converter = SizeConverter.class,
        description = "Size of the state as the store counts it, with " + KvStateMachine.ENTRY_OVERHEAD +
            " extra bytes for each row.")
    long stateLength;

    @Option(names = "--length", paramLabel = "SIZE", defaultValue = "1000", converter = SizeConverter.class,
        description = "Bytes of a row: a key of " + StorePuts.KEY_LENGTH + " bytes, and its value.")
    long rowLength;

    @Option(names = "--rate", defaultValue = "15000", converter = RateConverter.class,
        description = "Puts due each second; 0 for no load.")
    long rate;

    @Option(names = "--overwrite", paramLabel = "FRACTION", defaultValue = "0.25", converter = ShareConverter.class,
        description = "The share of the rows that is overwritten between the snapshots and the first scenario.")
    double overwrittenShare;

    @Option(names = "--rounds", defaultValue = "3", description = "How often each scenario runs, except endurance.")
    int rounds;

    @Option(names = "--away", paramLabel = "TIME", defaultValue = "45s", converter = SecondsConverter.class,
        description = "For reboot: how long the member is away.")
    int awayS;

    @Option(names = "--duration", paramLabel = "TIME", defaultValue = "30m", converter = SecondsConverter.class,
        description = "For endurance: how long it runs.")
    int durationS;

    @Option(names = "--interval", paramLabel = "TIME", defaultValue = "3m", converter = SecondsConverter.class,
        description = "For endurance: the time from one restart to the next.")
    int intervalS;

    @Option(names = "--timeout", paramLabel = "TIME", defaultValue = "5m", converter = SecondsConverter.class,
        description = "The longest wait for a member to be up to date, for the snapshots, or for a reply.")
    int timeoutS;

    @Option(names = "--directory", defaultValue = "ukehi-data/recovery",
        description = "A new or empty directory for the members' files. It is removed at the end.")
    Path directory;

    @Option(names = "--member-option", paramLabel = "FLAG",
        description = "A further flag for the members' JVMs, such as that of a profiler. May be repeated.")
    List<String> memberOptions = new ArrayList<>();

    void check()
    {
        for (final Path launcher : launchers)
        {
            require(Files.isRegularFile(launcher) && Files.isExecutable(launcher),
                "--launcher " + launcher + " is no executable file: name the script ukehi of a tree or a package");
        }
        require(rowLength >= MIN_ROW_LENGTH && rowLength <= MAX_ROW_LENGTH,
            "--length must be from " + MIN_ROW_LENGTH + " to " + MAX_ROW_LENGTH + " bytes");
        require(rows() > 0, "--state is smaller than one row: write it with a unit, as in 400m");
        require(rounds > 0, "--rounds must be 1 or more");
        require(timeoutS > 0, "--timeout must be 1s or more");
        require(intervalS > 0 && intervalS <= durationS, "--interval must be from 1s to the --duration");
        require(Files.exists(Path.of("/proc/self/status")), "this benchmark reads /proc: run it on Linux");
    }

    private static void require(final boolean holds, final String problem)
    {
        if (!holds)
        {
            throw new IllegalArgumentException(problem);
        }
    }

    long rows()
    {
        return stateLength / (rowLength + KvStateMachine.ENTRY_OVERHEAD);
    }

    int valueLength()
    {
        return (int)rowLength - StorePuts.KEY_LENGTH;
    }

    int putLength()
    {
        return KvCodec.putLength(StorePuts.KEY_LENGTH, valueLength());
    }

    /** The store's limit is half of the direct memory that the node leaves to it. */
    long directMemory()
    {
        return BASE_DIRECT_MEMORY + stateLength * 5 / 2;
    }

    Duration timeout()
    {
        return Duration.ofSeconds(timeoutS);
    }

    static final class RateConverter implements ITypeConverter<Long>
    {
        @Override
        public Long convert(final String text)
        {
            if (!text.matches("\\d{1,9}"))
            {
                throw new TypeConversionException("'" + text + "' is no rate: write only digits, as in 15000");
            }
            return Long.valueOf(text);
        }
    }

    static final class ShareConverter implements ITypeConverter<Double>
    {
        @Override
        public Double convert(final String text)
        {
            if (!text.matches("0?\\.\\d+|0|1(\\.0+)?"))
            {
                throw new TypeConversionException("'" + text + "' is no fraction from 0 to 1, such as 0.25");
            }
            return Double.valueOf(text);
        }
    }

    static final class SizeConverter implements ITypeConverter<Long>
    {
        @Override
        public Long convert(final String text)
        {
            try
            {
                return SettingList.parseNumber(text);
            }
            catch (final IllegalArgumentException | IndexOutOfBoundsException ex)
            {
                throw new TypeConversionException(
                    "'" + text + "' is no size: write a whole number, as in 1000, 400m or 1g");
            }
        }
    }
}
