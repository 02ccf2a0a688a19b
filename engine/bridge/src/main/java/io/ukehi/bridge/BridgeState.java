package io.ukehi.bridge;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.aeron.cluster.client.ClusterException;
import io.ukehi.internal.checksum.XxHash64;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableRingBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.LongHashSet;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The state that the bridge replicates beside the service: all that Aeron's consensus module keeps for it. In a
 * snapshot it comes before the service's messages. Each record begins with its kind (4); all is little-endian:
 * <pre>
 *   1 head      version (4) | position | term | time | next session id | last early deadline | traffic (8 each) |
 *               time unit (4) | version of the application (4)
 *   2 gateway   session in Ukehi (8) | member id (4) | group
 *   3 session   id | owner | deadline (8 each) | response stream (4) | group | response channel | principal
 *   4 message   its bytes: the service has sent it to itself
 *   5 timer     id | deadline (8 each): imported, and not yet set in the engine
 *   6 service   see {@link ServiceRecords}
 * </pre>
 * Groups, channels and principals have their length (4) before them. This is version 1, the only one so far.
 */
final class BridgeState
{
    static final int SERVICE = 6;

    private static final int HEAD = 1;
    private static final int GATEWAY = 2;
    private static final int SESSION = 3;
    private static final int MESSAGE = 4;
    private static final int TIMER = 5;
    private static final int VERSION = 1;
    private static final int MAX_FIXED_LENGTH = 64;
    private static final int MAX_OWN_LENGTH = 256 * 1024 * 1024;

    /** An attached gateway. Those of one group take over each other's sessions. */
    record Gateway(int memberId, String group)
    {
    }

    /** In the order of their ids. */
    final List<BridgeSession> sessions = new ArrayList<>();
    /** By their sessions in Ukehi. */
    final TreeMap<Long, Gateway> gateways = new TreeMap<>();
    /** Messages of the service to itself. */
    final ExpandableRingBuffer ownMessages = new ExpandableRingBuffer(0, ExpandableRingBuffer.MAX_CAPACITY, false);
    int ownMessageCount;
    private int ownMessageLength;
    /** Deadlines by id, in the service's unit. */
    final Map<Long, Long> importedTimers = new LinkedHashMap<>();
    /** Bytes that Aeron's log would have. Services use it as an id that rises from event to event. */
    long position;
    long term;
    long timeNs;
    long nextSessionId = 1;
    /** The last deadline that was given to a timer which was due at once. */
    long earlyDeadlineNs;
    /** A hash of messages that the service has sent. */
    long traffic;
    TimeUnit timeUnit = TimeUnit.MILLISECONDS;
    int appVersion;
    /** The same objects as above, for the path of a message, which must not box an id. */
    private final Long2ObjectHashMap<BridgeSession> byId = new Long2ObjectHashMap<>();
    private final Long2ObjectHashMap<BridgeSession> ofClients = new Long2ObjectHashMap<>();
    private final LongHashSet gatewayIds = new LongHashSet();

    BridgeSession session(final long id)
    {
        return byId.get(id);
    }

    /** The session of a {@code UkehiClient}; null if it has none. */
    BridgeSession sessionOfClient(final long owner)
    {
        return ofClients.get(owner);
    }

    void add(final BridgeSession session)
    {
        sessions.add(session);
        byId.put(session.id(), session);
        if (!session.isOfGateway())
        {
            ofClients.put(session.owner, session);
        }
    }

    void remove(final BridgeSession session)
    {
        sessions.remove(session);
        byId.remove(session.id());
        if (!session.isOfGateway())
        {
            ofClients.remove(session.owner);
        }
    }

    boolean isGateway(final long owner)
    {
        return gatewayIds.contains(owner);
    }

    void addGateway(final long owner, final Gateway gateway)
    {
        gateways.put(owner, gateway);
        gatewayIds.add(owner);
    }

    void removeGateway(final long owner)
    {
        gatewayIds.remove(owner);
        gateways.remove(owner);
    }

    void addOwnMessage(final DirectBuffer buffer, final int offset, final int length)
    {
        Outgoing.checkLength(length);
        // The room in the ring depends on its history, so it differs between members.
        if (ownMessageLength + 2L * Long.BYTES * ownMessageCount > MAX_OWN_LENGTH)
        {
            throw new ClusterException("the service has sent itself 256 MiB of messages that it has not handled yet");
        }
        ownMessages.append(buffer, offset, length);
        ownMessageCount++;
        ownMessageLength += length;
    }

    void onOwnMessageTaken(final int length)
    {
        ownMessageCount--;
        ownMessageLength -= length;
    }

    void clear()
    {
        sessions.clear();
        byId.clear();
        ofClients.clear();
        gateways.clear();
        gatewayIds.clear();
        ownMessages.reset(0);
        ownMessageCount = 0;
        ownMessageLength = 0;
        importedTimers.clear();
    }

    /** Never 0, because members would then compare their snapshots, which a service need not write alike. */
    long digest()
    {
        long digest = traffic;
        for (final long value : new long[]{position, nextSessionId, sessions.size(), timeUnit.ordinal()})
        {
            digest = XxHash64.hash(digest + value);
        }
        return digest | 1;
    }

    /** The records for a snapshot. */
    List<DirectBuffer> records()
    {
        final List<ByteBuffer> records = new ArrayList<>();
        records.add(record(HEAD).putInt(VERSION).putLong(position).putLong(term).putLong(timeNs).putLong(nextSessionId)
            .putLong(earlyDeadlineNs).putLong(traffic).putInt(timeUnit.ordinal()).putInt(appVersion));
        gateways.forEach((owner, gateway) ->
        {
            final byte[] group = gateway.group.getBytes(StandardCharsets.UTF_8);
            records.add(put(record(GATEWAY, group).putLong(owner).putInt(gateway.memberId), group));
        });
        for (final BridgeSession session : sessions)
        {
            final byte[][] parts = {session.group.getBytes(StandardCharsets.UTF_8),
                session.responseChannel().getBytes(StandardCharsets.UTF_8), session.encodedPrincipal()};
            records.add(put(record(SESSION, parts).putLong(session.id()).putLong(session.owner)
                .putLong(session.deadlineNs).putInt(session.responseStreamId()), parts));
        }
        ownMessages.forEach((buffer, offset, length, next) ->
        {
            final byte[] message = new byte[length];
            buffer.getBytes(offset, message);
            return records.add(record(MESSAGE, message).put(message));
        }, Integer.MAX_VALUE);
        importedTimers.forEach((id, deadline) -> records.add(record(TIMER).putLong(id).putLong(deadline)));
        return records.stream().<DirectBuffer>map(bytes -> new UnsafeBuffer(bytes, 0, bytes.position())).toList();
    }

    private static ByteBuffer record(final int kind, final byte[]... parts)
    {
        final int length = MAX_FIXED_LENGTH + Stream.of(parts).mapToInt(part -> part.length).sum();
        return ByteBuffer.allocate(length).order(LITTLE_ENDIAN).putInt(kind);
    }

    private static ByteBuffer put(final ByteBuffer record, final byte[]... parts)
    {
        Stream.of(parts).forEach(part -> record.putInt(part.length).put(part));
        return record;
    }

    /** Reads one of the {@link #records()}. */
    void load(final ServiceHost host, final DirectBuffer buffer, final int offset, final int length)
    {
        final ByteBuffer in = ByteBuffer.allocate(length).order(LITTLE_ENDIAN);
        buffer.getBytes(offset, in.array());
        switch (length < Integer.BYTES ? 0 : in.getInt())
        {
            case HEAD -> loadHead(in);
            case GATEWAY -> addGateway(in.getLong(), new Gateway(in.getInt(), text(in)));
            case SESSION ->
            {
                final long id = in.getLong();
                final long owner = in.getLong();
                final long deadlineNs = in.getLong();
                final BridgeSession session = new BridgeSession(host, id, in.getInt(), text(in), text(in), bytes(in));
                session.owner = owner;
                session.deadlineNs = deadlineNs;
                add(session);
            }
            case MESSAGE -> addOwnMessage(buffer, offset + Integer.BYTES, length - Integer.BYTES);
            case TIMER -> importedTimers.put(in.getLong(), in.getLong());
            default -> throw foreign();
        }
    }

    private void loadHead(final ByteBuffer in)
    {
        if (MAX_FIXED_LENGTH != in.capacity() || VERSION != in.getInt())
        {
            throw foreign();
        }
        position = in.getLong();
        term = in.getLong();
        timeNs = in.getLong();
        nextSessionId = in.getLong();
        earlyDeadlineNs = in.getLong();
        traffic = in.getLong();
        timeUnit = TimeUnit.values()[in.getInt()];
        appVersion = in.getInt();
    }

    private static IllegalStateException foreign()
    {
        return new IllegalStateException("another state machine or a later version has written this snapshot: " +
            "check the data directory");
    }

    private static String text(final ByteBuffer in)
    {
        return new String(bytes(in), StandardCharsets.UTF_8);
    }

    private static byte[] bytes(final ByteBuffer in)
    {
        final byte[] bytes = new byte[in.getInt()];
        in.get(bytes);
        return bytes;
    }
}
