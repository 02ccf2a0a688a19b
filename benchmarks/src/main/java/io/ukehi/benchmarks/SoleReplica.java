package io.ukehi.benchmarks;

import io.ukehi.codecs.entry.SessionCommandEntryEncoder;
import io.ukehi.internal.checks.CheckPolicy;
import io.ukehi.internal.consensus.RaftConfig;
import io.ukehi.internal.log.LogConfig;
import io.ukehi.internal.log.SegmentedLog;
import io.ukehi.internal.protocol.EntryType;
import io.ukehi.internal.raft.DoubtStore;
import io.ukehi.internal.raft.KeyTerms;
import io.ukehi.internal.raft.PeerSender;
import io.ukehi.internal.replica.Replica;
import io.ukehi.internal.replica.ReplicaLimits;
import io.ukehi.internal.replica.ReplicaListener;
import io.ukehi.internal.replica.SessionLimits;
import io.ukehi.internal.replica.SnapshotPolicy;
import io.ukehi.internal.snapshot.SnapshotStore;
import io.ukehi.internal.statemachine.EntryHeader;
import io.ukehi.internal.statemachine.SessionState;
import io.ukehi.log.Durability;
import io.ukehi.raft.Role;
import io.ukehi.statemachine.StateMachine;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * A replica that is alone in its group, with its log in memory and with sessions of clients. It does what a node does
 * with a command that has arrived, without network, disk and threads.
 */
final class SoleReplica implements ReplicaListener
{
    /** The number of bytes before the user's payload in a session's command. */
    static final int BLOCK_LENGTH = SessionCommandEntryEncoder.BLOCK_LENGTH;

    static final long KEY_RETENTION_NS = 2_000_000_000L;

    private static final long KEY_LIMIT = 1L << 30;
    private static final long CHECK_INTERVAL_NS = 1_000_000_000L;
    /** A busy member writes a snapshot in slices of four times the log of a cycle. */
    private static final int SLICE_LENGTH = 192 * 1024;
    private static final int ID = 1;
    private static final int SEGMENT_LENGTH = 64 * 1024 * 1024;
    private static final int MAX_REPLY_LENGTH = 64 * 1024;
    private static final int CYCLES_LIMIT = 10_000;
    private static final long CYCLE_NS = 1_000;

    private final SessionLimits sessionLimits;
    private final MemoryStorage storage = new MemoryStorage();
    private final SegmentedLog log;
    private final MemoryHardState vote = new MemoryHardState();
    private Replica replica;
    private long nowNs;
    private long committed;
    private long repeated;
    private long replyHash;
    private boolean isLikeAMember;
    private long openedSessionId;

    /** @param sessionCount sessions there may be. */
    SoleReplica(final int sessionCount)
    {
        final SessionLimits usual = SessionLimits.DEFAULT;
        sessionLimits = new SessionLimits(sessionCount, Long.MAX_VALUE / 2, usual.replyLimit(),
            usual.replyBytesLimit(), usual.inflightBytes());
        log = SegmentedLog.open(storage,
            new LogConfig().segmentLength(SEGMENT_LENGTH).durability(Durability.ASYNC).logId(ID), () -> nowNs);
    }

    /** Gives the next replica what a node has by default: request keys, checks, and the machine's longest reply. */
    SoleReplica likeAMember()
    {
        isLikeAMember = true;
        return this;
    }

    /** Creates a replica with an empty state over the present log, and does not start it. */
    Replica newReplica(final StateMachine stateMachine)
    {
        return newReplica(stateMachine, SnapshotStore.inMemory());
    }

    Replica newReplica(final StateMachine stateMachine, final SnapshotStore store)
    {
        final RaftConfig config = new RaftConfig(ID, ID).committedTo(log.lastIndex());
        ReplicaLimits limits = new ReplicaLimits(
            Math.max(MAX_REPLY_LENGTH, isLikeAMember ? stateMachine.maxReplyLength() : 0)).withSessions(sessionLimits);
        SnapshotPolicy policy = SnapshotPolicy.BY_HAND;
        if (isLikeAMember)
        {
            config.newIdentity = ID;
            config.keys = new KeyTerms(KEY_LIMIT, KEY_RETENTION_NS);
            limits = limits.with(CheckPolicy.every(CHECK_INTERVAL_NS));
            policy = policy.keeping(0, 0).withSliceLength(SLICE_LENGTH);
        }
        replica = new Replica(config, log, vote, DoubtStore.NONE, store, policy, noPeers(), stateMachine, limits, this);
        return replica;
    }

    private static PeerSender noPeers()
    {
        return message ->
        {
            throw new IllegalStateException("there is nobody to send to: " + message.type);
        };
    }

    Replica replica()
    {
        return replica;
    }

    /** Elects itself. */
    void lead()
    {
        for (int i = 0; Role.LEADER != replica.raft().role() || replica.appliedIndex() < log.lastIndex(); i++)
        {
            if (i > CYCLES_LIMIT)
            {
                throw new IllegalStateException("no leader");
            }
            nowNs += 1_000_000;
            cycle();
        }
        // A new leader takes no entry until it has raised the state machine version, in its next cycle.
        cycle();
        settle();
    }

    /** Opens a client's session, and returns its id. */
    long open(final long clientId)
    {
        openedSessionId = 0;
        replica.gate().open(clientId);
        settle();
        if (0 == openedSessionId)
        {
            throw new IllegalStateException("no session for client " + clientId);
        }
        return openedSessionId;
    }

    /** Begins a cycle. */
    void begin()
    {
        begin(CYCLE_NS);
    }

    /** Begins a cycle, a given time after the last one. */
    void begin(final long elapsedNs)
    {
        nowNs += elapsedNs;
        replica.onCycle(nowNs, nowNs);
    }

    /** Runs a whole cycle, and the work of the log's flusher. */
    void cycle()
    {
        begin();
        replica.doWork();
        log.flusher().doWork();
    }

    /** Applies all that was proposed. */
    void settle()
    {
        while (replica.appliedIndex() < log.lastIndex())
        {
            cycle();
        }
    }

    /** As {@link #settle}, but without the work of the flusher, and while time stands still. */
    void applyAll()
    {
        while (replica.appliedIndex() < log.lastIndex())
        {
            replica.doWork();
        }
    }

    /**
     * Proposes a command of a session.
     *
     * @param payload  its first {@link #BLOCK_LENGTH} bytes are filled in here.
     * @param sequence the command's number. The client has the replies to all earlier commands.
     * @return as {@link io.ukehi.internal.replica.SessionGate#propose}.
     */
    long propose(
        final long clientId, final long sessionId, final long sequence, final UnsafeBuffer payload, final int length)
    {
        return propose(clientId, sessionId, sequence, sequence, payload, length);
    }

    /** The same, for a client that lacks the replies from {@code firstUnanswered} on. */
    long propose(
        final long clientId,
        final long sessionId,
        final long sequence,
        final long firstUnanswered,
        final UnsafeBuffer payload,
        final int length)
    {
        return propose(EntryType.SESSION_COMMAND, clientId, sessionId, sequence, firstUnanswered, payload, length);
    }

    /** The same, for any type of entry that a session numbers. */
    long propose(
        final int type,
        final long clientId,
        final long sessionId,
        final long sequence,
        final long firstUnanswered,
        final UnsafeBuffer payload,
        final int length)
    {
        payload.putLong(SessionCommandEntryEncoder.sessionIdEncodingOffset(), sessionId, LITTLE_ENDIAN);
        payload.putLong(SessionCommandEntryEncoder.sequenceEncodingOffset(), sequence, LITTLE_ENDIAN);
        payload.putLong(SessionCommandEntryEncoder.firstUnansweredEncodingOffset(), firstUnanswered, LITTLE_ENDIAN);
        return replica.gate().propose(clientId, type, payload, 0, BLOCK_LENGTH + length);
    }

    /** Purges the applied entries, and lets the flusher make the next segment. Call it outside the measurement. */
    void makeRoom()
    {
        log.purgeTo(replica.appliedIndex());
        for (int i = 0; i < CYCLES_LIMIT && log.flusher().doWork() > 0; i++)
        {
            log.flush();
        }
    }

    /** Commands that were proposed here and are applied. */
    long committed()
    {
        return committed;
    }

    /** Of all replies, if the replica is {@linkplain #likeAMember like a member}. */
    long replyHash()
    {
        return replyHash;
    }

    /** Commands whose reply was at hand. */
    long repeated()
    {
        return repeated;
    }

    void close()
    {
        replica.stop();
        log.abandon();
        storage.close();
    }

    @Override
    public void onCommitted(
        final EntryHeader header, final DirectBuffer reply, final int offset, final int length,
        final boolean isProposedHere)
    {
        committed++;
        replyHash = isLikeAMember ? 31 * replyHash + hashOf(reply, offset, length) : 0;
    }

    /** The measured time includes this hash, and each release must spend the same time on it. */
    private static long hashOf(final DirectBuffer reply, final int offset, final int length)
    {
        long hash = length;
        for (int at = 0; at < length; at += Long.BYTES)
        {
            // The buffer of a reply is as long as the longest one, so it has room for the last word.
            final int spareBits = Byte.SIZE * Math.max(0, at + Long.BYTES - length);
            hash = 31 * hash + (reply.getLong(offset + at, LITTLE_ENDIAN) << spareBits >>> spareBits);
        }
        return hash;
    }

    @Override
    public void onRepeated(final SessionState session, final long sequence)
    {
        if (isLikeAMember)
        {
            // The digest of the sessions has the verdict.
            return;
        }
        repeated += session.replyBuffer().getByte(session.replyOffset(sequence)) >= 0 ? 1 : 0;
    }

    @Override
    public void onSessionOpened(final long clientId, final SessionState session)
    {
        openedSessionId = session.id();
    }

    @Override
    public void onRecovered()
    {
        // The benchmark polls for this instead.
    }

    @Override
    public void onRoleChange(final Role role, final long term, final int leaderId)
    {
        // The benchmark polls for this instead.
    }

    @Override
    public void onSuperseded(final long sessionId, final long correlationId)
    {
        throw new IllegalStateException("nobody else leads");
    }

    @Override
    public void onAbandoned(final long sessionId, final long correlationId)
    {
        // It is closed.
    }

    @Override
    public void onMalformed(final long index, final long term, final int payloadLength)
    {
        throw new IllegalStateException("malformed: " + index);
    }

    @Override
    public void onRefused(final int fromId, final String reason)
    {
        throw new IllegalStateException(reason);
    }
}
