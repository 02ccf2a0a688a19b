package io.ukehi.sim;

import io.ukehi.fencing.FencingToken;
import io.ukehi.internal.checks.CheckPolicy;
import io.ukehi.internal.checks.EntryRange;
import io.ukehi.internal.consensus.RaftConfig;
import io.ukehi.internal.log.LogConfig;
import io.ukehi.internal.log.SegmentedLog;
import io.ukehi.internal.raft.ClusterListener;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.DifferentStateException;
import io.ukehi.internal.raft.KeyTerms;
import io.ukehi.internal.replica.MemberDirectory;
import io.ukehi.internal.replica.Replica;
import io.ukehi.internal.replica.ReplicaLimits;
import io.ukehi.internal.replica.ReplicaListener;
import io.ukehi.internal.replica.SessionLimits;
import io.ukehi.internal.replica.SnapshotStart;
import io.ukehi.internal.snapshot.SnapshotConfig;
import io.ukehi.internal.snapshot.SnapshotStore;
import io.ukehi.internal.statemachine.EntryHeader;
import io.ukehi.internal.statemachine.SessionState;
import io.ukehi.internal.statemachine.SkippedCall;
import io.ukehi.internal.statemachine.Verdict;
import io.ukehi.internal.transport.DropCounters;
import io.ukehi.internal.transport.PeerAdapter;
import io.ukehi.internal.transport.PeerLink;
import io.ukehi.internal.transport.PeerPublisher;
import io.ukehi.log.Durability;
import io.ukehi.log.StorageException;
import io.ukehi.raft.Role;
import io.ukehi.statemachine.StateMachineException;
import java.util.List;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A member of {@link Upgrades} over all its runs: a disk, a release, settings, and perhaps a running replica. */
final class UpgradeMember implements ReplicaListener, PeerLink, SimDiskFaults
{
    static final long ELECTION_MAX_NS = 120 * SimSettings.MS;
    static final int SEGMENT_LENGTH = 8192;

    private static final long HEARTBEAT_NS = 20 * SimSettings.MS;
    private static final SessionLimits SESSIONS = new SessionLimits(4, 1_000_000 * SimSettings.MS, 4, 1024, 1024);

    final int id;
    /** What the next start uses. */
    Release release;
    EntryRange accepted = EntryRange.NONE;
    String skipped = "";
    long startDueNs;

    /** Null while the member is down. */
    Replica replica;
    UpgradeRules rules;
    /** Why the last run has stopped by itself; null if it has not. */
    String stopMessage;
    boolean isSnapshotRequested;
    boolean hasReportedReplies;
    long firstLeaderCommitIndex;
    /** The power fails after so many more operations of the disk; negative if it does not. */
    int operationsLeft = -1;

    private final Upgrades world;
    private final SimRandom random;
    private SimDisk disk = new SimDisk().faults(this);
    private SegmentedLog log;
    private SnapshotStore store;
    private PeerAdapter adapter;
    private long bootId = 1;
    private long introductionDueNs;

    UpgradeMember(final Upgrades world, final int id, final SimRandom random)
    {
        this.world = world;
        this.id = id;
        this.random = random;
    }

    boolean isReady()
    {
        return null != replica && !replica.isRecovering();
    }

    boolean isLeader()
    {
        return isReady() && Role.LEADER == replica.raft().role();
    }

    boolean accepts(final long index)
    {
        return accepted.from() <= index && index <= accepted.to();
    }

    boolean skips(final long index, final int call)
    {
        return skipped.contains("%s.%s-%08x".formatted(index, call, log.frameCrcAt(index)));
    }

    private void start()
    {
        world.say("member " + id + " starts " + release + " " + skipped);
        final int[] ids = IntStream.rangeClosed(1, world.members.size()).toArray();
        final MemberDirectory directory = MemberDirectory.open(disk, 0, 0, id, id, new LogConfig()
            .segmentLength(SEGMENT_LENGTH).pageLength(1024).maxPayloadLength(512).durability(Durability.BATCH)
            .allocationSliceLength(SEGMENT_LENGTH).hasPeers(ids.length > 1).bootId(bootId), world::timeNs);
        log = directory.log();
        store = SnapshotStore.open(disk, new SnapshotConfig(0, 0, 512, 1));
        final RaftConfig config = raftConfig(ids, SnapshotStart.reconcile(store, log));
        config.logId = directory.logId();

        rules = new UpgradeRules(world, this, log);
        final Ledger ledger = rules.ledger;
        final ReplicaLimits limits =
            new ReplicaLimits(random.between(4, 64), 64, 64, FencingToken.MAX_PART, SESSIONS, 1024, 64 * 1024)
            .with(new CheckPolicy(world.checkIntervalNs, accepted, SkippedCall.parse(skipped), () -> ledger.workNs));
        replica = new Replica(config, log, directory.hardState(), directory.doubt(), new PeerPublisher(0, 0, id, this),
            ledger.new Program(), limits, this)
            .snapshots(store, world.snapshots).cluster(directory.cluster(), ClusterListener.NOBODY);
        adapter = new PeerAdapter(0, 0, id, ids, replica.raft(), new DropCounters())
            .introductions(replica.raft()::onIntroduction);
        stopMessage = null;
        isSnapshotRequested = false;
        hasReportedReplies = false;
        firstLeaderCommitIndex = 0;
        replica.start();
        rules.observe();
    }

    private RaftConfig raftConfig(final int[] ids, final long snapshotIndex)
    {
        final RaftConfig config =
            new RaftConfig(id, ids).committedTo(Math.max(snapshotIndex, log.recovery().commitIndex()));
        if (snapshotIndex > 0)
        {
            config.configuration(Configuration.decode(store.newest().members()), snapshotIndex);
        }
        config.electionTimeoutMinNs = ELECTION_MAX_NS / 2;
        config.electionTimeoutMaxNs = ELECTION_MAX_NS;
        config.heartbeatIntervalNs = HEARTBEAT_NS;
        config.introductionIntervalNs = 2 * HEARTBEAT_NS;
        config.randomSeed = random.nextLong();
        config.runId = random.nextLong() | 1;
        config.newIdentity = 1;
        config.address = "member:" + id;
        config.keys = new KeyTerms(64 * 1024, SESSIONS.timeoutNs());
        // A member that catches up gets an entry long before the record about it.
        config.maxAppendBytes = random.between(64, 512);
        config.maxInflightMessages = random.between(2, 8);
        return config;
    }

    /** Ends the run, if there is one. The next one begins after a pause. */
    void end(final boolean isPowerCut, final long pauseNs)
    {
        world.say(this + (isPowerCut ? " loses power" : " ends"));
        operationsLeft = -1;
        if (null != replica)
        {
            replica.stop();
            replica = null;
        }
        bootId += isPowerCut ? 1 : 0;
        disk = (isPowerCut ? disk.handOverAfterPowerCut(random) : disk.handOver()).faults(this);
        startDueNs = world.timeNs() + pauseNs;
    }

    /** Starts the member if that is due, and runs a cycle with the messages that have arrived. */
    void step(final List<byte[]> messages)
    {
        try
        {
            if (null == replica && world.timeNs() >= startDueNs)
            {
                start();
            }
            if (null != replica)
            {
                cycle(messages);
            }
        }
        catch (final DifferentStateException | StateMachineException stop)
        {
            world.say(stop.getMessage());
            if (!disk.isOff())
            {
                rules.onStopped(stop);
                stopMessage = stop.getMessage();
                world.operator.onStopped(this);
            }
        }
        catch (final StorageException | SimDisk.PowerCut failure)
        {
            if (!disk.isOff())
            {
                throw failure;
            }
        }
        if (disk.isOff())
        {
            end(true, random.nextLong(ELECTION_MAX_NS));
        }
    }

    private void cycle(final List<byte[]> messages)
    {
        replica.onCycle(world.timeNs(), world.timeNs());
        if (isReady())
        {
            for (final byte[] message : messages)
            {
                adapter.onMessage(new UnsafeBuffer(message), 0, message.length);
                rules.observe();
            }
            if (0 == firstLeaderCommitIndex)
            {
                firstLeaderCommitIndex = replica.raft().leaderCommitIndex();
            }
            introduce();
            world.callers.act(this);
        }
        replica.doWork();
        rules.afterCycle();
        for (int i = world.isCalm() ? 3 : random.nextInt(4); i > 0 && !disk.isOff(); i--)
        {
            log.flusher().doWork();
            store.worker().doWork();
        }
    }

    private void introduce()
    {
        if (world.timeNs() >= introductionDueNs)
        {
            introductionDueNs = world.timeNs() + 2 * HEARTBEAT_NS;
            world.members.stream().filter(other -> this != other).forEach(other -> replica.raft().introduce(other.id));
        }
    }

    @Override
    public Fate before(final Operation operation, final String name, final long number)
    {
        if (Operation.RENAME == operation && name.startsWith("snapshot-") && null != replica)
        {
            rules.onSnapshotNamed();
        }
        return 0 == operationsLeft-- ? Fate.POWER_CUT : Fate.DONE;
    }

    @Override
    public boolean offer(
        final int toId, final Lane lane, final DirectBuffer header, final int headerOffset, final int headerLength,
        final DirectBuffer body, final int bodyOffset, final int bodyLength)
    {
        final byte[] message = new byte[headerLength + bodyLength];
        header.getBytes(headerOffset, message, 0, headerLength);
        if (bodyLength > 0)
        {
            body.getBytes(bodyOffset, message, headerLength, bodyLength);
        }
        world.send(id, Math.abs(toId), message);
        return true;
    }

    @Override
    public void onRecovered()
    {
        rules.onReady();
    }

    @Override
    public void onRoleChange(final Role role, final long term, final int leaderId)
    {
        if (Role.LEADER == role)
        {
            world.say(toString());
        }
    }

    @Override
    public void onCommitted(
        final EntryHeader header, final DirectBuffer reply, final int offset, final int length,
        final boolean isProposedHere)
    {
        rules.check(!rules.ledger.failed.containsKey(header.index()), "a failed command has no reply", header.index());
        world.callers.onEnded(this, header.sessionId(), header.correlationId());
    }

    @Override
    public void onFailed(final long sessionId, final long correlationId, final long index)
    {
        rules.onToldFailed(index);
        world.callers.onEnded(this, sessionId, correlationId);
    }

    @Override
    public void onRepeated(final SessionState session, final long sequence)
    {
        if (Verdict.FAILED == session.verdict(sequence))
        {
            rules.onToldFailed(session.replyIndex(sequence));
        }
        else
        {
            rules.check(!rules.ledger.failed.containsKey(session.replyIndex(sequence)),
                "a failed command has no reply", session.replyIndex(sequence));
        }
        world.callers.onEnded(this, session.id(), sequence);
    }

    @Override
    public void onSuperseded(final long sessionId, final long correlationId)
    {
        world.callers.onSuperseded(this, sessionId, correlationId);
    }

    @Override
    public void onCallFailed(final StateMachineException exception)
    {
        rules.onCallFailed(exception);
    }

    @Override
    public void onStatesDiffer(final String message)
    {
        rules.check(world.operator.mayStatesDiffer(), "equal states are not reported (" + message + ")", 0);
    }

    @Override
    public void onRepliesDiffer(final String message)
    {
        rules.check(world.operator.mayRepliesDiffer(), "equal replies are not reported (" + message + ")", 0);
        hasReportedReplies = true;
    }

    @Override
    public void onRefused(final int fromId, final String reason)
    {
        rules.check(false, "correct nodes refuse nothing of one another (" + reason + ")", fromId);
    }

    @Override
    public String toString()
    {
        return "member " + id + (null == replica ? " (down)" : " (" + replica.raft().role() + ", term " +
            replica.raft().term() + ", snapshot " + replica.snapshotIndex() + ", verified " +
            replica.checks().verifiedIndex() + ", applied " + replica.appliedIndex() + ", commit " +
            replica.raft().commitIndex() + ", last " + log.lastIndex() + ")");
    }
}
