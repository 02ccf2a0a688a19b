package io.ukehi.internal.aeron.encryption;

import io.ukehi.internal.aeron.stream.StreamKey;
import io.ukehi.internal.security.Partner;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.agrona.collections.Object2IntHashMap;

/**
 * Which process sends each stream that comes to one socket. The first one that sends a frame of a stream owns it, and
 * frames of others are dropped. So no client writes into another's stream. Driver's thread, except for {@link #get}.
 */
final class StreamOwners
{
    /** A stream is free after this silence. Aeron has closed its image long before. */
    static final long SILENCE_NS = TimeUnit.MINUTES.toNanos(1);
    /** For all clients that share one media driver. */
    static final int MAX_STREAMS_OF_CLIENT = 64 * DriverSecurity.MAX_CLIENTS;
    static final int MAX_STREAMS_OF_NAME = 16 * 1024;

    private static final long SWEEP_NS = TimeUnit.SECONDS.toNanos(10);

    static final class Owner
    {
        /** Null for plain datagrams. */
        final Partner partner;
        private long heardNs;

        private Owner(final Partner partner)
        {
            this.partner = partner;
        }
    }

    private final Map<Long, Owner> owners = new ConcurrentHashMap<>();
    private final Object2IntHashMap<Partner> counts = new Object2IntHashMap<>(0);
    private final Object2IntHashMap<String> countsByName = new Object2IntHashMap<>(0);
    private long sweptNs;

    StreamOwners(final long nowNs)
    {
        sweptNs = nowNs;
    }

    /** Null if the stream has none. Any thread. */
    Owner get(final int sessionId, final int streamId)
    {
        return owners.get(StreamKey.of(sessionId, streamId));
    }

    /** Number of streams that the processes with a name have had lately. */
    int countOf(final String name)
    {
        return countsByName.getValue(name);
    }

    /**
     * Whether a frame may pass.
     *
     * @param sender null if the frame came plain. While that is allowed, a stream may change from and to plain.
     */
    boolean admit(final Partner sender, final int sessionId, final int streamId, final long nowNs)
    {
        Owner owner = get(sessionId, streamId);
        if (null == owner || owner.partner != sender)
        {
            sweep(nowNs);
            owner = get(sessionId, streamId);
            final boolean isTaken = null != owner && null != owner.partner && null != sender &&
                !owner.partner.isSameProcess(sender);
            final boolean isClient = null != sender && !sender.isMember();
            if (isTaken || isClient && counts.getValue(sender) >= MAX_STREAMS_OF_CLIENT ||
                countsByName.getValue(nameOf(sender)) >= MAX_STREAMS_OF_NAME)
            {
                return false;
            }
            owner = new Owner(sender);
            owners.put(StreamKey.of(sessionId, streamId), owner);
            count(owner);
        }
        owner.heardNs = nowNs;
        return true;
    }

    private static String nameOf(final Partner partner)
    {
        return null == partner ? "" : partner.name;
    }

    private void count(final Owner owner)
    {
        countsByName.put(nameOf(owner.partner), countsByName.getValue(nameOf(owner.partner)) + 1);
        if (null != owner.partner)
        {
            counts.put(owner.partner, counts.getValue(owner.partner) + 1);
        }
    }

    private void sweep(final long nowNs)
    {
        if (nowNs - sweptNs >= SWEEP_NS)
        {
            sweptNs = nowNs;
            owners.values().removeIf(owner -> nowNs - owner.heardNs > SILENCE_NS);
            counts.clear();
            countsByName.clear();
            owners.values().forEach(this::count);
        }
    }
}
