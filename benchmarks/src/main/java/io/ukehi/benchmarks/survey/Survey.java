package io.ukehi.benchmarks.survey;

import io.ukehi.benchmarks.Launcher;
import io.ukehi.benchmarks.OtherRelease;
import io.ukehi.internal.cli.common.StopSignal;
import io.ukehi.internal.cli.trial.ScratchDirectory;
import io.ukehi.internal.os.Jvm;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code ukehi bench survey}. Each {@link Group} runs in a JVM of its own, so that the compilers see only one state
 * machine, as they do in a user's program, and so that the engine can be that of another checkout.
 */
@Command(
    name = "survey",
    description = "Times each feature through each interface beside its floor, and ranks the gaps. " +
        "Exits with 1 if a row has failed, for example by a wrong answer.",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    showDefaultValues = true)
public final class Survey implements Callable<Integer>
{
    static final long CLEAN_UP_MS = 60_000;

    @Parameters(paramLabel = "GROUP", description = "Any of: ${COMPLETION-CANDIDATES}. Default: all.")
    private List<Group> groups;

    @Option(names = "--rows", paramLabel = "REGEX", defaultValue = ".",
        description = "Measures only the rows whose names contain a match, as in 'relay|/ipc/'.")
    private Pattern rows;

    @Option(names = "--seed", defaultValue = "1", description = "Chooses all keys, values and commands.")
    private long seed;

    @Option(names = "--rounds", defaultValue = "3", description = "How often each row and its floor take turns.")
    private int rounds;

    @Option(names = "--launcher", paramLabel = "FILE", defaultValue = "${sys:" + Launcher.PROPERTY + ":-./ukehi}",
        description = "The script ukehi of the built checkout whose engine and commands are measured.")
    private Path launcher;

    @Option(names = "--directory", defaultValue = "ukehi-data/survey",
        description = "A new or empty directory for the members' files. It is removed at the end.")
    private Path directory;

    @Override
    public Integer call() throws IOException, InterruptedException
    {
        if (rounds < 1)
        {
            throw new IllegalArgumentException("--rounds must be 1 or more");
        }
        if (!Files.isRegularFile(launcher) || !Files.isExecutable(launcher))
        {
            throw new IllegalArgumentException(
                "--launcher " + launcher + " is no executable file: name the script ukehi of a checkout");
        }
        launcher = launcher.toRealPath();
        new Launcher(launcher).prepare();
        final String classPath = OtherRelease.classPath(engine()).stream()
            .map(Path::toString).collect(Collectors.joining(File.pathSeparator));
        final List<Result> results = new ArrayList<>();
        try (StopSignal signal = new StopSignal(CLEAN_UP_MS);
            ScratchDirectory scratch = ScratchDirectory.open(directory.toAbsolutePath()))
        {
            System.out.printf("%s, seed %d%n%n%s%n", launcher, seed, Result.HEADER);
            for (final Group group : null == groups ? List.of(Group.values()) : groups)
            {
                if (!signal.isAsked())
                {
                    results.addAll(run(group, classPath, scratch.path(), signal));
                }
            }
        }
        catch (final IllegalStateException ex)
        {
            throw new IllegalArgumentException(ex.getMessage(), ex);
        }
        if (results.isEmpty())
        {
            throw new IllegalArgumentException("no row of these groups matches --rows " + rows);
        }
        System.out.print(Result.ranking(results));
        return results.stream().anyMatch(Result::hasFailed) ? 1 : 0;
    }

    /** Null for the engine of this checkout, which is in the benchmarks' jar. */
    private Path engine() throws IOException
    {
        final Path own = Path.of(System.getProperty(Launcher.PROPERTY, "ukehi"));
        if (Files.exists(own) && Files.isSameFile(own, launcher))
        {
            return null;
        }
        final File[] files = launcher.resolveSibling("engine/target").toFile().listFiles();
        final List<File> jars = Stream.ofNullable(files).flatMap(Stream::of)
            .filter(file -> file.getName().matches("ukehi-engine-[\\d.]+(-SNAPSHOT)?\\.jar")).toList();
        if (1 != jars.size())
        {
            throw new IllegalArgumentException("--launcher " + launcher + " needs exactly one engine/target/" +
                "ukehi-engine-VERSION.jar beside it: run \"./mvnw clean package -DskipTests\" in that checkout");
        }
        return jars.getFirst().toPath();
    }

    private List<Result> run(final Group group, final String classPath, final Path scratch, final StopSignal signal)
        throws IOException, InterruptedException
    {
        final Path file = Files.createTempFile(scratch, "results", ".txt");
        final Process process = Jvm.likeThis().classPath(classPath)
            .program(Rows.class, group.name(), rows, seed, rounds, launcher, file).inheritIO().start();
        while (!process.waitFor(1, TimeUnit.SECONDS))
        {
            if (signal.isAsked())
            {
                process.destroy();
            }
        }
        final List<Result> results = new ArrayList<>(Files.readAllLines(file).stream().map(Result::parse).toList());
        if (0 != process.exitValue())
        {
            results.add(Result.failed(group.toString(), "the group has ended with exit code " + process.exitValue()));
        }
        return results;
    }
}
