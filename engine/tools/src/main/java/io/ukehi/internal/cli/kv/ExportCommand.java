package io.ukehi.internal.cli.kv;

import io.ukehi.internal.cli.common.Terminal;
import io.ukehi.internal.cli.common.Arguments;
import io.ukehi.internal.cli.common.ClusterOptions;
import io.ukehi.internal.cli.common.Output;
import io.ukehi.kv.KvEntry;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code ukehi export [PREFIX]}: keys and values for {@code ukehi import}. */
@Command(
    name = "export",
    description = "Prints all keys and values for \"ukehi import\", a JSON object a line: \"key\" and \"value\", or " +
        "\"keyBase64\" and \"valueBase64\" for bytes that are not UTF-8. A key that expires has its remaining " +
        "time in \"ttlMs\". Leaves out locks, which belong to their holders, and counts them on standard error. " +
        "Writes may come between two lines; a backup has the state at one moment.")
public final class ExportCommand implements Callable<Integer>
{
    @Mixin
    private ClusterOptions cluster;

    @Parameters(index = "0", arity = "0..1", paramLabel = "PREFIX", description = "Only keys with this prefix.")
    private String prefix = "";

    @Override
    public Integer call()
    {
        long lockCount = 0;
        try (StoreScan scan = new StoreScan(cluster.contextsOfKeys(), Arguments.bytes(prefix), cluster.timeout());
            Terminal.Lines lines = new Terminal.Lines())
        {
            for (KvEntry entry = scan.next(); null != entry && !System.out.checkError(); entry = scan.next())
            {
                if (entry.isLock())
                {
                    lockCount++;
                }
                else
                {
                    lines.print(ScanFormat.JSON.line(
                        Output.object("key", entry.key(), "value", entry.value(), "ttlMs", scan.ttlMs())));
                }
            }
        }
        if (lockCount > 0)
        {
            System.err.println("ukehi: the export has left out " + lockCount + (1 == lockCount ? " lock" : " locks") +
                ", because a lock belongs to its holder in this cluster");
        }
        return 0;
    }
}
