package io.ukehi.internal.offline;

import io.ukehi.internal.options.Output;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code ukehi wal salvage DIR TARGET}: copies the intact entries up to the first damage. */
@Command(
    name = "salvage",
    description = "Copies the entries before the first damage of a log to a new directory, and reports what it " +
        "left out, also in TARGET/" + WalSalvageCommand.REPORT_FILE + ".",
    mixinStandardHelpOptions = true)
final class WalSalvageCommand implements Callable<Integer>
{
    static final String REPORT_FILE = "salvage-report.txt";

    @Mixin
    private Output output;

    @Mixin
    private WalCopyOptions options;

    @Override
    public Integer call() throws IOException
    {
        final WalCopy.Result result = options.copy(true);
        final ByteArrayOutputStream text = new ByteArrayOutputStream();
        report(result, new PrintStream(text, true, StandardCharsets.UTF_8));
        Files.write(options.target().resolve(REPORT_FILE), text.toByteArray());
        output.print(text.toString(StandardCharsets.UTF_8).stripTrailing(), values(result));
        return 0;
    }

    private void report(final WalCopy.Result result, final PrintStream out)
    {
        out.println("saved " + result.entries() + " entries of " + options.source() + ": " +
            WalText.entries(result.source()));
        out.println(vote(result));
        WalText.faults(result.source(), out);
        if (!result.isShort())
        {
            out.println("nothing that was durable is left out");
            return;
        }
        for (final SegmentReport segment : result.source().segments())
        {
            final long left = segment.length() - segment.used();
            if (segment.isUnreached())
            {
                out.println("left out        " + segment.file() + " as a whole" + (0 == segment.firstIndex() ? "" :
                    ", which begins with entry " + segment.firstIndex()));
            }
            else if ("damaged".equals(segment.state()))
            {
                out.println("left out        " + segment.file() + " from offset " + segment.used() + ", " + left +
                    " bytes, unused ones among them");
            }
        }
        out.println("The member may have acknowledged entries up to " + result.source().highestKnownIndex() +
            " and more that are not in this copy. Start it only while a majority of the OTHER members has the whole " +
            "log and a leader. Otherwise acknowledged entries may be lost.");
    }

    static Object[] values(final WalCopy.Result result)
    {
        return new Object[]{
            "entries", result.entries(), "isShort", result.isShort(), "term", result.term(),
            "votedFor", result.votedFor(), "source", Output.object(WalText.values(result.source()))};
    }

    static String vote(final WalCopy.Result result)
    {
        return "term " + result.term() + ", vote for " + (0 == result.votedFor() ? "nobody" : result.votedFor()) +
            (result.isVoteLost() ? ": the source has no intact record of them, so the copy begins in a later term " +
            "than all known ones" : "");
    }
}
