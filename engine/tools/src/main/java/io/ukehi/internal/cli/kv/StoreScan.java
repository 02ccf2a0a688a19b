package io.ukehi.internal.cli.kv;

import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.kv.KvClient;
import io.ukehi.kv.KvEntry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.agrona.CloseHelper;

/** The entries of all groups that begin with a prefix, in the order of their keys. Fetches them page by page. */
final class StoreScan implements AutoCloseable
{
    /** The most entries of all groups in memory. This many of the longest values fit into this process. */
    static final int PAGE = 100;

    private final List<UkehiClient> clients = new ArrayList<>();
    private final List<Pages> groups = new ArrayList<>();

    /** The entries of one group. */
    static final class Pages
    {
        private final KvClient store;
        private final byte[] prefix;
        private final int length;
        private final boolean isExpiringWanted;
        private final ArrayDeque<KvEntry> page = new ArrayDeque<>();
        private byte[] lastKey;
        private boolean hasMore = true;

        Pages(final KvClient store, final byte[] prefix, final int length, final boolean isExpiringWanted)
        {
            this.store = store;
            this.prefix = prefix;
            this.length = length;
            this.isExpiringWanted = isExpiringWanted;
        }

        /** The fetched entries, for the caller to take. Empty after the last one. */
        ArrayDeque<KvEntry> page()
        {
            if (page.isEmpty() && hasMore)
            {
                // From the second page on, the first entry is the last one of the page before, if it still exists.
                page.addAll(isExpiringWanted ?
                    store.scan(lastKey, null, prefix, length + 1) :
                    store.scanLasting(lastKey, null, prefix, length + 1));
                hasMore = page.size() > length;
                page.removeIf(entry -> Arrays.equals(lastKey, entry.key()));
                lastKey = hasMore ? page.getLast().key() : null;
            }
            return page;
        }
    }

    StoreScan(final List<ClientContext> contexts, final byte[] prefix, final boolean isExpiringWanted)
    {
        try
        {
            for (final ClientContext context : contexts)
            {
                clients.add(UkehiClient.openForQueries(context));
                groups.add(new Pages(
                    new KvClient(clients.getLast()), prefix, PAGE / contexts.size(), isExpiringWanted));
            }
        }
        catch (final RuntimeException ex)
        {
            close();
            throw ex;
        }
    }

    /** Null after the last one. */
    KvEntry next()
    {
        return groups.stream().map(Pages::page).filter(page -> !page.isEmpty())
            .min(Comparator.comparing(page -> page.getFirst().key(), Arrays::compareUnsigned))
            .map(ArrayDeque::removeFirst).orElse(null);
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(clients);
    }
}
