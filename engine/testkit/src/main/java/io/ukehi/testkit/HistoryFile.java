package io.ukehi.testkit;

import io.ukehi.internal.os.TextFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;

/**
 * Stores a {@link History} as text. Users keep these files for years, so the text is a format:
 * <pre>
 * history 1 digest                                              or "snapshot"
 * STEP KIND NUMBER HEAD COMMAND STATE TIMERS-AND-MESSAGES REPLY   for each step, from 0 on
 * end CHECKSUM
 * </pre>
 * Bytes and hashes are hexadecimal, and a hyphen stands for no bytes. The checksum covers the words of the lines before
 * it, so that editors and version control may change line ends and blanks. A line that begins with # is a comment.
 */
final class HistoryFile
{
    private static final String COMMENT =
        "# The steps of a test of a Ukehi state machine, with hashes of their results. Do not change this file.\n";
    private static final String HEAD = "history 1 ";
    /** Half of what {@link TextFile} reads, which leaves room for other line ends. */
    private static final int MAX_MIB = 8;

    private HistoryFile()
    {
    }

    static void write(final History history, final Path file)
    {
        final List<String> lines = new ArrayList<>(List.of(HEAD + (history.hasDigest() ? "digest" : "snapshot")));
        for (final History.Result result : history.results())
        {
            final Step step = result.step();
            lines.add(String.format(
                Locale.ROOT, "%d %s %d %s %s %x %x %x", lines.size() - 1, step.kind(), step.number(), hex(step.head()),
                hex(step.command()), result.state(), result.timersAndMessages(), result.reply()));
        }
        lines.add(endOf(lines));
        final String text = COMMENT + String.join("\n", lines) + "\n";
        if (text.length() > MAX_MIB << 20)
        {
            throw new IllegalStateException(
                "the history is longer than " + MAX_MIB + " MiB: record fewer or shorter commands in one test");
        }
        try
        {
            Files.createDirectories(file.toAbsolutePath().getParent());
            Files.writeString(file, text);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException("cannot write the history " + file, ex);
        }
    }

    static History read(final Path file)
    {
        final List<String> lines;
        try
        {
            lines = TextFile.read(file).lines().map(line -> line.strip().replaceAll("\\s+", " "))
                .filter(line -> !line.isEmpty() && !line.startsWith("#")).toList();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException("cannot read the history " + file.toAbsolutePath() + ": " + ex, ex);
        }
        if (lines.isEmpty() || !lines.getFirst().matches("history \\d+ .*"))
        {
            throw damaged(file, "it does not begin as a history does");
        }
        if (!lines.getFirst().startsWith(HEAD))
        {
            throw new IllegalArgumentException(
                file + " has a format that this release of Ukehi cannot read: use the release that wrote it");
        }
        if (!lines.getLast().equals(endOf(lines.subList(0, lines.size() - 1))))
        {
            throw damaged(file, lines.getLast().startsWith("end ") ? "its checksum is wrong" : "its end is missing");
        }
        return new History(
            lines.getFirst().endsWith("digest"),
            lines.subList(1, lines.size() - 1).stream().map(line -> resultOf(line.split(" "))).toList());
    }

    private static History.Result resultOf(final String[] words)
    {
        return new History.Result(
            new Step(Step.Kind.valueOf(words[1]), Long.parseLong(words[2]), bytes(words[3]), bytes(words[4])),
            HexFormat.fromHexDigitsToLong(words[5]), HexFormat.fromHexDigitsToLong(words[6]),
            HexFormat.fromHexDigitsToLong(words[7]));
    }

    private static String endOf(final List<String> lines)
    {
        return "end " + Long.toHexString(History.hash(String.join("\n", lines).getBytes(StandardCharsets.UTF_8)));
    }

    private static String hex(final byte[] bytes)
    {
        return 0 == bytes.length ? "-" : HexFormat.of().formatHex(bytes);
    }

    private static byte[] bytes(final String word)
    {
        return "-".equals(word) ? Step.NONE : HexFormat.of().parseHex(word);
    }

    private static IllegalArgumentException damaged(final Path file, final String cause)
    {
        return new IllegalArgumentException("the history " + file + " is damaged: " + cause + ". Restore it from " +
            "version control. A new recording would not show what the earlier build did");
    }
}
