package io.ukehi.partition;

import java.util.function.Function;
import org.agrona.DirectBuffer;

/**
 * Routes keys to clusters: each node of a ring has a target, such as the {@link io.ukehi.client.UkehiClient} of a
 * cluster, and a key's target is that of its node.
 * <pre>{@code
 * final KeyRouter<UkehiClient> router = new KeyRouter<>(ring, node -> clients.get(node.name()));
 * router.route(buffer, keyOffset, keyLength).offer(buffer, offset, length);
 * }</pre>
 * A router belongs to one ring; create another one for a new ring. The caller polls and closes the targets. Copy the
 * data in the moving ranges ({@link ConsistentHashRing#diff}) before you route keys by the new ring.
 * <p>
 * A router is immutable and thread-safe, and its lookups allocate nothing. The targets need not be thread-safe.
 *
 * @param <T> type of the targets.
 */
public final class KeyRouter<T>
{
    private final ConsistentHashRing ring;
    /** The targets, in the order of the ring's nodes. */
    private final T[] targets;

    /**
     * Creates a router for a ring.
     *
     * @param ring     the ring that assigns keys to nodes. It must have a node.
     * @param targetOf returns the target of a node, which must not be null. It is called once for each node.
     */
    @SuppressWarnings("unchecked")
    public KeyRouter(final ConsistentHashRing ring, final Function<RingNode, T> targetOf)
    {
        if (ring.nodes().isEmpty())
        {
            throw new IllegalArgumentException("a router needs a ring with at least one node");
        }
        this.ring = ring;
        this.targets = (T[])new Object[ring.nodes().size()];
        for (int i = 0; i < targets.length; i++)
        {
            final RingNode node = ring.nodes().get(i);
            targets[i] = targetOf.apply(node);
            if (null == targets[i])
            {
                throw new IllegalArgumentException("no target for " + node.name());
            }
        }
    }

    /** Returns the ring of this router. */
    public ConsistentHashRing ring()
    {
        return ring;
    }

    /** Returns the target for a numeric key. */
    public T route(final long key)
    {
        return targets[ring.ownerAt(ConsistentHashRing.hashOf(key))];
    }

    /** Returns the target for a key, which is hashed as UTF-8. Unlike the other lookups, this one allocates. */
    public T route(final String key)
    {
        return targets[ring.ownerAt(ConsistentHashRing.hashOf(key))];
    }

    /** Returns the target for a key in a buffer. */
    public T route(final DirectBuffer buffer, final int offset, final int length)
    {
        return targets[ring.ownerAt(ConsistentHashRing.hashOf(buffer, offset, length))];
    }
}
