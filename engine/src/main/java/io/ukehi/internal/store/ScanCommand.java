package io.ukehi.internal.store;

import io.ukehi.internal.options.Arguments;
import io.ukehi.internal.options.ClusterCommand;
import io.ukehi.kv.KvClient;
import io.ukehi.kv.KvEntry;
import java.util.Arrays;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ukehi scan [PREFIX]}. */
@Command(
    name = "scan",
    description = "Prints keys and values in the order of the keys, separated by a tab.",
    mixinStandardHelpOptions = true)
public final class ScanCommand extends ClusterCommand
{
    /** Entries in one request: so many of the longest values fit into this process's memory. */
    private static final int PAGE = 100;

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
            "\\\\, other bytes as \\xHH; json: an object a line, with the version. Default: plain.",
        defaultValue = "PLAIN")
    private ScanFormat format;

    private boolean hasOthers;

    @Override
    public Integer call()
    {
        if (limit < 0)
        {
            throw new IllegalStateException("--limit is 1 or more, or 0 for all keys: " + limit);
        }
        format = output.isJson() ? ScanFormat.JSON : format;
        final byte[] prefixBytes = Arguments.bytes(prefix);
        return cluster.withReader(store ->
        {
            final boolean isAll = print(store, prefixBytes);
            if (hasOthers && ScanFormat.PLAIN == format)
            {
                System.err.println("ukehi: some keys or values hold tabs, line breaks or other control characters: " +
                    "use --format escaped or --format json to tell them apart");
            }
            if (!isAll)
            {
                System.err.println("ukehi: these are the first " + limit + " keys, and there are more: use " +
                    "--limit 0 to see all");
            }
            return 0;
        });
    }

    /** Whether all keys were printed. */
    private boolean print(final KvClient store, final byte[] prefixBytes)
    {
        long left = 0 == limit ? Long.MAX_VALUE : limit;
        byte[] last = null;
        while (!System.out.checkError())
        {
            // One entry more shows whether there are more. From the second request on, the scan begins with the last
            // key.
            final int count = (int)Math.min(left, PAGE);
            final List<KvEntry> found = store.scan(last, null, prefixBytes, count + (null == last ? 1 : 2));
            final boolean isFirstKnown = !found.isEmpty() && Arrays.equals(last, found.get(0).key());
            final List<KvEntry> entries = found.subList(isFirstKnown ? 1 : 0, found.size());
            for (final KvEntry entry : entries.subList(0, Math.min(count, entries.size())))
            {
                Terminal.print(format.line(entry));
                hasOthers |= !ScanFormat.isPlain(entry);
                last = entry.key();
            }
            left -= count;
            if (entries.size() <= count || 0 == left)
            {
                return entries.size() <= count;
            }
        }
        return true;
    }
}
