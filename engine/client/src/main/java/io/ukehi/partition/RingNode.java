package io.ukehi.partition;

/**
 * Something to which a {@link ConsistentHashRing} assigns keys, such as a node, a cluster or a shard.
 *
 * @param name   the node's name, which must not be empty. Its UTF-8 bytes alone determine the node's points on the
 *               ring.
 * @param weight the node's weight, 1 to {@link #MAX_WEIGHT}. A node of twice the weight has twice the keys.
 * @param zone   the name of a group of nodes that fail together, such as a rack or a data centre.
 */
public record RingNode(String name, int weight, String zone)
{
    /** Highest weight. */
    public static final int MAX_WEIGHT = 1000;

    public RingNode
    {
        if (name.isEmpty())
        {
            throw new IllegalArgumentException("a node of the ring needs a name");
        }
        if (weight < 1 || weight > MAX_WEIGHT)
        {
            throw new IllegalArgumentException(name + ": weight must be in 1.." + MAX_WEIGHT + ": " + weight);
        }
        if (zone.isEmpty())
        {
            throw new IllegalArgumentException(name + ": a zone needs a name");
        }
    }

    /** Creates a node of weight 1 that is a zone by itself. */
    public RingNode(final String name)
    {
        this(name, 1, name);
    }

    /** Creates a node that is a zone by itself. */
    public RingNode(final String name, final int weight)
    {
        this(name, weight, name);
    }
}
