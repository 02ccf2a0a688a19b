package io.ukehi.sim.stepped;

import io.ukehi.internal.archive.ArchiveDirectory;
import io.ukehi.internal.archive.ArchivePolicy;
import io.ukehi.internal.archive.Archiver;
import io.ukehi.internal.archive.link.ArchiveLink;
import io.ukehi.internal.checks.CheckPolicy;
import io.ukehi.internal.consensus.RaftConfig;
import io.ukehi.internal.log.LogConfig;
import io.ukehi.internal.log.SegmentedLog;
import io.ukehi.internal.protocol.Block;
import io.ukehi.internal.raft.ClusterListener;
import io.ukehi.internal.raft.DifferentStateException;
import io.ukehi.internal.raft.KeyTerms;
import io.ukehi.internal.raft.PayloadRun;
import io.ukehi.internal.replica.MemberStart;
import io.ukehi.internal.replica.Replica;
import io.ukehi.internal.replica.ReplicaLimits;
import io.ukehi.internal.replica.ReplicaListener;
import io.ukehi.internal.replica.SessionLimits;
import io.ukehi.internal.replica.SnapshotPolicy;
import io.ukehi.internal.snapshot.BackupSource;
import io.ukehi.internal.snapshot.SnapshotConfig;
import io.ukehi.internal.snapshot.SnapshotStore;
import io.ukehi.internal.statemachine.EntryHeader;
import io.ukehi.internal.transport.DropCounters;
import io.ukehi.internal.transport.PeerAdapter;
import io.ukehi.internal.transport.PeerLink;
import io.ukehi.internal.transport.PeerPublisher;
import io.ukehi.log.StorageException;
import io.ukehi.raft.Role;
import io.ukehi.sim.SimDisk;
import io.ukehi.sim.SimDiskFaults;
import io.ukehi.sim.SimDiskFaults.Fate;
import io.ukehi.sim.SimDiskFaults.Operation;
import io.ukehi.sim.SimRandom;
import io.ukehi.sim.Violation;
import io.ukehi.sim.environment.Rule;
import io.ukehi.sim.environment.RunningMember;
import io.ukehi.sim.environment.SimClock;
import io.ukehi.statemachine.StateMachine;
import io.ukehi.statemachine.StateMachineException;
import io.ukehi.statemachine.UnknownRulesException;
import java.io.ByteArrayInputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A member of a {@link SteppedCluster} over all its runs: a disk, an inbox, and perhaps a running replica. It starts as
 * a node does. A subclass gives the settings and the state machine of each start, and adds its own rules.
 */
public abstract class SteppedMember implements RunningMember, ReplicaListener, PeerLink, SimDiskFaults
{
    static final int MAX_ID = 32;
    public static final SessionLimits SESSIONS = new SessionLimits(4, 1_000_000 * SimClock.MS, 4, 1024, 1024);
    public static final long NEVER = Long.MAX_VALUE / 2;
    public static final long QUICK_ELECTION_MAX_NS = 120 * SimClock.MS;

    private record Letter(byte[] bytes, int dueStep)
    {
    }

    public final int id;
    protected final SimRandom random;
    /** Null while the member is down. */
    public Replica replica;
    public SimDisk disk = new SimDisk();
    public SegmentedLog log;
    public SnapshotStore store;
    /** Null unless the member has an archive. */
    public ArchiveLink link;
    protected Archiver archiver;
    public long bootId = 1;
    /** Tells the files from a copy of them; 0 if the file system does not say. */
    public long origin;
    /** Whether the next start finds that a copy has overwritten files of the directory. */
    public boolean isPutBack;
    /** When the member starts if it is down. */
    public long startDueNs = NEVER;
    /** The power fails after so many more operations of the disk; negative if it does not. */
    public int operationsLeft = -1;
    private final SteppedCluster<?> cluster;
    private final List<Letter> inbox = new ArrayList<>();
    private MemberStart start;
    private RaftConfig config;
    private PeerAdapter adapter;
    private long introductionDueNs;
    private long commitIndex;
    /** The last committed entry that this member has had durably. */
    private long owedIndex;

    protected SteppedMember(final SteppedCluster<?> cluster, final int id, final SimRandom random)
    {
        this.cluster = cluster;
        this.id = id;
        this.random = random;
    }

    /** Without the boot id. */
    protected abstract LogConfig logConfig();

    protected abstract SnapshotConfig snapshotConfig();

    /** With the members of the settings. */
    protected abstract RaftConfig raftConfig();

    protected abstract SnapshotPolicy policy();

    protected abstract ReplicaLimits limits();

    /** Called when {@link #log} and {@link #store} are open. */
    protected abstract StateMachine newMachine();

    /** Gets the events of the next run. */
    protected ReplicaListener listener()
    {
        return this;
    }

    /** Whether the last cycle has not ended yet. Messages wait meanwhile. */
    protected boolean isBusy()
    {
        return false;
    }

    /** Called when the replica exists, and has not started yet. */
    protected void beforeStart()
    {
    }

    /** Called in each cycle after the messages, unless the member replays its log. */
    protected void act()
    {
    }

    protected void afterMessage()
    {
    }

    /** Called in each cycle before the replica applies entries. */
    protected void beforeWork()
    {
    }

    /** Called after each cycle. The log's disk is quick, so it is done before the next one. */
    protected void runHelpers()
    {
        int workCount;
        do
        {
            workCount = log.flusher().doWork() + store.worker().doWork();
        }
        while (workCount > 0 && !log.isFull());
    }

    protected void afterStop()
    {
    }

    /** The member has stopped by itself, with a message for the operator. */
    protected void onStopped(final RuntimeException stop)
    {
        throw stop;
    }

    /** The settings of a founder of a cluster with so many voters, or of a member that joins if its id is higher. */
    protected final RaftConfig raftConfigOf(final int founders)
    {
        return id > founders ? new RaftConfig(id) : new RaftConfig(id, IntStream.rangeClosed(1, founders).toArray());
    }

    /** Sets timeouts for steps that are as long as a default heartbeat interval. */
    protected final RaftConfig pacedBySteps(final RaftConfig settings)
    {
        settings.heartbeatIntervalNs = 2 * cluster.stepNs;
        settings.electionTimeoutMinNs = 8 * cluster.stepNs;
        settings.electionTimeoutMaxNs = 16 * cluster.stepNs;
        return settings;
    }

    /** Sets short timeouts, which suit steps of 5 or 10 ms, and room for request keys. */
    public static RaftConfig quick(final RaftConfig config)
    {
        config.electionTimeoutMinNs = QUICK_ELECTION_MAX_NS / 2;
        config.electionTimeoutMaxNs = QUICK_ELECTION_MAX_NS;
        config.heartbeatIntervalNs = QUICK_ELECTION_MAX_NS / 6;
        config.introductionIntervalNs = 2 * config.heartbeatIntervalNs;
        config.keys = new KeyTerms(64 * 1024, SESSIONS.timeoutNs());
        return config;
    }

    /** Short queues, and a check each second. */
    public static ReplicaLimits smallLimits(final int maxReplyLength)
    {
        return new ReplicaLimits(maxReplyLength).withApplyLimit(64).withPendingLimit(1024).withSessions(SESSIONS)
            .withReadQueueLength(1024).withPendingLength(1024 * 1024).with(CheckPolicy.every(1000 * SimClock.MS));
    }

    protected final void runArchiver(final int maxSteps)
    {
        for (int left = maxSteps; left > 0 && archiver.doWork(cluster.timeNs()) > 0;)
        {
            left--;
        }
    }

    public final void start()
    {
        startDueNs = NEVER;
        final SnapshotConfig owner = snapshotConfig();
        start = new MemberStart(disk.faults(this), disk, id, logConfig().bootId(bootId), owner).origin(origin)
            .putBack(isPutBack).open(random.nextLong() | 1, cluster::timeNs);
        isPutBack = false;
        log = start.log();
        store = start.snapshots();
        Rule.check(Math.max(log.lastIndex(), start.directory().doubt().doubtfulTo()) >= owedIndex,
            "what was durable is there after a restart, or in doubt", id, owedIndex);
        config = start.recover(raftConfig());
        config.randomSeed = random.nextLong();
        config.runId = random.nextLong() | 1;
        config.newIdentity = cluster.identity;
        config.address = addressOf(id);
        replica = new Replica(config, log, start.directory().hardState(), start.directory().doubt(), store, policy(),
            new PeerPublisher(owner.clusterId(), owner.groupId(), id, this), newMachine(), limits(), listener())
            .cluster(start.directory().cluster(), ClusterListener.NOBODY);
        adapter = new PeerAdapter(owner.clusterId(), owner.groupId(), id, IntStream.rangeClosed(1, MAX_ID).toArray(),
            replica.raft(), new DropCounters()).introductions(replica.raft()::onIntroduction);
        introductionDueNs = 0;
        commitIndex = 0;
        beforeStart();
        replica.start();
        cluster.say(this + " starts" + (start.isLogGivenUp() ? " without its log" : ""));
    }

    public static String addressOf(final int memberId)
    {
        return "member:" + memberId;
    }

    /** Gives this run an archiver, which the subclass runs. To be called in {@link #beforeStart()}. */
    protected final void archiveTo(
        final ArchiveDirectory archive, final ArchivePolicy policy, final ErrorHandler errors)
    {
        link = new ArchiveLink();
        archiver = new Archiver(
            start.forArchive(config, "", 1, disk, files()), archive, policy, link, errors);
        replica.archive(link, policy.backlogLength());
    }

    /** Reads the files of this run. */
    final BackupSource.Files files()
    {
        final SimDisk own = disk;
        return name -> new ByteArrayInputStream(own.exists(name) ? own.contents(name) : new byte[0]);
    }

    /** Ends the run, if there is one. The next one begins after a pause, which may be {@link #NEVER}. */
    public final void end(final boolean isPowerCut, final long pauseNs)
    {
        cluster.say(this + (isPowerCut ? " loses power" : " ends"));
        operationsLeft = -1;
        stopReplica();
        bootId += isPowerCut ? 1 : 0;
        disk = isPowerCut ? disk.handOverAfterPowerCut(random) : disk.handOver();
        startDueNs = cluster.timeNs() + pauseNs;
    }

    /** Frees the state machine's memory. */
    public final void stopReplica()
    {
        if (null != replica)
        {
            replica.stop();
            replica = null;
            afterStop();
        }
    }

    /** Starts the member if that is due, and runs a cycle with the messages that have arrived. */
    final void step()
    {
        if (isBusy())
        {
            return;
        }
        try
        {
            if (null == replica && cluster.timeNs() >= startDueNs)
            {
                start();
            }
            if (null != replica)
            {
                cycle();
            }
        }
        catch (final DifferentStateException | StateMachineException | UnknownRulesException stop)
        {
            cluster.say(stop.getMessage());
            if (!disk.isOff())
            {
                onStopped(stop);
            }
        }
        catch (final StorageException | SimDisk.PowerCut failure)
        {
            if (!disk.isOff())
            {
                cluster.say(failure.getMessage());
                onStopped(failure);
            }
        }
        inbox.removeIf(letter -> letter.dueStep <= cluster.steps);
        if (disk.isOff())
        {
            end(true, random.nextLong(24 * cluster.stepNs));
        }
    }

    private void cycle()
    {
        replica.onCycle(cluster.timeNs(), cluster.wallNs());
        if (isReady())
        {
            talk();
            act();
        }
        beforeWork();
        replica.doWork();
        final long index = replica.raft().commitIndex();
        if (index > commitIndex && index >= log.firstIndex())
        {
            commitIndex = index;
            cluster.onCommitted(id, index, log.frameCrcAt(index));
        }
        owedIndex = Math.max(owedIndex, Math.min(index, log.durableIndex()));
        runHelpers();
    }

    private void talk()
    {
        for (final Letter letter : inbox)
        {
            if (letter.dueStep <= cluster.steps)
            {
                adapter.onMessage(new UnsafeBuffer(letter.bytes), 0, letter.bytes.length);
                afterMessage();
            }
        }
        if (cluster.timeNs() >= introductionDueNs)
        {
            introductionDueNs = cluster.timeNs() + Math.min(config.introductionIntervalNs, 10 * cluster.stepNs);
            cluster.members.stream().filter(other -> id != other.id)
                .forEach(other -> replica.raft().introduce(other.id));
        }
        if (isLeader())
        {
            cluster.onLeading(replica.raft());
        }
    }

    final void post(final byte[] message, final int dueStep)
    {
        inbox.add(new Letter(message, dueStep));
    }

    public final boolean isReady()
    {
        return null != replica && !replica.isRecovering();
    }

    /** Proposes a command so many times in one block, as a program that embeds this member does. */
    public void proposeBlock(final byte[] command, final int count)
    {
        final int room = Block.roomOf(command.length);
        final UnsafeBuffer bodies = new UnsafeBuffer(new byte[count * room]);
        final PayloadRun block = new PayloadRun(count);
        block.begin(bodies, 0, 0);
        for (int i = 0; i < count; i++)
        {
            bodies.putBytes(i * room, command);
            block.add(i * room, command.length);
        }
        replica.propose(block);
    }

    public final boolean isLeader()
    {
        return isReady() && Role.LEADER == replica.raft().role();
    }

    /** Whether the member counts, has nothing to do, and has applied the whole log of the leader. */
    public final boolean isLevelWith(final SteppedMember leader)
    {
        return isReady() && replica.isQuiet() && 0 == replica.raft().doubtfulTo() &&
            replica.raft().leaderId() == leader.id && replica.appliedIndex() == leader.log.lastIndex() &&
            !replica.checks().isInQuestion();
    }

    @Override
    public final int id()
    {
        return id;
    }

    @Override
    public final Replica replica()
    {
        return replica;
    }

    @Override
    public Fate before(final Operation operation, final String name, final long number)
    {
        return 0 == operationsLeft-- ? Fate.POWER_CUT : Fate.DONE;
    }

    @Override
    public final boolean offer(
        final int toId, final Lane lane, final DirectBuffer header, final int headerOffset, final int headerLength,
        final DirectBuffer body, final int bodyOffset, final int bodyLength)
    {
        final byte[] message = new byte[headerLength + bodyLength];
        header.getBytes(headerOffset, message, 0, headerLength);
        if (bodyLength > 0)
        {
            body.getBytes(bodyOffset, message, headerLength, bodyLength);
        }
        cluster.send(id, Math.abs(toId), message);
        return true;
    }

    @Override
    public final void onRoleChange(final Role role, final long term, final int leaderId)
    {
        if (Role.LEADER == role)
        {
            cluster.say(toString());
            cluster.onElected(id, term);
        }
    }

    @Override
    public void onCommitted(
        final EntryHeader header, final DirectBuffer reply, final int offset, final int length,
        final boolean isProposedHere)
    {
    }

    @Override
    public final void onRefused(final int fromId, final String reason)
    {
        throw cluster.fail(new Violation("correct nodes refuse nothing of one another (" + reason + "): node " + id));
    }

    @Override
    public String toString()
    {
        return "member " + id + (null == replica ? " (down)" : " (" + replica.raft().role() + ", term " +
            replica.raft().term() + (0 == replica.raft().doubtfulTo() ? "" : ", in doubt") + ", log " +
            log.firstIndex() + "-" + log.lastIndex() + ", commit " + replica.raft().commitIndex() + ", applied " +
            replica.appliedIndex() + ", verified " + replica.checks().verifiedIndex() + ", snapshot " +
            replica.snapshotIndex() + ", " + disk.allocated() + " bytes)");
    }
}
