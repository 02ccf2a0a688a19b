package io.ukehi.internal.transport;

import java.util.function.BooleanSupplier;
import org.agrona.BitUtil;

/**
 * Settings of a {@link ClientGateway}. Fluent. Lengths are in bytes, times in nanoseconds. They arrive checked.
 */
public final class ClientGatewayConfig
{
    /** Stream of the UDP ingress; that of the IPC ingress is this and the node's id. */
    public static final int INGRESS_STREAM_ID = 100;

    /** Greatest number of waiting queries of one client, so that there is room for others. */
    public static final int QUERY_LIMIT = 256;

    private static final int MESSAGES_PER_TERM = 8;
    private static final int MIN_TERM_LENGTH = 256 * 1024;

    /** Term length of publications to clients without a connection: an answer has less than a KiB. */
    static final int STRANGER_TERM_LENGTH = 64 * 1024;

    private static final int MIN_REPLY_QUEUE_LENGTH = 64 * 1024;

    long clusterId;
    int groupId;
    int groupCount = 1;
    int nodeId;
    String ingressChannel;
    int ingressStreamId = INGRESS_STREAM_ID;
    boolean isIpcIngress = true;
    int sessionLimit = 128;
    long sessionTimeoutNs = 10_000_000_000L;
    int maxCommandLength = 1024 * 1024;
    int maxReplyLength = 1024 * 1024;
    int replyQueueLength;
    long replyQueuesLength = Long.MAX_VALUE;
    int statusChannelLimit = 8;
    private int halfOpenLimit = 16;
    BooleanSupplier roomToOpen = () -> true;

    /** Identity of the cluster, and the Raft group within it. */
    public ClientGatewayConfig group(final long cluster, final int group)
    {
        clusterId = cluster;
        groupId = group;
        return this;
    }

    /** Groups in each member. Clients need the number to find the group of a key. */
    public ClientGatewayConfig groupCount(final int count)
    {
        groupCount = count;
        return this;
    }

    /** Own member id, 1 or greater. */
    public ClientGatewayConfig nodeId(final int id)
    {
        nodeId = id;
        return this;
    }

    /** Channel for clients on other machines, as in {@code aeron:udp?endpoint=host:port}; null for no such clients. */
    public ClientGatewayConfig ingressChannel(final String channel)
    {
        ingressChannel = channel;
        return this;
    }

    public String ingressChannel()
    {
        return ingressChannel;
    }

    /** Stream of the UDP ingress; that of the IPC ingress is this and the node's id. */
    public ClientGatewayConfig ingressStreamId(final int streamId)
    {
        ingressStreamId = streamId;
        return this;
    }

    /** Whether clients on the same media driver may connect over IPC. */
    public ClientGatewayConfig ipcIngress(final boolean isOpen)
    {
        isIpcIngress = isOpen;
        return this;
    }

    /** Most clients at a time. */
    public ClientGatewayConfig sessionLimit(final int limit)
    {
        sessionLimit = limit;
        return this;
    }

    /** A client that is silent for this long, and up to an eighth longer, is no longer connected. */
    public ClientGatewayConfig sessionTimeoutNs(final long timeoutNs)
    {
        sessionTimeoutNs = timeoutNs;
        return this;
    }

    /** Longest command: the user's bytes without the record's header. */
    public ClientGatewayConfig maxCommandLength(final int length)
    {
        maxCommandLength = length;
        return this;
    }

    /**
     * Longest reply of the state machine. Each publication to a client has up to three terms of eight times that
     * length, rounded up to a power of two. With 1 MiB that is up to 48 MiB for each client, with 64 KiB up to 3 MiB.
     */
    public ClientGatewayConfig maxReplyLength(final int length)
    {
        maxReplyLength = length;
        return this;
    }

    /**
     * Most memory for unread replies of one client; at least one longest reply. 0, the default, means 64 KiB or one
     * longest reply, if that is more.
     */
    public ClientGatewayConfig replyQueueLength(final int length)
    {
        replyQueueLength = length;
        return this;
    }

    /** Most memory for unread replies of all clients together; at least that of four. */
    public ClientGatewayConfig replyQueuesLength(final long length)
    {
        replyQueuesLength = length;
        return this;
    }

    /** Greatest number of publications to clients without a connection. */
    public ClientGatewayConfig statusChannelLimit(final int limit)
    {
        statusChannelLimit = limit;
        return this;
    }

    /**
     * Greatest number of clients that have sent only Connect. A client sends more as soon as it gets an answer. So
     * these places are enough for many at once, and few enough that a flood of Connects costs the others little.
     */
    public ClientGatewayConfig halfOpenLimit(final int limit)
    {
        halfOpenLimit = limit;
        return this;
    }

    public int halfOpenLimit()
    {
        return halfOpenLimit;
    }

    /** Tells before each new publication to a client whether the process has room for it. By default it has. */
    public ClientGatewayConfig roomToOpen(final BooleanSupplier room)
    {
        roomToOpen = room;
        return this;
    }

    /** Term length of the publications to clients. */
    int responseTermLength()
    {
        return BitUtil.findNextPositivePowerOfTwo(
            Math.max(MIN_TERM_LENGTH, maxReplyMessageLength() * MESSAGES_PER_TERM));
    }

    private int maxReplyMessageLength()
    {
        return ClientMessageEncoder.MAX_OVERHEAD_LENGTH + maxReplyLength;
    }

    /** Computes the length of reply queues, which hold at least one longest reply. */
    public ClientGatewayConfig conclude()
    {
        final int longestRecord = ClientReplyQueue.recordLength(maxReplyMessageLength());
        replyQueueLength = BitUtil.align(
            Math.max(longestRecord, 0 == replyQueueLength ? MIN_REPLY_QUEUE_LENGTH : replyQueueLength), Long.BYTES);
        replyQueuesLength = Math.max(replyQueuesLength, 4L * replyQueueLength);
        return this;
    }
}
