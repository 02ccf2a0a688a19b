package io.ukehi.partition;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ukehi.internal.checksum.XxHash64;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.LongStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Maps keys to nodes by consistent hashing (Karger et al., 1997). A new node takes its share from all others, and no
 * keys move between those. The keys of a removed node are shared by all others.
 * <p>
 * The ring consists of the unsigned 64-bit numbers, and 0 follows the highest. A node of weight {@code w} on a ring of
 * {@code v} virtual nodes has {@code 4 * v * w} points on it, four for each virtual node: point {@code i}, from 0, is
 * XXH64 of the node's name in UTF-8 with seed {@code i}. A key's hash is XXH64 of its bytes with seed 0, and the key
 * belongs to the node that has the first point at or after it. If two nodes have the same point, it belongs to the one
 * with the lesser name ({@link String#compareTo}). So the same nodes, in any order, give the same ring on every
 * machine, in every language and release. The manual's internals/protocol.md has values to check against.
 * <p>
 * With {@code p} points, the keys of a node deviate from its share by about {@code 1 / sqrt(p)} (standard deviation): 4
 * % at 150 virtual nodes, and hardly ever as much as 10 %. With one point for each virtual node it would be 8 %, and
 * more than 10 % for every ninth set of names.
 * <p>
 * A ring may begin without nodes. Its preference lists are then empty, and the lookups of one node throw an
 * {@link IllegalStateException}.
 * <p>
 * A ring is immutable and thread-safe. A lookup is a hash and a binary search, and allocates nothing. Creating a ring
 * takes time, and 12 bytes of memory for each point.
 */
public final class ConsistentHashRing
{
    /** Default number of virtual nodes for each unit of weight. */
    public static final int VIRTUAL_NODES_DEFAULT = 150;

    /** Number of points of each virtual node. */
    public static final int POINTS_PER_VIRTUAL_NODE = 4;

    /** Highest number of points of a ring. */
    public static final int MAX_POINTS = 1 << 24;

    private final int virtualNodes;
    private final RingNode[] nodes;
    private final int zones;
    /** Sorted as signed numbers. On a circle that is the same order as unsigned, with another beginning. */
    private final long[] points;
    /** For each point the position of its node. */
    private final int[] owners;

    /**
     * Creates a ring with {@link #VIRTUAL_NODES_DEFAULT} virtual nodes for each unit of weight.
     *
     * @param nodes the nodes, with different names, in any order.
     */
    public ConsistentHashRing(final Collection<RingNode> nodes)
    {
        this(nodes, VIRTUAL_NODES_DEFAULT);
    }

    /**
     * Creates a ring.
     *
     * @param nodes        the nodes, with different names, in any order.
     * @param virtualNodes the number of virtual nodes for each unit of weight, 1 or more.
     * @throws IllegalArgumentException if two nodes have the same name, or there are more than {@link
     *                                  #MAX_POINTS} points.
     */
    public ConsistentHashRing(final Collection<RingNode> nodes, final int virtualNodes)
    {
        this.virtualNodes = virtualNodes;
        this.nodes = nodes.toArray(new RingNode[0]);
        Arrays.sort(this.nodes, Comparator.comparing(RingNode::name));
        check();
        zones = (int)Arrays.stream(this.nodes).map(RingNode::zone).distinct().count();

        final List<long[]> pointsByNode = Arrays.stream(this.nodes).map(this::pointsOf).toList();
        points = sortedDistinct(pointsByNode.stream().flatMapToLong(LongStream::of).toArray());
        owners = new int[points.length];
        // From the last name to the first, so that a point of two nodes belongs to the first one.
        for (int i = this.nodes.length - 1; i >= 0; i--)
        {
            for (final long point : pointsByNode.get(i))
            {
                owners[Arrays.binarySearch(points, point)] = i;
            }
        }
    }

    private void check()
    {
        if (virtualNodes < 1)
        {
            throw new IllegalArgumentException("a ring needs at least one virtual node: " + virtualNodes);
        }
        long count = 0;
        for (int i = 0; i < nodes.length; i++)
        {
            if (i > 0 && nodes[i - 1].name().equals(nodes[i].name()))
            {
                throw new IllegalArgumentException("two nodes are called " + nodes[i].name());
            }
            count += (long)POINTS_PER_VIRTUAL_NODE * virtualNodes * nodes[i].weight();
        }
        if (count > MAX_POINTS)
        {
            throw new IllegalArgumentException("a ring has at most " + MAX_POINTS + " points: " + count);
        }
    }

    private long[] pointsOf(final RingNode node)
    {
        final UnsafeBuffer name = new UnsafeBuffer(node.name().getBytes(UTF_8));
        return LongStream.range(0, (long)POINTS_PER_VIRTUAL_NODE * virtualNodes * node.weight())
            .map(seed -> XxHash64.hash(name, 0, name.capacity(), seed))
            .toArray();
    }

    private static long[] sortedDistinct(final long[] values)
    {
        Arrays.sort(values);
        int size = Math.min(1, values.length);
        for (int i = 1; i < values.length; i++)
        {
            if (values[i] != values[size - 1])
            {
                values[size++] = values[i];
            }
        }
        return size == values.length ? values : Arrays.copyOf(values, size);
    }

    /** Returns a new ring with the nodes of this ring and the given one. */
    public ConsistentHashRing withNode(final RingNode node)
    {
        final List<RingNode> more = new ArrayList<>(nodes());
        more.add(node);
        return new ConsistentHashRing(more, virtualNodes);
    }

    /**
     * Returns a new ring without the named node.
     *
     * @throws IllegalArgumentException if the node is not on the ring, or is its only node.
     */
    public ConsistentHashRing withoutNode(final String name)
    {
        final List<RingNode> fewer = new ArrayList<>(nodes());
        if (!fewer.removeIf(node -> node.name().equals(name)))
        {
            throw new IllegalArgumentException("no node of the ring is called " + name);
        }
        if (fewer.isEmpty())
        {
            throw new IllegalArgumentException(name + " is the only node of the ring: add another one first");
        }
        return new ConsistentHashRing(fewer, virtualNodes);
    }

    /** Returns all nodes, sorted by name. */
    public List<RingNode> nodes()
    {
        return List.of(nodes);
    }

    /** Returns the number of virtual nodes for each unit of weight. */
    public int virtualNodes()
    {
        return virtualNodes;
    }

    /** Returns the hash of a numeric key, as 8 bytes in little-endian order. */
    public static long hashOf(final long key)
    {
        return XxHash64.hash(key);
    }

    /** Returns the hash of a key in UTF-8. Unlike the other two forms, this one allocates. */
    public static long hashOf(final String key)
    {
        final UnsafeBuffer bytes = new UnsafeBuffer(key.getBytes(UTF_8));
        return hashOf(bytes, 0, bytes.capacity());
    }

    /** Returns the hash of a key in a buffer. */
    public static long hashOf(final DirectBuffer buffer, final int offset, final int length)
    {
        return XxHash64.hash(buffer, offset, length, 0);
    }

    /** Returns the node of a numeric key. */
    public RingNode nodeFor(final long key)
    {
        return nodeAt(hashOf(key));
    }

    /** Returns the node of a key, which is hashed as UTF-8. Unlike the other lookups, this one allocates. */
    public RingNode nodeFor(final String key)
    {
        return nodeAt(hashOf(key));
    }

    /** Returns the node of a key in a buffer. */
    public RingNode nodeFor(final DirectBuffer buffer, final int offset, final int length)
    {
        return nodeAt(hashOf(buffer, offset, length));
    }

    /** The node to which a hash belongs. No public method takes a hash, because a numeric key would pass for one. */
    RingNode nodeAt(final long hash)
    {
        return nodes[ownerAt(hash)];
    }

    /** Position in {@link #nodes()} of the node to which a hash belongs. */
    int ownerAt(final long hash)
    {
        if (0 == points.length)
        {
            throw new IllegalStateException("the ring has no node: use the ring that withNode returns");
        }
        return owners[successor(hash)];
    }

    /** Position of the first point at or after a hash. The comparison in the loop needs no branch. */
    private int successor(final long hash)
    {
        int base = 0;
        int size = points.length;
        while (size > 1)
        {
            final int half = size >>> 1;
            base = points[base + half - 1] < hash ? base + half : base;
            size -= half;
        }
        final int found = points[base] < hash ? base + 1 : base;
        return found < points.length ? found : 0;
    }

    /**
     * Finds the nodes for several copies of a key: the key's own node, then the next ones on the ring, each once.
     *
     * @param key  a number, as in {@link #nodeFor(long)}.
     * @param list receives the nodes. Its length is the number of copies.
     * @return the number of nodes in the list: its length, or the number of all nodes if that is less.
     */
    public int preferenceList(final long key, final RingNode[] list)
    {
        return walk(hashOf(key), list, Math.min(list.length, nodes.length), false);
    }

    /** As {@link #preferenceList(long, RingNode[])}, for a key in a buffer. */
    public int preferenceList(final DirectBuffer buffer, final int offset, final int length, final RingNode[] list)
    {
        return walk(hashOf(buffer, offset, length), list, Math.min(list.length, nodes.length), false);
    }

    /**
     * As {@link #preferenceList(long, RingNode[])}, with each node in another zone, so that the loss of a zone destroys
     * one copy.
     *
     * @return number of nodes in the list: its length, or the number of zones if there are fewer.
     */
    public int zonePreferenceList(final long key, final RingNode[] list)
    {
        return walk(hashOf(key), list, Math.min(list.length, zones), true);
    }

    /** As {@link #zonePreferenceList(long, RingNode[])}, for a key in a buffer. */
    public int zonePreferenceList(final DirectBuffer buffer, final int offset, final int length, final RingNode[] list)
    {
        return walk(hashOf(buffer, offset, length), list, Math.min(list.length, zones), true);
    }

    private int walk(final long hash, final RingNode[] list, final int wanted, final boolean isByZone)
    {
        if (0 == wanted)
        {
            return 0;
        }
        int count = 0;
        for (int at = successor(hash); count < wanted; at = at + 1 < points.length ? at + 1 : 0)
        {
            final RingNode node = nodes[owners[at]];
            boolean isNew = true;
            for (int i = 0; i < count && isNew; i++)
            {
                isNew = isByZone ? !list[i].zone().equals(node.zone()) : list[i] != node;
            }
            if (isNew)
            {
                list[count++] = node;
            }
        }
        return count;
    }

    /**
     * Returns the fraction of the ring that belongs to a node, 0 to 1. Of many keys, the node has about that fraction.
     */
    public double share(final String name)
    {
        double share = 0;
        for (int i = 0; i < points.length; i++)
        {
            if (nodes[owners[i]].name().equals(name))
            {
                share += RingMove.share(points[0 == i ? points.length - 1 : i - 1], points[i]);
            }
        }
        return share;
    }

    /**
     * Returns the ranges of hashes whose node differs between this ring and the next, in ascending order, each as long
     * as possible. Nodes with the same name count as the same node. A key moves if one of the ranges
     * {@linkplain RingMove#containsKey(long) contains it}. A ring without nodes has no keys, so nothing moves from
     * it.
     *
     * @throws IllegalArgumentException if only the next ring has no node.
     */
    public List<RingMove> diff(final ConsistentHashRing next)
    {
        if (0 == nodes.length)
        {
            return new ArrayList<>();
        }
        if (0 == next.nodes.length)
        {
            throw new IllegalArgumentException("the next ring has no node to which the keys could move");
        }
        final long[] both = Arrays.copyOf(points, points.length + next.points.length);
        System.arraycopy(next.points, 0, both, points.length, next.points.length);
        final long[] ends = sortedDistinct(both);
        final List<RingMove> moves = new ArrayList<>();
        long after = ends[ends.length - 1];
        for (final long end : ends)
        {
            // Between two points of either ring, all hashes have the same node on both.
            final RingNode from = nodeAt(end);
            final RingNode to = next.nodeAt(end);
            if (!from.name().equals(to.name()))
            {
                append(moves, new RingMove(after, end, from, to));
            }
            after = end;
        }
        joinEnds(moves);
        return moves;
    }

    private static void append(final List<RingMove> moves, final RingMove move)
    {
        final RingMove last = moves.isEmpty() ? null : moves.getLast();
        if (null != last && areOne(last, move))
        {
            moves.set(moves.size() - 1, new RingMove(last.after(), move.upTo(), move.from(), move.to()));
        }
        else
        {
            moves.add(move);
        }
    }

    private static boolean areOne(final RingMove move, final RingMove following)
    {
        return move.upTo() == following.after() && move.from().equals(following.from()) &&
            move.to().equals(following.to());
    }

    /** The last and the first range may be one. */
    private static void joinEnds(final List<RingMove> moves)
    {
        if (moves.size() > 1 && areOne(moves.getLast(), moves.getFirst()))
        {
            final RingMove last = moves.removeLast();
            final RingMove first = moves.getFirst();
            moves.set(0, new RingMove(last.after(), first.upTo(), first.from(), first.to()));
        }
    }

    @Override
    public boolean equals(final Object other)
    {
        return other instanceof final ConsistentHashRing ring && virtualNodes == ring.virtualNodes &&
            Arrays.equals(nodes, ring.nodes);
    }

    @Override
    public int hashCode()
    {
        return 31 * virtualNodes + Arrays.hashCode(nodes);
    }

    @Override
    public String toString()
    {
        return "ConsistentHashRing" + Arrays.toString(nodes);
    }
}
