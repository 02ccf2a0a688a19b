package io.ukehi.testkit;

import io.ukehi.codecs.client.Consistency;
import io.ukehi.codecs.client.QueryCode;
import io.ukehi.codecs.entry.SessionCommandEntryEncoder;
import io.ukehi.internal.assertion.Invariant;
import io.ukehi.internal.consensus.RaftConfig;
import io.ukehi.internal.log.HardStateFile;
import io.ukehi.internal.log.LogConfig;
import io.ukehi.internal.log.SegmentedLog;
import io.ukehi.internal.protocol.CommandLength;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.DoubtStore;
import io.ukehi.internal.raft.KeyTerms;
import io.ukehi.internal.replica.Replica;
import io.ukehi.internal.replica.ReplicaLimits;
import io.ukehi.internal.replica.ReplicaListener;
import io.ukehi.internal.replica.SessionLimits;
import io.ukehi.internal.replica.SnapshotPolicy;
import io.ukehi.internal.snapshot.SnapshotStore;
import io.ukehi.internal.statemachine.ClaimResult;
import io.ukehi.internal.statemachine.CommandLayout;
import io.ukehi.internal.statemachine.Decider;
import io.ukehi.internal.statemachine.EngineServices;
import io.ukehi.internal.statemachine.EntryHeader;
import io.ukehi.internal.statemachine.MachineLayers;
import io.ukehi.internal.statemachine.SenderClaim;
import io.ukehi.internal.statemachine.SenderState;
import io.ukehi.internal.statemachine.SessionState;
import io.ukehi.internal.statemachine.Timers;
import io.ukehi.internal.statemachine.Verdict;
import io.ukehi.internal.storage.ScratchStorage;
import io.ukehi.log.Durability;
import io.ukehi.raft.Role;
import io.ukehi.statemachine.ForwardingStateMachine;
import io.ukehi.statemachine.QueryFailedException;
import io.ukehi.statemachine.Services;
import io.ukehi.statemachine.StateMachine;
import io.ukehi.statemachine.StateMachineException;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/** A cluster of one with the engine's own replica, log and snapshots. It has no files, no threads and no clock. */
final class MemberInMemory<M extends StateMachine> implements ReplicaListener
{
    /** In place of a version: the highest one that the state machine knows. */
    static final int HIGHEST = Integer.MAX_VALUE;

    /** The remedy if a machine that {@link #hasTables()} loses something in a snapshot. */
    static final String KEEP_IN_TABLES = "A snapshot has only the tables, so a value in any other field is lost at a " +
        "restart, and differs between the members. Keep it in a table";

    private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");
    /**
     * A leader appends the next entry for timers when it has applied the last one, which takes some milliseconds.
     * Recorded histories depend on this number, so it must never change.
     */
    private static final long TIMER_WINDOW_NS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int MAX_LENGTH = CommandLength.DEFAULT;
    private static final int HEADER_LENGTH = SessionCommandEntryEncoder.BLOCK_LENGTH;
    private static final long QUERY_CLIENT_ID = 1;
    /** The default retention of a node. */
    private static final KeyTerms KEYS = new KeyTerms(1L << 30, TimeUnit.HOURS.toNanos(1));
    /** No election and no heartbeat is due while a test lets time pass. */
    private static final long YEAR_NS = TimeUnit.DAYS.toNanos(365);
    /** The client sends no keep-alives, so its session must not expire. */
    private static final SessionLimits SESSIONS = new SessionLimits(1, 100 * YEAR_NS, 1024, 1 << 30, 1 << 30);
    private static final int MAX_IDLE_CYCLES = 100_000;
    private static final int MAX_SNAPSHOT_ATTEMPTS = 20;
    private static final Pattern FAILED_CALL = Pattern.compile("threw from (.+?) at index ");

    private final Supplier<M> factory;
    private final ScratchStorage storage = new ScratchStorage();
    private final HardStateFile hardState = HardStateFile.open(storage);
    private final SnapshotStore snapshots = SnapshotStore.inMemory();
    private final SegmentedLog log;
    /** What the state machine has reported, except while it replayed the log. */
    final List<Throwable> reports = new ArrayList<>();
    /** The state machine version in force. */
    int version;
    private int maxVersion;
    private Timers timers;
    M machine;
    Replica replica;
    /** The wall clock. The monotonic clock is ahead of it by the time that snapshots have taken. */
    long nowNs;
    private long writingNs;
    /** Id of the client's session; 0 while it has none. */
    long sessionId;
    /** Of the state machine after the last start, before the new term, which may change its state. */
    long recoveredDigest;
    private boolean isShutOut;
    private long clientId = 1;
    /** The sender's name that the client holds; null for none. */
    private String senderName;
    private byte[] answer;
    /** Thrown after the cycle, so that the replica can go on. */
    private QueryFailedException queryFailure;

    MemberInMemory(final Supplier<M> factory)
    {
        this.factory = factory;
        nowNs = ChronoUnit.NANOS.between(Instant.EPOCH, START);
        log = SegmentedLog.open(storage, new LogConfig().segmentLength(2 * 1024 * 1024)
            .maxPayloadLength(HEADER_LENGTH + MAX_LENGTH).durability(Durability.ASYNC).logId(1), () -> nowNs);
    }

    /** Starts a new state machine from the newest snapshot, if there is one, and the log. */
    MemberInMemory<M> start(final int upToVersion)
    {
        maxVersion = upToVersion;
        final RaftConfig config = new RaftConfig(1, 1).committedTo(log.lastIndex());
        config.newIdentity = 1;
        config.keys = KEYS;
        config.maxCommandLength = MAX_LENGTH;
        config.heartbeatIntervalNs = YEAR_NS;
        config.electionTimeoutMinNs = 2 * YEAR_NS;
        config.electionTimeoutMaxNs = 3 * YEAR_NS;
        if (null != snapshots.newest())
        {
            config.configuration(
                Configuration.decode(snapshots.newest().members()), snapshots.newest().index());
        }
        machine = Objects.requireNonNull(factory.get(), "the factory of state machines returned null");
        machine.onMemoryPlan(1, 0);
        checkVersion(upToVersion);
        replica = new Replica(
            config, log, hardState, DoubtStore.NONE,
            snapshots, SnapshotPolicy.BY_HAND,
            message -> false, new HeldMachine(),
            new ReplicaLimits(Math.max(MAX_LENGTH, machine.maxReplyLength())).withSessions(SESSIONS), this).rejoining();
        replica.claimMachine();
        replica.checkEachCall();
        try
        {
            replica.start();
            runUntil(() -> Role.LEADER == replica.raft().role());
        }
        catch (final Throwable thrown)
        {
            CloseHelper.quietClose(this::stop);
            throw thrown;
        }
        return this;
    }

    void checkVersion(final int wanted)
    {
        if (HIGHEST != wanted && (wanted < machine.lowestRulesVersion() || wanted > machine.rulesVersion()))
        {
            throw new IllegalArgumentException("the state machine runs the versions " + machine.lowestRulesVersion() +
                " to " + machine.rulesVersion() + ", but not the version " + wanted);
        }
    }

    /** Holds the version back, as an older member does, and shows the engine's timers. */
    private final class HeldMachine extends ForwardingStateMachine
    {
        HeldMachine()
        {
            super(machine);
        }

        @Override
        public int rulesVersion()
        {
            return Math.min(maxVersion, super.rulesVersion());
        }

        @Override
        public void onRulesVersion(final int inForce)
        {
            version = inForce;
            super.onRulesVersion(inForce);
        }

        /** An exception is a bug, so it ends the test even if a node would go on. */
        @Override
        public boolean undoCallback()
        {
            return false;
        }

        @Override
        public void onStart(final Services services)
        {
            timers = ((EngineServices)services).decideBy(Decider.NONE).timers;
            super.onStart(services);
        }
    }

    void restart(final int upToVersion)
    {
        replica.stop();
        start(upToVersion);
    }

    /** Stops the state machine. Further calls do nothing. */
    void stop()
    {
        if (null != replica)
        {
            replica.stop();
        }
    }

    /** Stops all members, also if one of them throws. */
    static void stopAll(final List<? extends MemberInMemory<?>> members)
    {
        CloseHelper.closeAll(members.stream().<AutoCloseable>map(member -> member::stop).toList());
    }

    /** Whether the state machine, or one that it wraps, keeps its state in tables and so has no snapshot code. */
    boolean hasTables()
    {
        return MachineLayers.of(machine).stream().anyMatch(layer ->
            "io.ukehi.table".equals(MachineLayers.implementerOf(layer, "onLoadSnapshot").getPackageName()));
    }

    /** Sessions and keys are left out, because they keep replies. */
    long digestOfTimersAndMessages()
    {
        return replica.engineDigest() - replica.sessions().digest() - replica.keys().digest();
    }

    @Override
    public void onReported(final Throwable problem)
    {
        if (!replica.isRecovering() || 0 == log.lastIndex())
        {
            reports.add(problem);
        }
    }

    /** Sends an entry of the {@link CommandLayout} with the bytes after its block. Returns how it has ended. */
    Result apply(final int type, final byte[] head, final byte[] command)
    {
        if (head.length + command.length > MAX_LENGTH)
        {
            throw new IllegalArgumentException(
                "a command has at most " + MAX_LENGTH + " bytes: " + (head.length + command.length));
        }
        if (isShutOut)
        {
            closeSession();
        }
        if (0 == sessionId)
        {
            openSession();
        }

        final SessionState session = replica.sessions().get(sessionId);
        final long sequence = session.lastSequence() + 1;
        final UnsafeBuffer payload = new UnsafeBuffer(new byte[HEADER_LENGTH + head.length + command.length]);
        new SessionCommandEntryEncoder().wrap(payload, 0).sessionId(sessionId).sequence(sequence)
            .firstUnanswered(sequence);
        payload.putBytes(HEADER_LENGTH, head);
        payload.putBytes(HEADER_LENGTH + head.length, command);
        runUntil(() -> replica.gate().propose(clientId, type, payload, 0, payload.capacity()) >= 0);
        Invariant.check(session.hasReply(sequence), "a command is applied", sequence);
        return resultOf(session, sequence);
    }

    /** A kept reply. Its number is 0 unless a sender has given it one. */
    record Result(Verdict verdict, long number, long index, long token, byte[] reply)
    {
    }

    private static Result resultOf(final SessionState session, final long sequence)
    {
        final int numberLength = null == session.sender() ? 0 : SessionState.NUMBER_LENGTH;
        final int offset = session.replyOffset(sequence);
        final byte[] reply = new byte[session.replyLength(sequence) - numberLength];
        session.replyBuffer().getBytes(offset + numberLength, reply);
        return new Result(
            session.verdict(sequence), 0 == numberLength ? 0 : session.replyBuffer().getLong(offset, LITTLE_ENDIAN),
            session.replyIndex(sequence), session.replyToken(sequence), reply);
    }

    private void openSession()
    {
        final SenderState holder = null == senderName ? null : replica.sessions().senders().get(senderName);
        final SenderClaim claim = null == senderName ? null :
            new SenderClaim(senderName, "the tester", clientId, null == holder ? 0 : holder.holderId());
        runUntil(() -> replica.gate().open(clientId, null, claim) >= 0);
        Invariant.check(0 != sessionId, "the tester gets a session", clientId);
    }

    /** The client ends, and another one takes a sender's name. Returns the kept replies of that name. */
    List<Result> takeName(final String name)
    {
        closeSession();
        clientId++;
        senderName = name;
        openSession();
        final SessionState session = replica.sessions().get(sessionId);
        return LongStream.rangeClosed(session.firstUnanswered(), session.lastSequence())
            .mapToObj(sequence -> resultOf(session, sequence)).toList();
    }

    boolean hasName()
    {
        return null != senderName;
    }

    /** Says how the digests of another member differ. Returns null if they are the same. */
    String differenceTo(final MemberInMemory<?> other)
    {
        if (replica.engineDigest() != other.replica.engineDigest())
        {
            return "messages or timers differ";
        }
        return replica.stateDigest() == other.replica.stateDigest() ? null : "states differ";
    }

    @Override
    public void onClaimed(final long ofClientId, final ClaimResult result, final SenderState sender)
    {
        sessionId = ClaimResult.OK == result ? sender.session().id() : 0;
    }

    byte[] query(final byte[] query)
    {
        answer = null;
        queryFailure = null;
        check(replica.query(
            QUERY_CLIENT_ID, 1, Consistency.STALE, Long.MAX_VALUE, new UnsafeBuffer(query), 0, query.length));
        runUntil(() -> null != answer);
        if (null != queryFailure)
        {
            throw queryFailure;
        }
        return answer;
    }

    private static void check(final QueryCode code)
    {
        if (QueryCode.ANSWERED != code)
        {
            throw new AssertionError("the query was not answered: " + code);
        }
    }

    /** Lets time pass up to an instant, and fires timers that are due close together in one entry. */
    void advanceTo(final long untilNs)
    {
        while (nowNs < untilNs)
        {
            final long dueNs = nowNs + Math.clamp(replica.quietUntilNs() - nowNs - writingNs, 1, untilNs - nowNs);
            jumpTo(dueNs + spreadOfNextTimers(Math.min(TIMER_WINDOW_NS, untilNs - dueNs)));
        }
    }

    /** The time from the first deadline to the last one that follows within a window. */
    private long spreadOfNextTimers(final long windowNs)
    {
        final long firstNs = timers.earliestNs();
        final long[] lastNs = {firstNs};
        timers.visitDue(Math.min(firstNs, Timers.NEVER - windowNs) + windowNs, Integer.MAX_VALUE, (id, deadlineNs) ->
        {
            lastNs[0] = deadlineNs;
            return true;
        });
        return lastNs[0] - firstNs;
    }

    void jumpTo(final long untilNs)
    {
        nowNs = untilNs;
        runUntil(() -> true);
    }

    /** Takes a snapshot before a restart. Returns false if the state machine has none. */
    boolean takeSnapshot()
    {
        // Writing is limited by a rate, so time must pass. A follower fires no timers meanwhile.
        replica.raft().stepDown();
        final long index = replica.appliedIndex();
        final int[] attemptCount = {0};
        runUntil(() ->
        {
            writingNs += TimeUnit.MILLISECONDS.toNanos(1);
            if (replica.snapshotTakenBytes() < 0 && ++attemptCount[0] > MAX_SNAPSHOT_ATTEMPTS)
            {
                throw new AssertionError("the state machine's snapshot task fails at every attempt");
            }
            return replica.snapshotIndex() >= index || !replica.takeSnapshot();
        });
        return replica.snapshotIndex() >= index;
    }

    /** Runs cycles until a step succeeds, and then until all work is done. */
    void runUntil(final BooleanSupplier step)
    {
        boolean isDone = false;
        for (int idleCount = 0; idleCount < MAX_IDLE_CYCLES; idleCount++)
        {
            replica.onCycle(nowNs + writingNs, nowNs);
            isDone = isDone || step.getAsBoolean();
            final int workCount = runReplica() + log.flusher().doWork() + snapshots.worker().doWork();
            if (isDone && 0 == workCount && replica.isQuiet())
            {
                return;
            }
            idleCount = workCount > 0 ? 0 : idleCount;
        }
        throw new AssertionError("the replica makes no progress at index " + replica.appliedIndex());
    }

    /** Replaces the advice for operators, which is of no use in a test. */
    private int runReplica()
    {
        try
        {
            return replica.doWork();
        }
        catch (final StateMachineException ex)
        {
            final Matcher call = FAILED_CALL.matcher(ex.getMessage());
            throw !call.find() ? ex : new StateMachineException(call.group(1), ex.index(), ex.term(), ex.getCause(),
                "Correct the state machine. An exception ends a test, even if the call would fail alone in a cluster");
        }
    }

    @Override
    public void onCommitted(
        final EntryHeader header,
        final DirectBuffer reply,
        final int offset,
        final int length,
        final boolean isProposedHere)
    {
        answer = new byte[length];
        reply.getBytes(offset, answer);
    }

    @Override
    public void onQuery(
        final long clientId,
        final long correlationId,
        final QueryCode code,
        final long index,
        final DirectBuffer reply,
        final int offset,
        final int length)
    {
        if (QueryCode.FAILED != code)
        {
            check(code);
        }
        onCommitted(null, reply, offset, length, true);
    }

    @Override
    public void onQueryFailed(final QueryFailedException failure)
    {
        queryFailure = failure;
    }

    @Override
    public void onSessionOpened(final long ofClientId, final SessionState session)
    {
        sessionId = session.id();
    }

    @Override
    public void onSessionClosed(final SessionState session, final boolean isExpired)
    {
        sessionId = 0;
        isShutOut = false;
    }

    @Override
    public void onShutOut(final SessionState session)
    {
        isShutOut = true;
    }

    @Override
    public void onRecovered()
    {
        recoveredDigest = machine.stateDigest();
    }

    void closeSession()
    {
        runUntil(() -> replica.gate().close(clientId, false) >= 0);
    }

    @Override
    public void onRefused(final int fromId, final String reason)
    {
        throw new IllegalStateException("a member without peers has refused a message: " + reason);
    }
}
