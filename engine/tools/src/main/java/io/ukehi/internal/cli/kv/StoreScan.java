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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;

/** The entries of all groups that begin with a prefix, in the order of their keys. Fetches them page by page. */
final class StoreScan implements AutoCloseable
{
    /** The entries of a first page. Further pages double, so a long scan needs few round trips. */
    static final int PAGE = 100;

    /** The most entries of all groups in memory. */
    private static final int MAX_ENTRIES = 64 * PAGE;
    /** The pages of all groups end early when their keys and values have this many bytes. */
    private static final int MAX_PAGE_LENGTH = 4 << 20;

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

    /** Ends a scan of the client, which knows only a limit for the number of entries. */
    private static final class PageFull extends RuntimeException
    {
        private static final long serialVersionUID = 1L;
    }

    /** The entries of one group. */
    static final class Pages
    {
        private final KvClient store;
        private final byte[] prefix;
        private final int maxCount;
        private final int maxLength;
        private final ArrayDeque<Found> page = new ArrayDeque<>();
        private byte[] lastKey;
        private boolean hasMore = true;
        private int count;
        private int length;

        Pages(final KvClient store, final byte[] prefix, final int maxCount)
        {
            this(store, prefix, maxCount, MAX_PAGE_LENGTH);
        }

        private Pages(final KvClient store, final byte[] prefix, final int maxCount, final int maxLength)
        {
            this.maxLength = maxLength;
            this.store = store;
            this.prefix = prefix;
            this.maxCount = maxCount;
            count = Math.min(PAGE, maxCount);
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
                length = 0;
                try
                {
                    // From the second page on, the first entry is the last one of the page before, if it still exists.
                    store.scan(lastKey, null, prefix, count + 1, this::add);
                    hasMore = page.size() > count;
                    count = Math.min(2 * count, maxCount);
                }
                catch (final PageFull ignore)
                {
                    count = page.size();
                }
                page.removeIf(found -> Arrays.equals(lastKey, found.entry.key()));
                lastKey = hasMore ? page.getLast().entry.key() : null;
            }
            return page;
        }

        /** A full page has at least two entries, and so one that is new. */
        private void add(final KvEntry entry, final long expiryNs)
        {
            page.add(new Found(entry, expiryNs));
            length += entry.key().length + entry.value().length;
            if (length >= maxLength && page.size() > 1)
            {
                throw new PageFull();
            }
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
                groups.add(new Pages(new KvClient(clients.getLast()), prefix, MAX_ENTRIES / contexts.size(),
                    MAX_PAGE_LENGTH / contexts.size()));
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
        group = null;
        for (final Pages pages : groups)
        {
            if (!pages.page().isEmpty() && (null == group ||
                Arrays.compareUnsigned(pages.page.getFirst().entry.key(), group.page.getFirst().entry.key()) < 0))
            {
                group = pages;
            }
        }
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
