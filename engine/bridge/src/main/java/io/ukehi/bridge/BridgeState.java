package io.ukehi.bridge;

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
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.LongHashSet;
import org.agrona.concurrent.UnsafeBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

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
 *
 *   only in version 2:
 *   7 stamped   stamp (8) | bytes: in place of 4
 *   8 closing   id (8) of a session that the service has asked to close
 *   9 set at    id | position (8 each) of timers that were set since the last decision
 *  10 piece     the beginning of a long message of the service to itself
 * </pre>
 * Groups, channels and principals have their length (4) before them. The version is 2 once the cluster has applied
 * one of the {@link LeaderDecisions}, and 1 before. Version 3 is the state of an import before its first command, timer
 * or decision. It has the records of version 1, and 8.
 */
final class BridgeState
{
    static final int SERVICE = 6;

    private static final int HEAD = 1;
    private static final int GATEWAY = 2;
    private static final int SESSION = 3;
    private static final int MESSAGE = 4;
    private static final int TIMER = 5;
    private static final int STAMPED = 7;
    private static final int CLOSING = 8;
    private static final int SET_AT = 9;
    private static final int PIECE = 10;
    private static final int FIRST_VERSION = 1;
    private static final int DECIDED_VERSION = 2;
    private static final int IMPORT_VERSION = 3;
    private static final int MAX_FIXED_LENGTH = 64;
    private static final int FEW_TIMERS = 1024;
    private static final long UNKNOWN = -1;

    /** An attached gateway. Those of one group take over each other's sessions. */
    record Gateway(int memberId, String group)
    {
    }

    /** In the order of their ids. */
    final List<BridgeSession> sessions = new ArrayList<>();
    /** By their sessions in Ukehi. */
    final TreeMap<Long, Gateway> gateways = new TreeMap<>();
    /** Whether the leader decides. The members may then differ in their timers, own messages and closing sessions. */
    boolean isDecided;
    /** Whether nothing but new terms has followed an import. A closing then waits, as the leader may yet decide. */
    boolean isImport;
    final OwnMessages ownMessages = new OwnMessages();
    /** What the leader's decisions have brought so far of a message that is longer than an entry. */
    final ExpandableArrayBuffer piece = new ExpandableArrayBuffer();
    int pieceLength;
    /** Sessions that the service has asked to close. */
    final List<BridgeSession> closing = new ArrayList<>();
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
    /** The commands of a block have the same client. */
    private BridgeSession latestOfClient;
    private final LongHashSet gatewayIds = new LongHashSet();
    /** By their ids, the positions at which pending timers were set since the last decision. */
    private Long2LongHashMap timerPositions = new Long2LongHashMap(UNKNOWN);

    /** The cluster's time in the service's unit. */
    long time()
    {
        // TimeUnit would divide by a variable, which takes as long as the rest of a short message.
        return TimeUnit.MILLISECONDS == timeUnit ? timeNs / 1_000_000 :
            TimeUnit.MICROSECONDS == timeUnit ? timeNs / 1000 : timeUnit.convert(timeNs, TimeUnit.NANOSECONDS);
    }

    BridgeSession session(final long id)
    {
        return byId.get(id);
    }

    /** The session of a {@code UkehiClient}; null if it has none. */
    BridgeSession sessionOfClient(final long owner)
    {
        if (null == latestOfClient || owner != latestOfClient.owner || !latestOfClient.isOpen)
        {
            latestOfClient = ofClients.get(owner);
        }
        return latestOfClient;
    }

    void add(final BridgeSession session)
    {
        sessions.add(session);
        byId.put(session.id(), session);
        session.isOpen = true;
        if (!session.isOfGateway())
        {
            ofClients.put(session.owner, session);
        }
    }

    void remove(final BridgeSession session)
    {
        sessions.remove(session);
        closing.remove(session);
        byId.remove(session.id());
        session.isOpen = false;
        if (!session.isOfGateway())
        {
            ofClients.remove(session.owner);
        }
    }

    /** Notes that the service wants a session closed. */
    void close(final BridgeSession session)
    {
        if (!session.isClosing)
        {
            session.isClosing = true;
            closing.add(session);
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
        // A snapshot of version 1 has no stamps, and members that loaded one must have the same as the others.
        ownMessages.add(isDecided ? position : 0, buffer, offset, length);
    }

    void onTimerSet(final long timerId)
    {
        if (isDecided)
        {
            timerPositions.put(timerId, position);
        }
    }

    void onTimerCancelled(final long timerId)
    {
        timerPositions.remove(timerId);
    }

    /** The position at which the service has set a timer; -1 if that was before the last decision. */
    long timerSetAt(final long timerId)
    {
        return timerPositions.get(timerId);
    }

    void forgetTimerPositions()
    {
        if (timerPositions.capacity() > FEW_TIMERS * 2 && timerPositions.size() < timerPositions.capacity() / 16)
        {
            // Clearing takes as long as the table was at its largest.
            timerPositions = new Long2LongHashMap(UNKNOWN);
        }
        timerPositions.clear();
    }

    void clear()
    {
        sessions.forEach(session -> session.isOpen = false);
        sessions.clear();
        byId.clear();
        ofClients.clear();
        gateways.clear();
        gatewayIds.clear();
        pieceLength = 0;
        ownMessages.clear();
        closing.clear();
        timerPositions.clear();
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
        records.add(record(HEAD).putInt(isImport ? IMPORT_VERSION : isDecided ? DECIDED_VERSION : FIRST_VERSION)
            .putLong(position).putLong(term).putLong(timeNs).putLong(nextSessionId)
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
            final byte[] message = new byte[length - OwnMessages.STAMP_LENGTH];
            buffer.getBytes(offset + OwnMessages.STAMP_LENGTH, message);
            return records.add((isDecided ?
                record(STAMPED, message).putLong(buffer.getLong(offset)) : record(MESSAGE, message)).put(message));
        });
        closing.forEach(session -> records.add(record(CLOSING).putLong(session.id())));
        if (isDecided)
        {
            addDecided(records);
        }
        importedTimers.forEach((id, deadline) -> records.add(record(TIMER).putLong(id).putLong(deadline)));
        return records.stream().<DirectBuffer>map(bytes -> new UnsafeBuffer(bytes, 0, bytes.position())).toList();
    }

    private void addDecided(final List<ByteBuffer> records)
    {
        final long[] ids = timerPositions.keySet().stream().mapToLong(Long::longValue).sorted().toArray();
        for (int i = 0; i < ids.length; i++)
        {
            if (0 == i % FEW_TIMERS)
            {
                records.add(record(SET_AT, 2 * Long.BYTES * FEW_TIMERS));
            }
            records.getLast().putLong(ids[i]).putLong(timerPositions.get(ids[i]));
        }
        if (pieceLength > 0)
        {
            records.add(record(PIECE, pieceLength).put(piece.byteArray(), 0, pieceLength));
        }
    }

    private static ByteBuffer record(final int kind, final byte[]... parts)
    {
        return record(kind, Stream.of(parts).mapToInt(part -> part.length).sum());
    }

    private static ByteBuffer record(final int kind, final int variableLength)
    {
        return ByteBuffer.allocate(MAX_FIXED_LENGTH + variableLength).order(LITTLE_ENDIAN).putInt(kind);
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
            case MESSAGE -> ownMessages.add(0, buffer, offset + Integer.BYTES, length - Integer.BYTES);
            case STAMPED -> ownMessages.add(in.getLong(), buffer, offset + in.position(), in.remaining());
            case CLOSING -> close(session(in.getLong()));
            case SET_AT ->
            {
                while (in.hasRemaining())
                {
                    timerPositions.put(in.getLong(), in.getLong());
                }
            }
            case PIECE ->
            {
                pieceLength = in.remaining();
                piece.putBytes(0, in, pieceLength);
            }
            case TIMER -> importedTimers.put(in.getLong(), in.getLong());
            default -> throw foreign();
        }
    }

    private void loadHead(final ByteBuffer in)
    {
        final int version = MAX_FIXED_LENGTH == in.capacity() ? in.getInt() : 0;
        if (version < FIRST_VERSION || version > IMPORT_VERSION)
        {
            throw foreign();
        }
        isDecided = DECIDED_VERSION == version;
        isImport = IMPORT_VERSION == version;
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
