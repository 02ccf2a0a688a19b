package io.ukehi.internal.cli.offline;

import io.ukehi.internal.cli.common.Output;
import io.ukehi.internal.inspect.WalReader;
import io.ukehi.internal.inspect.WalReport;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code ukehi wal inspect DIR}: segments, durable mark, term and vote, identity. */
@Command(
    name = "inspect",
    description = "Prints the content of a data directory. Changes nothing; a node may run on it.")
final class WalInspectCommand implements Callable<Integer>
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
        output.explain();
        if (output.isJson())
        {
            policy.rehearse(directory, report, System.out);
            output.printObject(WalText.values(report));
            return 0;
        }
        WalText.segments(report, System.out);
        System.out.println();
        WalText.state(report, System.out);
        WalText.faults(report, System.out);
        policy.rehearse(directory, report, System.out);
        return 0;
    }
}
