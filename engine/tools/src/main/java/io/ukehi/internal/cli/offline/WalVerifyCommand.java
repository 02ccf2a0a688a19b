package io.ukehi.internal.cli.offline;

import io.ukehi.internal.cli.common.Output;
import io.ukehi.internal.inspect.WalReader;
import io.ukehi.internal.inspect.WalReport;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code ukehi wal verify DIR}: exit code 0 if nothing is damaged; otherwise 1, with the place of the damage. */
@Command(
    name = "verify",
    description = {
        "Checks every byte of a log. Exit code 0 if nothing is damaged (a torn tail, never reported durable, " +
            "is not damage), 1 if something is, and says where.",
        "It also reports damage that loses no data: to unused bytes, to one of the two marks in a segment's " +
            "header, or to one of the two copies in a small file. A power cut can cause that, but so can a failing " +
            "disk. Wrong bytes in one sector of a trailer show as a torn tail."})
final class WalVerifyCommand implements Callable<Integer>
{
    @Parameters(index = "0", paramLabel = "DIR", description = "Data directory.")
    private Path directory;

    @Mixin
    private Output output;

    @Mixin
    private WalPolicy policy;

    @Override
    public Integer call()
    {
        final WalReport report = WalReader.inspect(directory);
        if (report.segments().isEmpty())
        {
            throw new IllegalStateException(directory + " holds no log");
        }
        output.explain();
        WalText.faults(report, System.out);
        policy.rehearse(directory, report, System.out);
        // Scripts look for these two words.
        output.print((report.isValid() ? "sound: " : "damaged: ") + report.segments().size() +
            " segments, entries " + WalText.entries(report), WalText.values(report));
        return report.isValid() ? 0 : 1;
    }
}
