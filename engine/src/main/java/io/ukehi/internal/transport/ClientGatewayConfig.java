package io.ukehi.internal.transport;

import java.util.function.BooleanSupplier;
import org.agrona.BitUtil;

/**
 * Settings of a {@link ClientGateway}. Lengths are in bytes, times in nanoseconds. They arrive checked.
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

    /** Identity of the cluster, and the Raft group within it. */
    public final long clusterId;
    public final int groupId;
    /** Own member id, 1 or greater. */
    public final int nodeId;
    /** Groups in each member. Clients need the number to find the group of a key. */
    public int groupCount = 1;

    /** Channel for clients on other machines, as in {@code aeron:udp?endpoint=host:port}; null for no such clients. */
    public String ingressChannel;
    /** Stream of the UDP ingress; that of the IPC ingress is this and the node's id. */
    public int ingressStreamId = INGRESS_STREAM_ID;
    /** Whether clients on the same media driver may connect over IPC. */
    public boolean isIpcIngress = true;

    /** Most clients at a time. */
    public int sessionLimit = 128;
    /** A client that is silent for this long, and up to an eighth longer, is no longer connected. */
    public long sessionTimeoutNs = 10_000_000_000L;
    /** Greatest number of publications to clients without a connection. */
    public int statusChannelLimit = 8;
    /**
     * Greatest number of clients that have sent only Connect. A client sends more as soon as it gets an answer. So
     * these places are enough for many at once, and few enough that a flood of Connects costs the others little.
     */
    public int halfOpenLimit = 16;
    /** Tells before each new publication to a client whether the process has room for it. */
    public BooleanSupplier roomToOpen = () -> true;

    /** Longest command: the user's bytes without the record's header. */
    public int maxCommandLength = 1024 * 1024;
    /**
     * Longest reply of the state machine. Each publication to a client has up to three terms of eight times that
     * length, rounded up to a power of two. With 1 MiB that is up to 48 MiB for each client, with 64 KiB up to 3 MiB.
     */
    public int maxReplyLength = 1024 * 1024;
    /**
     * Most memory for unread replies of one client; at least one longest reply. 0 means 64 KiB or one longest reply,
     * if that is more.
     */
    public int replyQueueLength;
    /** Most memory for unread replies of all clients together; at least that of four. */
    public long replyQueuesLength = Long.MAX_VALUE;

    public ClientGatewayConfig(final long clusterId, final int groupId, final int nodeId)
    {
        this.clusterId = clusterId;
        this.groupId = groupId;
        this.nodeId = nodeId;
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
