package io.ukehi.sim.world;

import io.ukehi.codecs.client.Consistency;
import io.ukehi.codecs.client.QueryCode;
import io.ukehi.internal.aeron.stream.DropReason;
import io.ukehi.internal.consensus.Raft;
import io.ukehi.internal.consensus.RaftConfig;
import io.ukehi.internal.consensus.RaftInvariants;
import io.ukehi.internal.log.LogConfig;
import io.ukehi.internal.log.RecoveryReport;
import io.ukehi.internal.log.SegmentedLog;
import io.ukehi.internal.raft.ClusterListener;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.HardStateStore;
import io.ukehi.internal.raft.RaftListener;
import io.ukehi.internal.raft.RaftLog;
import io.ukehi.internal.replica.MemberDirectory;
import io.ukehi.internal.replica.MemberStart;
import io.ukehi.internal.replica.Replica;
import io.ukehi.internal.replica.ReplicaLimits;
import io.ukehi.internal.replica.SessionLimits;
import io.ukehi.internal.snapshot.SnapshotStore;
import io.ukehi.internal.transport.DropCounters;
import io.ukehi.internal.transport.PeerAdapter;
import io.ukehi.internal.transport.PeerPublisher;
import io.ukehi.raft.Role;
import io.ukehi.sim.FaultKind;
import io.ukehi.sim.SimDisk;
import io.ukehi.sim.SimRandom;
import io.ukehi.sim.environment.ChargedMachine;
import io.ukehi.sim.environment.Rule;
import io.ukehi.sim.environment.RunningMember;
import io.ukehi.sim.environment.SimAddresses;
import io.ukehi.sim.environment.SimClock;
import io.ukehi.sim.environment.SimEvent;
import io.ukehi.sim.environment.SlowLoading;
import io.ukehi.sim.environment.WorkCosts;
import io.ukehi.statemachine.StateMachine;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;

/**
 * A complete node over all of its runs: the production classes from the peers' codec to the files, with simulated
 * clocks, links and disk. From one run to the next only the disk stays, and the observers' notes on it.
 */
final class SimNode implements RaftInvariants.Replica, RunningMember
{
    private static final int READ_QUEUE_LENGTH = 8 * 1024;
    private static final long CLUSTER_ID = SimAddresses.CLUSTER_ID;
    private static final int GROUP_ID = SimFrontend.GROUP_ID;
    private static final int FEW_TIMERS = 8;
    private static final int SHORT_LIMIT_PART = 3;
    /** A call takes at most this part of a heartbeat interval. {@code Overloads} has the slow ones. */
    private static final int WORK_PART = 64;

    private final SimWorld world;
    private final SimSettings settings;
    private final int id;
    /** Who is heard. */
    private final int[] ids;
    private final SimRandom random;
    private final SimClock clock;
    private final NodeDisk disk;
    private final ObservedLog log;
    private final ObservedHardState hardState;
    private final ObservedDoubt doubt;
    private final CheckedSender sender;
    private final DropCounters drops = new DropCounters();
    private SegmentedLog wal;
    private SnapshotStore snapshots;
    private Replica replica;
    private PeerAdapter adapter;
    private SimFrontend frontend;
    private RecoveryReport recovery;
    private boolean isUp;
    private long bootId = 1;
    private long startCount;
    private int maxCommandLength;
    private long introductionDueNs;
    /** The process stood still after the reading of its clock: until the end of the cycle it is what it was then. */
    private boolean isStalled;
    /** While a message is handled that is not as it was sent. */
    private boolean isHearingDamage;
    private final NodeRules rules;
    private final LastSend lastSend = new LastSend();
    private ReceivedMessages received;
    /** What the clock said as the present cycle began. */
    private long cycleNs;
    private final ListenedTime listened;
    private final OwnTime ownTime = new OwnTime(this);
    private final WorkCosts costs;
    /** The time that the state machine has taken in all runs. */
    private long workedNs;
    long pausedUntilNs;
    /** Whether what helps the cycles stands still as well. */
    boolean isAllPaused;
    long slowUntilNs;
    /** The state machine works until then, so no cycle begins earlier. */
    long busyUntilNs;
    long cycleDueNs = Long.MAX_VALUE;
    long cycleToken;
    long flushDueNs = Long.MAX_VALUE;
    long flushToken;

    SimNode(final SimWorld world, final int id, final SimRandom random)
    {
        this.world = world;
        this.settings = world.settings();
        this.id = id;
        this.random = random;
        this.costs = WorkCosts.upTo(settings.heartbeatNs / WORK_PART, new SimRandom(world.seed()).split(16));
        this.ids = IntStream.rangeClosed(1, settings.size).toArray();
        this.listened = new ListenedTime(settings.heartbeatNs);
        this.rules = new NodeRules(this, settings);
        this.clock = new SimClock(random, settings.driftPerMillion);
        this.disk = new NodeDisk(world, this);
        this.doubt = new ObservedDoubt(this);
        this.log = new ObservedLog(this);
        this.hardState = new ObservedHardState(this);
        this.sender = new CheckedSender(
            this, new PeerPublisher(CLUSTER_ID, GROUP_ID, id, world.network().linkOf(this)));
    }

    /** A run begins, with what the disk holds. Throws what a program would print before it ends. */
    void start()
    {
        clock.worldTime(world.timeNs());
        startCount++;
        final SimDisk storage = disk.storage();
        // Not from the node's stream, so that the choice changes no other choice of the seed.
        final boolean isMapped = new SimRandom(world.seed()).split(13).split(id).split(startCount).nextBoolean();
        final LogConfig logConfig = settings.logConfig(world.dialect().maxCommandLength(), bootId).isMapped(isMapped);
        final MemberStart start = new MemberStart(storage, storage, id, logConfig, settings.snapshotConfig())
            .open(random.nextLong() | 1, clock);
        final MemberDirectory directory = start.directory();
        wal = start.log();
        recovery = start.recovery();
        if (world.isTraced())
        {
            world.say("node " + id + (isMapped ? " maps its log and" : "") + " recovers: " + recovery);
        }
        hardState.attach(directory.hardState());
        doubt.attach(directory.doubt());
        snapshots = start.snapshots();
        final long snapshotIndex = snapshotIndex();
        Rule.check(snapshotIndex <= world.invariants().committedIndex(),
            "a snapshot holds only what is committed", id, snapshotIndex);
        log.attach(wal);
        rules.checkRecovered(recovery.commitIndex());
        final RaftConfig config = start.recover(settings.raftConfig(id, random));
        config.keys = world.keys().termsOf(id);
        config.maxCommandLength = world.dialect().maxCommandLength() /
            (settings.hasShortLimits && world.dialect().isKeyValue() && 0 == random.nextInt(4) ? SHORT_LIMIT_PART : 1);
        maxCommandLength = config.maxCommandLength;
        rules.begin();
        lastSend.forget();
        ownTime.begin();
        listened.begin(clock.nanoTime());
        final String channel = SimAddresses.channelOf(SimAddresses.addressOf(id));
        frontend = new SimFrontend(world, id, new Station(channel, null, id, this::wakeForClient), random);
        final NodeListener listener = new NodeListener(world, this);
        final StateMachine started = new ChargedMachine(
            new SlowLoading(world.programs().start(id, random), world.seed() + startCount), costs,
            costNs -> workedNs += world.isHealed() ? 0 : costNs);
        final StateMachine program =
            world.machineCalls().watch(world.hasLongReplies() ? new LongReplies(started, world) : started, this);
        final SessionLimits sessionLimits = settings.sessionLimits(world.hasLongReplies() ?
            random.between(LongReplies.MAX_LENGTH, 4 * LongReplies.MAX_LENGTH) : Long.MAX_VALUE);
        final boolean hasFewTimers = settings.hasFewTimers && world.dialect().isKeyValue();
        replica = new Replica(
            config, log, hardState, doubt, snapshots, settings.snapshotsOf(id),
            sender, hasFewTimers ? new CheckedTimerLimit(program, this) : program,
            new ReplicaLimits(world.maxReplyLength()).withApplyLimit(settings.applyLimit)
                .withPendingLimit(settings.pendingLimit).withMaxTokenSequence(settings.maxTokenSequence)
                .withSessions(sessionLimits).withReadQueueLength(READ_QUEUE_LENGTH)
                .withPendingLength(settings.pendingLength)
                .withTimerLimit(hasFewTimers ? random.between(1, FEW_TIMERS) : Configuration.NO_TIMER_LIMIT)
                .with(world.checks().policyOf(id)),
            listener);
        // Each member ends its cycles at other places.
        replica.timedBy(this::readWork, settings.heartbeatNs / WORK_PART / id);
        replica.cluster(directory.cluster(), ClusterListener.NOBODY);
        introductionDueNs = 0;
        received = new ReceivedMessages(this, replica.raft(), settings.electionMinNs);
        adapter = new PeerAdapter(CLUSTER_ID, GROUP_ID, id, ids, replica.raft(), drops)
            .introductions(replica.raft()::onIntroduction);
        isUp = true;
        pausedUntilNs = 0;
        frontend.serve(replica);
        replica.start();
    }

    private void wakeForClient(final long atNs)
    {
        if (isUp)
        {
            world.nodeEvents().wantCycle(this, Math.max(0, atNs - world.timeNs()) + settings.cycleDelayNs);
        }
    }

    SimFrontend frontend()
    {
        return frontend;
    }

    /** One cycle without what is heard: that comes as events of its own. Returns work done. */
    int cycle()
    {
        beginCycle();
        final long workedBeforeNs = workedNs;
        int workCount = frontend.poll(cycleNs, false);
        rules.beforeCycle(replica.raft());
        final boolean wasReceiving = world.latecomers().isAwaited(this) && isReceiving();
        introduce();
        workCount += replica.doWork();
        workCount += Math.max(0, replica.doBackgroundWork());
        world.subscribers().check(this);
        workCount += frontend.send(cycleNs);
        rules.checkApplied(replica);
        if (wasReceiving && !isReceiving())
        {
            // It is durable, or has come to nothing.
            world.latecomers().onReceived(this, sender.answeredIndex());
        }
        if (!isStalled)
        {
            rules.check(listened.ns(), clock.nanoTime());
        }
        isStalled = false;
        stayBusy(workedNs - workedBeforeNs);
        return workCount;
    }

    /** No wrapper sees the events of a bridged service. So an application also pays for each reading of this clock. */
    private long readWork()
    {
        workedNs += world.dialect().isKeyValue() || world.isHealed() ? 0 : costs.timerNs();
        return workedNs;
    }

    private void stayBusy(final long lengthNs)
    {
        busyUntilNs = world.timeNs() + lengthNs;
        if (replica.isShortOfTime())
        {
            world.hit(replica.isBetweenTimers() ? FaultKind.OUT_OF_TIME_IN_ENTRY : FaultKind.OUT_OF_TIME);
        }
    }

    private void introduce()
    {
        if (!replica.isRecovering() && (0 == introductionDueNs || cycleNs - introductionDueNs >= 0))
        {
            introductionDueNs = cycleNs + settings.introductionNs();
            for (final int peer : ids)
            {
                if (peer != id)
                {
                    replica.raft().introduce(peer);
                }
            }
        }
    }

    /** A cycle begins, and its time is read; what comes before the cycle's end comes after the process stood still. */
    void stall()
    {
        beginCycle();
        isStalled = true;
    }

    boolean isStalled()
    {
        return isStalled;
    }

    private void beginCycle()
    {
        if (isStalled)
        {
            return;
        }
        clock.worldTime(world.timeNs());
        cycleNs = clock.nanoTime();
        final int leaderId = replica.raft().leaderId();
        ownTime.onCycle(world.timeNs(), RaftListener.NO_LEADER != leaderId && id != leaderId);
        replica.onCycle(cycleNs, clock.epochNs());
        listened.onCycle(cycleNs, !replica.isRecovering());
    }

    OwnTime ownTime()
    {
        return ownTime;
    }

    int flushStep()
    {
        clock.worldTime(world.timeNs());
        return wal.flusher().doWork() + snapshots.worker().doWork();
    }

    void deliver(final SimEvent event)
    {
        beginCycle();
        if (replica.isRecovering())
        {
            return;
        }
        final long dropsBefore = drops.total();
        final long strangersBefore = drops.get(DropReason.UNKNOWN_SENDER);
        isHearingDamage = event.isDamaged;
        adapter.onMessage(event.buffer, 0, event.length);
        isHearingDamage = false;
        if (drops.total() == dropsBefore)
        {
            received.onHeard(event, listened.ns());
        }
        rules.onHeard(event.from, listened.ns());
        // One that comes before its sender has introduced itself, or is of a run that is over, is not.
        Rule.check(event.isDamaged ||
            drops.total() - dropsBefore == drops.get(DropReason.UNKNOWN_SENDER) - strangersBefore,
            "a whole message of a peer is taken", id, drops.total());
    }

    long propose(final DirectBuffer payload, final int length)
    {
        beginCycle();
        return replica.propose(payload, 0, length);
    }

    QueryCode query(
        final int readId,
        final Consistency consistency,
        final long maxLagNs,
        final DirectBuffer query,
        final int length)
    {
        beginCycle();
        return replica.query(0, readId, consistency, maxLagNs, query, 0, length);
    }

    /** Closes the node cleanly, as an operator does. */
    void stop()
    {
        clock.worldTime(world.timeNs());
        frontend.dismissSubscribers(cycleNs);
        isUp = false;
        replica.stop();
        frontend.frontend.close();
        wal.close();
    }

    /** A run ends. The old process keeps the old disk, where nothing it still does matters. */
    void end(final boolean isPowerCut)
    {
        isUp = false;
        isStalled = false;
        log.detach();
        hardState.detach();
        doubt.detach();
        if (null != frontend)
        {
            frontend.close();
        }
        if (null != replica)
        {
            replica.stop();
            replica = null;
        }
        if (isPowerCut)
        {
            bootId++;
            disk.afterPowerCut(random);
        }
        else
        {
            disk.afterKill();
        }
        cycleToken++;
        cycleDueNs = Long.MAX_VALUE;
        flushToken++;
        flushDueNs = Long.MAX_VALUE;
    }

    /** Whether a snapshot is in flight from a leader. */
    boolean isReceiving()
    {
        return isUp && replica.snapshotReceivedPercent() >= 0;
    }

    /** Whether this node follows a leader that it has heard within the shortest election timeout. */
    boolean hasRecentLeader()
    {
        return received.hasRecentLeader(listened.ns());
    }

    long snapshotIndex()
    {
        return null == snapshots || null == snapshots.newest() ? 0 : snapshots.newest().index();
    }

    /** The members that the newest snapshot tells of. */
    Configuration snapshotMembers()
    {
        return Configuration.decode(snapshots.newest().members());
    }

    LastSend lastSend()
    {
        return lastSend;
    }

    @Override
    public Replica replica()
    {
        return replica;
    }

    /** The newest configuration in the log; null if it has none. */
    Configuration newestInLog()
    {
        return log.configuration();
    }

    CheckedSender sender()
    {
        return sender;
    }

    SimWorld world()
    {
        return world;
    }

    ObservedDoubt doubt()
    {
        return doubt;
    }

    boolean isHearingDamage()
    {
        return isHearingDamage;
    }

    /** Whether this node has listened in vain to its leader for the shortest election timeout. */
    boolean hasListenedInVain()
    {
        return received.isInVain(listened.ns());
    }

    boolean isUp()
    {
        return isUp;
    }

    boolean isPaused()
    {
        return world.timeNs() < pausedUntilNs;
    }

    /** Whether the log holds something else than what was committed in its place. */
    boolean isAstray()
    {
        final long index = Math.min(log.lastIndex(), world.invariants().committedIndex());
        return log.digestAt(index) != world.invariants().committedDigestAt(index);
    }

    /** Whether a kind of event waits for the process to go on. */
    boolean isPaused(final SimEvent.Kind kind)
    {
        return isPaused() && (isAllPaused || SimEvent.Kind.FLUSH != kind);
    }

    boolean isRecovering()
    {
        return replica.isRecovering();
    }

    /** Whether this node may have lost what it acknowledged. */
    boolean isDoubtful()
    {
        return doubt.isDoubtful();
    }

    @Override
    public long doubtfulTo()
    {
        return doubt.lostTo();
    }

    boolean isLeader()
    {
        return isUp && Role.LEADER == replica.raft().role();
    }

    NodeDisk disk()
    {
        return disk;
    }

    long bootId()
    {
        return bootId;
    }

    SimClock clock()
    {
        return clock;
    }

    RecoveryReport recovery()
    {
        return recovery;
    }

    @Override
    public int id()
    {
        return id;
    }

    @Override
    public Raft raft()
    {
        return null == replica ? null : replica.raft();
    }

    /** The longest command by the settings of this run. */
    int maxCommandLength()
    {
        return maxCommandLength;
    }

    @Override
    public RaftLog log()
    {
        return log;
    }

    @Override
    public HardStateStore hardState()
    {
        return hardState;
    }

    @Override
    public long digestAt(final long index)
    {
        return log.digestAt(index);
    }

    @Override
    public long tokenAt(final long index)
    {
        return log.tokenAt(index);
    }

    @Override
    public String toString()
    {
        final StringBuilder text = new StringBuilder("node ").append(id);
        if (isUp)
        {
            final Raft raft = replica.raft();
            text.append(isPaused() ? " paused " : " ").append(replica.isRecovering() ? "RECOVERING" : raft.role())
                .append(" term ").append(raft.term())
                .append(" leader ").append(raft.leaderId())
                .append(" commit ").append(raft.commitIndex())
                .append(" applied ").append(replica.appliedIndex());
        }
        else
        {
            text.append(" down, term ").append(hardState.term());
        }
        text.append(isDoubtful() ? " DOUBTFUL" : "");
        return text.append(" vote ").append(hardState.votedFor())
            .append(" last ").append(log.lastIndex()).append('@').append(log.termAt(log.lastIndex()))
            .append(" durable ").append(log.durableIndex())
            .append(" starts ").append(startCount).toString();
    }
}
