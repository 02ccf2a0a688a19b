package io.ukehi.internal.cli.offline;

import io.ukehi.internal.cli.common.Output;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code ukehi wal convert DIR TARGET}: copies a directory of older formats to a native one. */
@Command(
    name = "convert",
    description = {
        "Copies a log, in any format, to a new directory on which a node can start. Refuses a damaged one.",
        "With --policy truncate or alert, it accepts a damaged log."})
final class WalConvertCommand implements Callable<Integer>
{
    @Mixin
    private Output output;

    @Mixin
    private WalCopy copier;

    @Override
    public Integer call()
    {
        final LogCopy.Result result = copier.copy(false);
        output.explain();
        System.out.println("converted " + result.entries() + " entries, " + WalText.entries(result.source()) +
            ", into " + copier.target + "; " + copier.source + " is as it was");
        WalText.faults(result.source(), System.out);
        output.print(result.vote(), result.values());
        return 0;
    }
}
