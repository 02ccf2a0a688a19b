package io.ukehi.internal.cli.kv;

import io.ukehi.client.ClientContext;
import io.ukehi.client.ClientTimeoutException;
import io.ukehi.client.UkehiClient;
import io.ukehi.kv.KvClient;
import io.ukehi.kv.KvEntry;
import io.ukehi.kv.KvTransaction;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;

/** The entries of all groups that begin with a prefix, in the order of their keys. Fetches them page by page. */
final class StoreScan implements AutoCloseable
{
    /** The most entries of all groups in memory. This many of the longest values fit into this process. */
    static final int PAGE = 100;

    private final List<UkehiClient> clients = new ArrayList<>();
    private final List<Pages> groups = new ArrayList<>();
    /** How far the cluster time of a group is ahead of {@link System#nanoTime()}, once that was needed. */
    private final Map<Pages, Long> aheadNs = new HashMap<>();
    private final Duration timeout;
    /** The last entry, and its group. */
    private Found found;
    private Pages group;

    /** @param expiryNs the cluster time at which the key expires; 0 if it does not. */
    private record Found(KvEntry entry, long expiryNs)
    {
    }

    /** The entries of one group. */
    static final class Pages
    {
        private final KvClient store;
        private final byte[] prefix;
        private final int length;
        private final ArrayDeque<Found> page = new ArrayDeque<>();
        private byte[] lastKey;
        private boolean hasMore = true;

        Pages(final KvClient store, final byte[] prefix, final int length)
        {
            this.store = store;
            this.prefix = prefix;
            this.length = length;
        }

        /** Takes the next page. It is empty after the last entry. */
        List<KvEntry> take()
        {
            final List<KvEntry> entries = page().stream().map(Found::entry).toList();
            page.clear();
            return entries;
        }

        private ArrayDeque<Found> page()
        {
            if (page.isEmpty() && hasMore)
            {
                // From the second page on, the first entry is the last one of the page before, if it still exists.
                store.scan(
                    lastKey, null, prefix, length + 1, (entry, expiryNs) -> page.add(new Found(entry, expiryNs)));
                hasMore = page.size() > length;
                page.removeIf(found -> Arrays.equals(lastKey, found.entry.key()));
                lastKey = hasMore ? page.getLast().entry.key() : null;
            }
            return page;
        }
    }

    StoreScan(final List<ClientContext> contexts, final byte[] prefix, final Duration timeout)
    {
        this.timeout = timeout;
        try
        {
            for (final ClientContext context : contexts)
            {
                clients.add(UkehiClient.openForQueries(context));
                groups.add(new Pages(new KvClient(clients.getLast()), prefix, PAGE / contexts.size()));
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
        group = groups.stream().filter(pages -> !pages.page().isEmpty())
            .min(Comparator.comparing(pages -> pages.page().getFirst().entry.key(), Arrays::compareUnsigned))
            .orElse(null);
        found = null == group ? null : group.page().removeFirst();
        return null == found ? null : found.entry;
    }

    /** The time that the last entry's key has left, within the range that an import takes; null if it lasts. */
    Long ttlMs()
    {
        if (0 == found.expiryNs)
        {
            return null;
        }
        final long nowNs = aheadNs.computeIfAbsent(group, this::askHowFarAhead) + System.nanoTime();
        return Math.max(1, TimeUnit.NANOSECONDS.toMillis(Math.min(found.expiryNs - nowNs, KvTransaction.MAX_TTL_NS)));
    }

    private long askHowFarAhead(final Pages pages)
    {
        final long startNs = System.nanoTime();
        while (true)
        {
            final long clusterTimeNs = tryClusterTimeNs(clients.get(groups.indexOf(pages)));
            if (0 != clusterTimeNs)
            {
                return clusterTimeNs - System.nanoTime();
            }
            if (Duration.ofNanos(System.nanoTime() - startNs).compareTo(timeout) >= 0)
            {
                throw new IllegalStateException("no leader tells the cluster's time, by which keys expire: try again");
            }
            // A read waits for the next leader, and finds a member that answers.
            pages.store.get(found.entry.key());
        }
    }

    /** Returns 0 if no leader tells it. Leaves most of the timeout for further attempts. */
    private long tryClusterTimeNs(final UkehiClient client)
    {
        try
        {
            return ClusterTime.nowNs(client, timeout.dividedBy(4));
        }
        catch (final ClientTimeoutException ignore)
        {
            return 0;
        }
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(clients);
    }
}
