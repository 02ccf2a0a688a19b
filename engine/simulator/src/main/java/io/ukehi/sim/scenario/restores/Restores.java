package io.ukehi.sim.scenario.restores;

import io.ukehi.codecs.entry.SessionCommandEntryEncoder;
import io.ukehi.fencing.FencingToken;
import io.ukehi.internal.consensus.RaftConfig;
import io.ukehi.internal.legacy.LogRules;
import io.ukehi.internal.log.HardStateFile;
import io.ukehi.internal.log.LogConfig;
import io.ukehi.internal.log.SegmentedLog;
import io.ukehi.internal.protocol.EntryType;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.DoubtStore;
import io.ukehi.internal.raft.KeyTerms;
import io.ukehi.internal.raft.Terms;
import io.ukehi.internal.replica.ClientPresence;
import io.ukehi.internal.replica.Replica;
import io.ukehi.internal.replica.ReplicaLimits;
import io.ukehi.internal.replica.ReplicaListener;
import io.ukehi.internal.replica.SessionGate;
import io.ukehi.internal.replica.SessionLimits;
import io.ukehi.internal.replica.SnapshotPolicy;
import io.ukehi.internal.snapshot.SnapshotConfig;
import io.ukehi.internal.snapshot.SnapshotStore;
import io.ukehi.internal.statemachine.EntryHeader;
import io.ukehi.internal.statemachine.SessionState;
import io.ukehi.internal.statemachine.Verdict;
import io.ukehi.log.Durability;
import io.ukehi.sim.SimDisk;
import io.ukehi.sim.SimRandom;
import io.ukehi.sim.Violation;
import io.ukehi.sim.environment.Rule;
import io.ukehi.sim.environment.SimClock;
import io.ukehi.sim.environment.Simulation;
import io.ukehi.statemachine.ClientIdentity;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.statemachine.SnapshotTask;
import io.ukehi.statemachine.StateMachine;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
  * Simulates from one seed what a {@code SimWorld} lacks for request keys: clients with certificates, and clusters that
  * go on from an older copy of a directory. One member runs the production replica, log and snapshots. Its clients use
  * the {@link SessionGate}, and the copy skips terms as after a restore or a recovery of the quorum. Time passes only
  * between requests, so a model knows exactly which keys the member must have.
 */
public final class Restores implements Simulation, ReplicaListener, ClientPresence
{
    /**
     * @param owner       null for a client without a certificate.
     * @param isAgeWanted whether the key was called forgotten at a request without a time.
     */
    private record Kept(String owner, int key, long timeNs, Verdict verdict, long index, boolean isAgeWanted)
    {
        boolean isSeenBy(final String client, final int sought)
        {
            return key == sought && (null == owner || null == client || owner.equals(client));
        }
    }

    private record Copy(SimDisk disk, List<Kept> table, long forgottenNs)
    {
    }

    private static final int STEPS = 80;
    private static final int MAX_CYCLES = 10_000;
    private static final long SECOND_NS = 1_000 * SimClock.MS;
    private static final long YEAR_NS = TimeUnit.DAYS.toNanos(365);
    private static final String[] OWNERS = {"alice", "carol", "alice2", null};

    private final SimRandom random;
    private final long retentionNs;
    /** Whether the procedures take timed terms, or are those of an earlier release. */
    private final boolean isTimed;
    private final List<Copy> copies = new ArrayList<>();
    /** When each key was first sent. */
    private final List<Long> firstSentNs = new ArrayList<>();
    /** All commands that were ever applied, lost ones included. */
    private final List<Kept> applied = new ArrayList<>();
    private final StringBuilder story = new StringBuilder();

    private List<Kept> table = new ArrayList<>();
    private long forgottenNs;
    private long lostNs;
    private long digest;
    private long nowNs = SimClock.EPOCH_NS;
    private SimDisk disk = new SimDisk();
    private SegmentedLog log;
    private SnapshotStore snapshots;
    private Replica replica;

    public Restores(final long seed)
    {
        random = new SimRandom(seed).split(-1);
        // No key is ever exactly as old as the retention.
        retentionNs = random.between(2, 10) * SECOND_NS + SECOND_NS / 2;
        isTimed = 0 == seed % 2;
    }

    @Override
    public void run()
    {
        try
        {
            // The first copy is from before the upgrade to a version with keys.
            start(KeyTerms.NONE, false);
            copy();
            restart(disk, false);
            for (int i = 0; i < STEPS; i++)
            {
                step();
            }
        }
        catch (final RuntimeException | AssertionError thrown)
        {
            throw thrown instanceof Violation violation ? violation : new Violation(thrown.toString(), thrown);
        }
        finally
        {
            if (null != replica)
            {
                replica.stop();
            }
        }
    }

    private void step()
    {
        final int choice = random.nextInt(40);
        switch (choice)
        {
            case 0 -> restart(disk, false);
            case 1 -> restore(copies.get(random.nextInt(copies.size())));
            case 2, 3 -> copy();
            case 4, 5 -> takeSnapshot();
            case 6, 7, 8, 9, 10, 11 -> nowNs += random.between(1, 4) * SECOND_NS;
            default -> request(random.nextInt(OWNERS.length), anyKey(), choice % 2 == 0);
        }
        runUntil(() -> true);
        digest = SimRandom.mix(digest ^ nowNs) + log.lastIndex() * 31 + log.lastTerm();
        while (!table.isEmpty() && nowNs - table.getFirst().timeNs > retentionNs)
        {
            final Kept oldest = table.removeFirst();
            forgottenNs = Verdict.APPLIED == oldest.verdict ? oldest.timeNs : forgottenNs;
        }
        check(replica.keys().count() == table.size(), "a member has each key for the retention, and no longer");
    }

    private int anyKey()
    {
        if (firstSentNs.isEmpty() || 0 == random.nextInt(3))
        {
            firstSentNs.add(nowNs);
        }
        return firstSentNs.size() - 1 - random.nextInt(Math.min(firstSentNs.size(), random.nextBoolean() ? 2 : 10));
    }

    private void request(final int client, final int key, final boolean isSettle)
    {
        final String owner = OWNERS[client];
        final boolean hasTime = random.nextBoolean();
        final long sentNs = firstSentNs.get(key);
        final ByteBuffer body = ByteBuffer.allocate(2 * Long.BYTES + Integer.BYTES).order(LITTLE_ENDIAN);
        if (isSettle)
        {
            body.putLong(hasTime ? sentNs : 0).putLong(hasTime ? nowNs - sentNs : 0).putInt(key);
        }
        else
        {
            body.put((byte)Integer.BYTES).putInt(key);
        }
        final SessionState session = send(client, isSettle ? EntryType.SETTLE : EntryType.KEYED_COMMAND, body.array());
        final Verdict verdict = session.verdict(session.lastSequence());
        final long index = session.replyIndex(session.lastSequence());
        tell(owner + (isSettle ? " settles " : " sends ") + key + (isSettle && hasTime ? " with its time" : "") +
            ": " + verdict);

        final Kept kept = table.stream().filter(other -> other.isSeenBy(owner, key)).findFirst().orElse(null);
        if (null != kept && !(isSettle && kept.isAgeWanted))
        {
            check(index == kept.index && verdict == (Verdict.APPLIED == kept.verdict ? Verdict.REPEATED : kept.verdict),
                "a client finds its own key");
            return;
        }
        check(isSettle ? Verdict.KEY_BARRED == verdict || Verdict.KEY_FORGOTTEN == verdict : Verdict.APPLIED == verdict,
            "a client neither reads nor meets the key of another certificate's name");
        if (null == kept)
        {
            table.add(new Kept(owner, key, nowNs, verdict, index, !hasTime && Verdict.KEY_FORGOTTEN == verdict));
        }
        if (!isSettle)
        {
            applied.add(table.getLast());
        }
        else if (Verdict.KEY_BARRED == verdict)
        {
            // A bar is one name's. A client without a certificate finds it first, also if another name uses the key.
            check(applied.stream().filter(other -> other.isSeenBy(owner, key))
                .allMatch(other -> null != kept && isKeptAfter(kept, other)),
                "a key that was applied, and then lost or forgotten, is not called never applied");
        }
        else
        {
            final long completeSinceNs = Math.max(lostNs, forgottenNs);
            check(hasTime ? sentNs - retentionNs / 2 <= completeSinceNs : 0 != completeSinceNs,
                "a key is called forgotten only if the cluster may have lost or forgotten it");
        }
    }

    private boolean isKeptAfter(final Kept bar, final Kept command)
    {
        return command.index > bar.index && !bar.isSeenBy(command.owner, command.key) && table.stream().anyMatch(
            kept -> kept.index == command.index && kept.key == command.key && Verdict.APPLIED == kept.verdict);
    }

    /** Returns the client's session, whose last reply is that to this entry. */
    private SessionState send(final int client, final int type, final byte[] body)
    {
        final long clientId = client + 1;
        final ClientIdentity identity =
            null == OWNERS[client] ? null : new ClientIdentity(OWNERS[client], ClientIdentity.Role.WRITE);
        runUntil(() -> replica.gate().open(clientId, identity) >= 0);
        final SessionState session = replica.sessions().ofClient(clientId);
        final long sequence = session.lastSequence() + 1;
        final UnsafeBuffer payload = new UnsafeBuffer(new byte[SessionGate.payloadLength(body.length)]);
        new SessionCommandEntryEncoder().wrap(payload, 0)
            .sessionId(session.id()).sequence(sequence).firstUnanswered(sequence);
        payload.putBytes(SessionCommandEntryEncoder.BLOCK_LENGTH, body);
        runUntil(() -> replica.gate().propose(clientId, type, payload, 0, payload.capacity()) >= 0);
        check(session.hasReply(sequence), "every request is answered");
        if (0 == random.nextInt(8))
        {
            // The leader's gate drops a repeated command, so only this reaches the rule for one that is in the log.
            tell("the entry again");
            final Verdict verdict = session.verdict(sequence);
            runUntil(() -> replica.raft().propose(type, payload, 0, payload.capacity()) > 0);
            check(sequence == session.lastSequence() && verdict == session.verdict(sequence),
                "an entry that repeats a command changes nothing");
        }
        return session;
    }

    private void copy()
    {
        tell("copy " + copies.size());
        copies.add(new Copy(disk.afterKill(), List.copyOf(table), forgottenNs));
    }

    private void restore(final Copy copy)
    {
        tell("back to copy " + copies.indexOf(copy));
        table = new ArrayList<>(copy.table);
        forgottenNs = copy.forgottenNs;
        restart(copy.disk, true);
        lostNs = nowNs;
    }

    private void takeSnapshot()
    {
        tell("snapshot");
        final long index = replica.appliedIndex();
        runUntil(() ->
        {
            // A rate limits the writing.
            nowNs += 10 * SimClock.US;
            return replica.snapshotIndex() >= index || !replica.takeSnapshot();
        });
    }

    private void restart(final SimDisk from, final boolean isLoss)
    {
        tell("restart");
        replica.stop();
        disk = from.afterKill();
        nowNs += SECOND_NS;
        start(new KeyTerms(1 << 20, retentionNs), isLoss);
    }

    private void start(final KeyTerms terms, final boolean isLoss)
    {
        final HardStateFile hardState = HardStateFile.open(disk);
        snapshots = SnapshotStore.open(disk, new SnapshotConfig(1, 0, 512, 1));
        log = SegmentedLog.open(disk, new LogConfig().segmentLength(8192).maxPayloadLength(1024)
            .allocationSliceLength(8192).durability(Durability.EVERY).logId(1), () -> nowNs);
        final boolean isRecovery = isLoss && random.nextBoolean();
        // Release 0.4.0 has agreed on no protocol, and counts the time between two terms towards the retention.
        final int protocol = isRecovery && random.nextBoolean() && !isTimed ?
            LogRules.UNNAMED : LogRules.PRESENT;
        skip(LogRules.UNNAMED == protocol ? 0 : nowNs - log.lastClusterTimeNs());
        final RaftConfig config = new RaftConfig(1, 1).committedTo(log.lastIndex());
        if (isLoss)
        {
            final long term = hardState.term() + Terms.skipAfter(hardState.term());
            hardState.store(Math.max(term, isTimed ? Terms.FIRST_TIMED : 0), 0);
        }
        if (isRecovery)
        {
            appendAsRecovery(protocol);
        }
        config.newIdentity = random.nextLong() | 1;
        config.randomSeed = random.nextLong();
        config.keys = terms;
        config.heartbeatIntervalNs = YEAR_NS;
        config.electionTimeoutMinNs = 2 * YEAR_NS;
        config.electionTimeoutMaxNs = 3 * YEAR_NS;
        if (null != snapshots.newest())
        {
            config.configuration(Configuration.decode(snapshots.newest().members()), snapshots.newest().index());
        }
        replica = new Replica(
            config, log, hardState, DoubtStore.NONE,
            snapshots, SnapshotPolicy.BY_HAND,
            message -> false, new Stateless(), new ReplicaLimits(64).withApplyLimit(64).withPendingLimit(64)
                .withSessions(new SessionLimits(8, YEAR_NS, 8, 1024, 1024)).withReadQueueLength(1024)
                .withPendingLength(1024), this);
        replica.start();
        runUntil(() -> replica.gate().isDeciding() && replica.gate().takesKeysAndNames() == terms.areSet());
    }

    /** The time between two terms does not count towards the retention. */
    private void skip(final long gapNs)
    {
        table.replaceAll(kept ->
            new Kept(kept.owner, kept.key, kept.timeNs + gapNs, kept.verdict, kept.index, kept.isAgeWanted));
        forgottenNs += 0 == forgottenNs ? 0 : gapNs;
        lostNs += 0 == lostNs ? 0 : gapNs;
    }

    /** A recovery of the quorum appends an entry with the time of the one before. */
    private void appendAsRecovery(final int protocol)
    {
        tell("as a recovery of the quorum, with protocol " + protocol);
        final long term = log.lastTerm() + Terms.skipAfter(log.lastTerm());
        final UnsafeBuffer payload =
            new UnsafeBuffer(Configuration.ofVoters(1).withProtocol(protocol).toBytes());
        for (int i = 0; log.append(EntryType.CONFIGURATION, term, FencingToken.of(term, 1), log.lastClusterTimeNs(),
            payload, 0, payload.capacity()) < 0; i++)
        {
            check(i < MAX_CYCLES, "the log takes an entry");
            log.flusher().doWork();
        }
        log.flush();
    }

    /** Runs cycles until a step succeeds, and then until all work is done. */
    private void runUntil(final BooleanSupplier step)
    {
        boolean isDone = false;
        for (int i = 0; i < MAX_CYCLES; i++)
        {
            replica.onCycle(nowNs, nowNs);
            isDone = isDone || step.getAsBoolean();
            final int workCount = replica.gate().doWork(nowNs, this) + replica.doWork() + log.flusher().doWork() +
                snapshots.worker().doWork();
            if (isDone && 0 == workCount && replica.appliedIndex() == log.lastIndex())
            {
                return;
            }
        }
        check(false, "liveness: a member that is alone comes to rest");
    }

    private void check(final boolean holds, final String rule)
    {
        Rule.check(holds, rule, 1, replica.appliedIndex());
    }

    private void tell(final String what)
    {
        story.append("\n  ").append((nowNs - SimClock.EPOCH_NS) / SECOND_NS).append(" s: ").append(what);
    }

    @Override
    public String describe()
    {
        return "request keys with a retention of " + retentionNs / SimClock.MS + " ms" + story;
    }

    @Override
    public long digest()
    {
        return digest;
    }

    @Override
    public boolean isPresent(final long clientId)
    {
        return true;
    }

    @Override
    public void onCommitted(
        final EntryHeader header,
        final DirectBuffer reply,
        final int offset,
        final int length,
        final boolean isProposedHere)
    {
    }

    @Override
    public void onRefused(final int fromId, final String reason)
    {
        throw new Violation("a member without peers refuses nothing: " + reason);
    }

    /** Only the engine's state matters here. */
    private static final class Stateless implements StateMachine
    {
        @Override
        public void onCommand(
            final CommandHeader header,
            final DirectBuffer buffer,
            final int offset,
            final int length,
            final Reply reply)
        {
        }

        @Override
        public SnapshotTask onTakeSnapshot()
        {
            return writer -> true;
        }

        @Override
        public SnapshotLoader onLoadSnapshot()
        {
            return (buffer, offset, length) -> {};
        }
    }
}
