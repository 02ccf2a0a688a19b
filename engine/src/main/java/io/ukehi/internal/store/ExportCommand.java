package io.ukehi.internal.store;

import io.ukehi.internal.options.Arguments;
import io.ukehi.internal.options.ClusterOptions;
import io.ukehi.kv.KvClient;
import io.ukehi.kv.KvEntry;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code ukehi export [PREFIX]}: keys and values for {@code ukehi import}. */
@Command(
    name = "export",
    description = "Prints all keys and values for \"ukehi import\", a JSON object a line: \"key\" and \"value\", or " +
        "\"keyBase64\" and \"valueBase64\" for bytes that are not UTF-8. Leaves out locks, which belong to their " +
        "holders, and keys that expire. Writes may come between two lines; a backup has the state at one moment.",
    mixinStandardHelpOptions = true)
public final class ExportCommand implements Callable<Integer>
{
    /** As many of the longest values fit into this process's memory. */
    private static final int PAGE = 100;

    @Mixin
    private ClusterOptions cluster;

    @Parameters(index = "0", arity = "0..1", paramLabel = "PREFIX", description = "Only keys with this prefix.")
    private String prefix = "";

    @Override
    public Integer call()
    {
        final byte[] prefixBytes = Arguments.bytes(prefix);
        return cluster.withReader(store -> print(store, prefixBytes));
    }

    private static int print(final KvClient store, final byte[] prefix)
    {
        byte[] last = null;
        List<KvEntry> page;
        do
        {
            // From the second page on, the first entry is the last one of the page before, if it still exists.
            page = store.scanLasting(last, null, prefix, PAGE);
            for (final KvEntry entry : page)
            {
                if (!Arrays.equals(last, entry.key()) && !entry.isLock())
                {
                    Terminal.print(ScanFormat.pair(entry.key(), entry.value()));
                }
            }
            last = page.isEmpty() ? last : page.getLast().key();
        }
        while (PAGE == page.size() && !System.out.checkError());
        return 0;
    }
}
