package io.ukehi.internal.cli.bridge;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** The last lines of a program's output, for a finding. */
final class OutputTail
{
    private static final int READ_LENGTH = 64 * 1024;
    private static final int LINE_COUNT = 10;
    /** Enough for Aeron's message about a failed connection, which names the endpoints. */
    private static final int LINE_LENGTH = 1000;
    private static final Pattern FRAME = Pattern.compile("\\s+(at \\S.*|\\.\\.\\. \\d+ more)");

    private OutputTail()
    {
    }

    /** Cuts only between words. Keeps one frame of a stack trace, because the others would push out its message. */
    static String of(final Path file)
    {
        final List<String> lines = new ArrayList<>();
        boolean isInTrace = false;
        for (final String line : read(file).strip().lines().toList())
        {
            final boolean isFrame = FRAME.matcher(line).matches();
            if (!(isFrame && isInTrace))
            {
                lines.add(line.length() <= LINE_LENGTH ? line : shortened(line));
            }
            isInTrace = isFrame;
        }
        return String.join("\n", lines.subList(Math.max(0, lines.size() - LINE_COUNT), lines.size()));
    }

    private static String shortened(final String line)
    {
        return line.substring(0, line.lastIndexOf(' ', LINE_LENGTH) + 1) + "...";
    }

    private static String read(final Path file)
    {
        try (InputStream in = Files.newInputStream(file))
        {
            final long skipped = Math.max(0, Files.size(file) - READ_LENGTH);
            in.skipNBytes(skipped);
            final String text = new String(in.readNBytes(READ_LENGTH), StandardCharsets.UTF_8);
            return 0 == skipped ? text : text.replaceFirst("^\\S*", "...");
        }
        catch (final IOException ex)
        {
            return ex.toString();
        }
    }
}
