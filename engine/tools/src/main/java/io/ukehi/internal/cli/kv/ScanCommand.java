package io.ukehi.internal.cli.kv;

import io.ukehi.internal.cli.common.Terminal;
import io.ukehi.internal.cli.common.Arguments;
import io.ukehi.internal.cli.common.ClusterCommand;
import io.ukehi.kv.KvEntry;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ukehi scan [PREFIX]}. */
@Command(
    name = "scan",
    description = "Prints keys and values in the order of the keys, separated by a tab.")
public final class ScanCommand extends ClusterCommand
{
    @Parameters(index = "0", arity = "0..1", paramLabel = "PREFIX", description = "Only keys with this prefix.")
    private String prefix = "";

    @Option(
        names = "--limit",
        paramLabel = "N",
        description = "Greatest number of keys, 0 for all; says if there are more. Default: ${DEFAULT-VALUE}.",
        defaultValue = "100")
    private int limit;

    @Option(
        names = "--format",
        paramLabel = "FORMAT",
        description = "plain: as they are; escaped: tabs, line breaks and backslashes in them as \\t, \\n, \\r and " +
            "\\\\, other bytes as \\xHH; json: an object a line, with the version and any \"ttlMs\". " +
            "Default: plain.",
        defaultValue = "PLAIN")
    private ScanFormat format;

    @Override
    public Integer call()
    {
        if (limit < 0)
        {
            throw new IllegalStateException("--limit is 1 or more, or 0 for all keys: " + limit);
        }
        format = output.isJson() ? ScanFormat.JSON : format;
        boolean hasOthers = false;
        KvEntry entry;
        try (StoreScan scan = new StoreScan(cluster.contexts(), Arguments.bytes(prefix), cluster.timeout());
            Terminal.Lines lines = new Terminal.Lines())
        {
            long left = 0 == limit ? Long.MAX_VALUE : limit;
            for (entry = scan.next(); null != entry && left-- > 0 && !System.out.checkError(); entry = scan.next())
            {
                lines.print(format.line(entry, scan::ttlMs));
                hasOthers |= !ScanFormat.isPlain(entry);
            }
        }
        if (hasOthers && ScanFormat.PLAIN == format)
        {
            System.err.println("ukehi: some keys or values hold tabs, line breaks or other control characters: " +
                "use --format escaped or --format json to tell them apart");
        }
        if (null != entry && !System.out.checkError())
        {
            System.err.println("ukehi: these are the first " + limit + " keys, and there are more: use " +
                "--limit 0 to see all");
        }
        return 0;
    }
}
