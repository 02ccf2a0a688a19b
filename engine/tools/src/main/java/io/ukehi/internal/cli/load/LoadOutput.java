package io.ukehi.internal.cli.load;

import io.ukehi.internal.cli.common.Output;
import io.ukehi.internal.http.Json;
import io.ukehi.internal.os.FileErrors;
import io.ukehi.internal.os.OutputFile;
import io.ukehi.internal.settings.TypedText;
import java.io.IOException;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Where the reports of loads go: to the terminal, to a file of JSON, and to a picture. */
final class LoadOutput
{
    @Option(
        names = "--save",
        paramLabel = "NAME",
        description = "Writes the result to NAME.json and NAME.svg, and replaces such files. Default: a new name " +
            "that begins with load-.")
    private String name;

    @Mixin
    private Output output;

    /** Call it before anything is printed or measured: a long run must not end without a place for its result. */
    void prepare()
    {
        output.explain();
        name = null != name ? TypedText.pathWithoutVariable(name).replaceFirst("(?i)\\.(json|svg)$", "") : "load-" +
            LocalDateTime.now().format(DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss-")) + ProcessHandle.current().pid();
        if ("-".equals(name))
        {
            throw new IllegalArgumentException("--save names two files: for the standard output use --output json");
        }
        if (name.isBlank() || name.endsWith("/"))
        {
            throw new IllegalArgumentException("--save needs the name of a file, such as " + name.strip() + "result");
        }
        for (final Path file : List.of(jsonFile(), pictureFile()))
        {
            try
            {
                OutputFile.check(file, OutputFile.Access.USUAL);
            }
            catch (final IOException ex)
            {
                throw new IllegalArgumentException("give --save a name in a directory that exists, and to which " +
                    "you may write: " + FileErrors.explain(ex), ex);
            }
        }
    }

    Path jsonFile()
    {
        return Path.of(name + ".json");
    }

    private Path pictureFile()
    {
        return Path.of(name + ".svg");
    }

    void write(final List<LoadReport> reports) throws IOException
    {
        LoadTable.print(reports, System.out);
        if (output.isJson())
        {
            reports.forEach(report -> output.printObject(report.toJson().entrySet().stream()
                .flatMap(entry -> Stream.of(entry.getKey(), entry.getValue())).toArray()));
        }
        OutputFile.write(jsonFile(), OutputFile.Access.USUAL,
            reports.stream().map(report -> Json.of(report.toJson()) + "\n").collect(Collectors.joining()));
        OutputFile.write(pictureFile(), OutputFile.Access.USUAL, LoadPicture.of(reports));
        System.out.println("wrote " + jsonFile() + " and " + pictureFile());
    }
}
