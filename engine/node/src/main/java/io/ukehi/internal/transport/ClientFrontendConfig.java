package io.ukehi.internal.transport;

import io.ukehi.internal.aeron.stream.Envelope;
import io.ukehi.internal.aeron.stream.GroupStreams;
import io.ukehi.internal.bounded.BufferPool;
import io.ukehi.internal.connection.TermLengths;

/**
 * Settings of a {@link ClientFrontend}. Lengths are in bytes, times in nanoseconds. The caller has checked the values.
 */
public final class ClientFrontendConfig
{
    /** Stream of the UDP ingress; that of the IPC ingress is this and the node's id. */
    public static final int INGRESS_STREAM_ID = GroupStreams.CLIENTS;

    /** Greatest number of waiting queries of one client, so that there is room for others. */
    public static final int QUERY_LIMIT = 256;

    /** Places above the limit of clients: for operators, and half of them also for the first clients of each name. */
    public static final int SPARE_PLACES = 8;

    /** Heap for the queries that wait for room in their connections, of all clients and of one. */
    public static final int HELD_QUERIES_LENGTH = 2 * 1024 * 1024;
    static final int HELD_QUERIES_LENGTH_OF_CLIENT = 256 * 1024;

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
     * Greatest number of clients without a session that have sent only Connect. A client sends more as soon as it gets
     * an answer. So these places are enough for many, and few enough that a flood of Connects costs the others little.
     */
    public int halfOpenLimit = 16;
    /** Tells before each new publication to a client whether the process has room for it. */
    public StreamRoom room = (termLength, need) -> true;

    /** Names the clients of another protocol version. */
    public VersionReports otherVersions = VersionReports.none();

    /** The lengths of the term buffers of publications to clients. */
    public TermLengths terms = TermLengths.DEFAULT;

    /** Longest command: the user's bytes without the record's header. */
    public int maxCommandLength = 1024 * 1024;
    /** Longest reply of the state machine. */
    public int maxReplyLength = 1024 * 1024;

    /**
     * These pools lend the heap for long messages from and to clients. They outlive a frontend that is opened again.
     */
    public BufferPool requestPool = new BufferPool(Long.MAX_VALUE);
    public BufferPool replyPool = new BufferPool(Long.MAX_VALUE);

    /** The identity of the cluster that a frontend has last sent. It outlives a frontend that is opened again. */
    volatile long sentIdentity;

    public ClientFrontendConfig(final long clusterId, final int groupId, final int nodeId)
    {
        this.clusterId = clusterId;
        this.groupId = groupId;
        this.nodeId = nodeId;
    }

    /** Longest message from a client that the member assembles. */
    public int maxRequestLength()
    {
        return ClientAdapter.COMMAND_OVERHEAD_LENGTH + Math.max(maxCommandLength, Envelope.MAX_QUERY_LENGTH);
    }

    /** Longest message to a client. */
    public int maxReplyMessageLength()
    {
        return ClientMessageEncoder.MAX_OVERHEAD_LENGTH + maxReplyLength;
    }

    /** The stream on which the node listens to clients over IPC. */
    public int ipcStreamId()
    {
        return ingressStreamId + nodeId;
    }
}
