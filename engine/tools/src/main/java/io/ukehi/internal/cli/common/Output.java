package io.ukehi.internal.cli.common;

import io.ukehi.internal.http.Json;
import io.ukehi.internal.os.OutputFile;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine.Option;

/** The option {@code --output} of every command that prints a result. Messages about failures are always text. */
public final class Output
{
    /** For whom a command prints. */
    public enum Format
    {
        /** Text for people, which may change. */
        TABLE,

        /** Objects for programs, one a line. Later versions may add names. */
        JSON
    }

    @Option(
        names = "--output",
        paramLabel = "FORMAT",
        description = "How to print the result: table, or json for programs. Default: table.")
    private Format format = Format.TABLE;

    /** Where text went before {@link #explain()}. */
    private PrintStream results = System.out;

    /** Whether a program reads the result. */
    public boolean isJson()
    {
        return Format.JSON == format;
    }

    /** What is printed from now on explains the result. A program gets that on standard error. */
    public void explain()
    {
        if (isJson())
        {
            System.setOut(System.err);
        }
    }

    /** If a file is the standard output, everything else is printed to the standard error from now on. */
    public void makeRoomFor(final Path file)
    {
        if (OutputFile.isStandardOutput(file))
        {
            System.setOut(System.err);
            results = System.err;
        }
    }

    /** Prints a result: the text, or an object of names and values, which alternate. */
    public void print(final String text, final Object... namesAndValues)
    {
        if (isJson())
        {
            printObject(namesAndValues);
        }
        else
        {
            System.out.println(text);
        }
    }

    /** Prints an object of names and values, which alternate. */
    public void printObject(final Object... namesAndValues)
    {
        results.println(Json.of(object(namesAndValues)));
    }

    /** An object for {@link Json}, in the order of the names. */
    public static Map<String, Object> object(final Object... namesAndValues)
    {
        final Map<String, Object> object = new LinkedHashMap<>();
        for (int i = 0; i < namesAndValues.length; i += 2)
        {
            object.put((String)namesAndValues[i], namesAndValues[i + 1]);
        }
        return object;
    }

    /** A random number of 64 bits as text, because many programs would read it as a double. */
    public static String hex(final long value)
    {
        return String.format("%016x", value);
    }
}
