package io.ukehi.internal.cli.load;

import io.ukehi.internal.os.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.zip.DataFormatException;
import org.json.JSONObject;
import org.json.JSONTokener;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code ukehi load report FILE...}. */
@Command(
    name = "report",
    description = "Shows the results of several loads in one table and one picture. It adds those of clients that " +
        "did the same work on one cluster at the same time.")
public final class LoadReportCommand implements Callable<Integer>
{
    @Parameters(arity = "1..*", paramLabel = "FILE", description = "JSON that a load has written.")
    private List<Path> files;

    @Mixin
    private LoadOutput output;

    @Override
    public Integer call() throws IOException
    {
        output.prepare();
        final List<LoadReport> reports = new ArrayList<>();
        final Map<String, Path> fileOfRun = new HashMap<>();
        for (final Path file : files)
        {
            for (final LoadReport report : read(file))
            {
                report.runs().forEach(run -> checkOnce(fileOfRun.put(run, file), file));
                reports.add(report);
            }
            if (Files.exists(output.jsonFile()) && Files.isSameFile(file, output.jsonFile()))
            {
                throw new IllegalArgumentException("the report would replace " + file + ": give --save another name");
            }
        }
        final List<LoadReport> sums = LoadReport.merge(reports);
        if (sums.stream().anyMatch(sum -> sums.stream().filter(sum::isLike).count() > 1))
        {
            System.out.println("Loads that did not run at the same time are not added. --at starts them together, " +
                "if the clocks of their machines agree.");
        }
        output.write(sums);
        return 0;
    }

    private static void checkOnce(final Path before, final Path file)
    {
        if (null != before)
        {
            throw new IllegalArgumentException(
                before + " and " + file + " hold the same run, which would count twice: leave one out");
        }
    }

    private static List<LoadReport> read(final Path file) throws IOException
    {
        final List<LoadReport> reports = new ArrayList<>();
        final String text = TextFile.read(file);
        try
        {
            if (!TextFile.isReadable(text))
            {
                throw new IllegalArgumentException("it " + TextFile.NOT_UTF_8);
            }
            final JSONTokener objects = new JSONTokener(text);
            do
            {
                reports.add(LoadReport.of(new JSONObject(objects)));
            }
            while (hasMore(objects));
        }
        catch (final RuntimeException | DataFormatException ex)
        {
            throw new IllegalArgumentException(file + " is no result of a load (" + ex.getMessage() +
                "): name the .json files that \"ukehi load\" has written", ex);
        }
        return reports;
    }

    private static boolean hasMore(final JSONTokener objects)
    {
        if (0 == objects.nextClean())
        {
            return false;
        }
        objects.back();
        return true;
    }
}
