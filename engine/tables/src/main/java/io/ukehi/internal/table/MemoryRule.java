package io.ukehi.internal.table;

/** Computes the greatest size of a store, or of a machine's tables, from the memory of its process. */
public final class MemoryRule
{
    /** Bytes that a record counts in addition to key and value: about the length of its header and its slot. */
    public static final int RECORD_OVERHEAD = 64;

    private static final long MEBIBYTE = 1 << 20;
    /** Direct memory that is set aside at least, so that usual settings do not change the limit. */
    private static final long NODE_LENGTH = 64 * MEBIBYTE;
    /** A store gets up to this much even if the node may need all memory, which it rarely does. */
    private static final long MAX_UNCOVERED_LENGTH = 12 * MEBIBYTE;

    private MemoryRule()
    {
    }

    /**
     * Bytes that one of several stores may use, with {@link #RECORD_OVERHEAD} for each record: half of its share of the
     * direct memory. The other half is for records that change while a snapshot is written, and for unused parts of
     * blocks.
     *
     * @param share     bytes of direct memory for the store and its node.
     * @param nodeBytes of them that the node needs.
     */
    public static long capacity(final long share, final long nodeBytes)
    {
        final long least = Math.min(share / 8, MAX_UNCOVERED_LENGTH);
        final long bytes = Math.max(least, (share - Math.max(NODE_LENGTH, nodeBytes + Arena.SLACK)) / 2);
        return Math.max(1, bytes / MEBIBYTE) * MEBIBYTE;
    }

    /** The part of a capacity that this process can really hold, because a machine may have no limit of its own. */
    static long reachable(final long capacity)
    {
        return Math.min(capacity, direct() / 2);
    }

    /** Whether blocks of so many bytes fit into twice the capacity of a store, with the gaps between them. */
    public static boolean hasRoom(final long allocatedBytes, final long capacity)
    {
        return allocatedBytes * 100 / (2 * Arena.FILL_PERCENT) < capacity;
    }

    /**
     * Bytes of direct memory that this process may use: -XX:MaxDirectMemorySize, by default as much as the heap. The
     * JVM tells it only to code that may access its internals, which Agrona needs as well.
     */
    public static long direct()
    {
        try
        {
            return (long)Class.forName("jdk.internal.misc.VM").getMethod("maxDirectMemory").invoke(null);
        }
        catch (final ReflectiveOperationException | RuntimeException ignore)
        {
            return Runtime.getRuntime().maxMemory();
        }
    }
}
