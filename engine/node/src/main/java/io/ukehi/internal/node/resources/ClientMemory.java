package io.ukehi.internal.node.resources;

import io.aeron.Aeron;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.ukehi.internal.aeron.member.SharedDriver;
import io.ukehi.internal.aeron.stream.ClientStreams;
import io.ukehi.internal.bounded.BufferPool;
import io.ukehi.internal.connection.StreamNeed;
import io.ukehi.internal.http.Metrics;
import io.ukehi.internal.node.NodeBudget;
import io.ukehi.internal.node.PartSettings;
import io.ukehi.internal.replica.Replica;
import io.ukehi.internal.transport.AeronPeers;
import io.ukehi.node.NodeContext;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import org.agrona.ErrorHandler;

/**
 * The memory that a node's clients use, within its {@link NodeBudget}. It outlives a media driver that is opened again.
 * Owned by the duty cycle, except for {@link #measure}.
 */
public final class ClientMemory
{
    private static final long MEASURE_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    final BufferPool requestPool;
    final BufferPool replyPool;
    public final BufferPool subscriberPool;
    /** The streams to and from the clients of all groups; null with an external media driver. */
    public final ClientStreams streams;
    /** When any group was last busy, so that the subscribers of all give way. */
    public final AtomicLong busyNs;

    /** The budget's limit of clients, or less if the process has too few file descriptors. */
    volatile int clientLimit;
    private final NodeBudget budget;
    private final boolean isFirstGroup;
    private long membersLength;
    private long measuredNs;
    private volatile long keptRepliesLimit;
    private final AtomicLongArray used = new AtomicLongArray(Part.values().length);

    private enum Part
    {
        REQUESTS, REPLIES, SUBSCRIBERS, KEPT_REPLIES
    }

    /**
     * @param shared the media driver of all groups in this process; null if the node has its own or an external one.
     */
    public ClientMemory(final NodeContext context, final SharedDriver shared, final ErrorHandler errors)
    {
        budget = PartSettings.of(context).budget();
        clientLimit = budget.clients;
        keptRepliesLimit = budget.keptRepliesLength;
        isFirstGroup = 0 == PartSettings.of(context).streamGroup();
        requestPool = new BufferPool(budget.requestPoolLength);
        replyPool = new BufferPool(budget.replyPoolLength);
        subscriberPool = new BufferPool(budget.subscriberPoolLength);
        streams = null == shared ? budget.newClientStreams(errors) : shared.clientStreams;
        busyNs = null == shared ? new AtomicLong() : shared.busyNs;
    }

    /** Whether there is shared memory for another stream to a client. If so, it counts as opened. */
    boolean take(final Aeron aeron, final int termLength, final StreamNeed need, final long nowNs)
    {
        return null == streams || aeron.isClosed() || streams.take(termLength, need, mappedLength(aeron), nowNs);
    }

    private static long mappedLength(final Aeron aeron)
    {
        return aeron.countersReader().getCounterValue(SystemCounterDescriptor.BYTES_CURRENTLY_MAPPED.id());
    }

    /** Notes what is in use, a few times a second. The Aeron client must be open. */
    void doWork(final Aeron aeron, final AeronPeers peers, final Replica replica, final long nowNs)
    {
        if (Math.abs(nowNs - measuredNs) < MEASURE_INTERVAL_NS)
        {
            return;
        }
        measuredNs = nowNs;
        if (null != streams)
        {
            final long length = peers.streamsLength();
            streams.onMembersStreams(length - membersLength);
            membersLength = length;
            streams.measure(mappedLength(aeron));
        }
        used.setRelease(Part.REQUESTS.ordinal(), requestPool.lentLength());
        used.setRelease(Part.REPLIES.ordinal(), replyPool.lentLength());
        used.setRelease(Part.SUBSCRIBERS.ordinal(), subscriberPool.lentLength());
        used.setRelease(Part.KEPT_REPLIES.ordinal(), replica.sessions().memory().keptBytes());
        keptRepliesLimit = replica.sessions().memory().limit();
    }

    /** Any thread. */
    public void measure(final Metrics metrics)
    {
        final Map<String, Double> limitByPart = new LinkedHashMap<>();
        final Map<String, Double> usedByPart = new LinkedHashMap<>();
        for (final Part part : Part.values())
        {
            final String name = part.name().toLowerCase(Locale.ROOT);
            usedByPart.put(name, (double)used.getAcquire(part.ordinal()));
            limitByPart.put(name, (double)switch (part)
            {
                case REQUESTS -> budget.requestPoolLength;
                case REPLIES -> budget.replyPoolLength;
                case SUBSCRIBERS -> budget.subscriberPoolLength;
                case KEPT_REPLIES -> keptRepliesLimit;
            });
        }
        if (null != streams && isFirstGroup)
        {
            // All groups share them.
            limitByPart.put("streams", (double)streams.limit());
            usedByPart.put("streams", (double)streams.usedLength());
            metrics.counter("ukehi_streams_refused", "Requests for streams to or from clients that found no room; " +
                "a refused client repeats its request ten times a second",
                streams.refusedCount());
        }
        metrics.gauges("ukehi_budget_limit_bytes", "Memory that clients may use, by part", "part", limitByPart);
        metrics.gauges("ukehi_budget_used_bytes", "Memory that clients use, by part", "part", usedByPart);
        metrics.gauge("ukehi_clients_limit", "Clients for which the member has memory and descriptors", clientLimit);
    }
}
