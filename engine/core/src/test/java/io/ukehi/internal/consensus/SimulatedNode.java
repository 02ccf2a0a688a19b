package io.ukehi.internal.consensus;

import io.ukehi.fencing.FencingTokenState;
import io.ukehi.internal.protocol.EntryType;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.DoubtStore;
import io.ukehi.internal.raft.InMemoryDoubt;
import io.ukehi.internal.raft.InMemoryHardState;
import io.ukehi.internal.raft.InMemoryLog;
import io.ukehi.internal.raft.Messages;
import io.ukehi.internal.raft.PeerMessage;
import io.ukehi.internal.raft.RaftEvents;
import io.ukehi.internal.raft.RaftListener;
import io.ukehi.internal.raft.ReconfigurationOutcome;
import io.ukehi.internal.raft.RecordingSender;
import io.ukehi.raft.Role;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;

/** One node of a {@link SimulatedCluster}: the production Raft code on a disk in memory, and a clock of its own. */
public final class SimulatedNode implements RaftInvariants.Replica
{
    /** Steps of a duty cycle, in order: a crash may come between any two of them. */
    static final int STEPS = 5;

    private final SimulatedCluster cluster;
    private final int id;
    private final InMemoryLog log = new InMemoryLog();
    private final InMemoryHardState hardState = new InMemoryHardState();
    private final InMemoryDoubt doubt = new InMemoryDoubt();
    private final RecordingSender sender;
    private Raft raft;
    private FencingTokenState tokens;
    private long runId;
    private long clockOffsetNs;
    private double clockRate = 1.0;
    private long epochOffsetNs;
    private boolean isSilenced;
    private boolean isPaused;
    private ReconfigurationOutcome lastOutcome;

    SimulatedNode(final SimulatedCluster cluster, final int id)
    {
        this.cluster = cluster;
        this.id = id;
        this.sender = new RecordingSender(id, this::send);
        log.truncationListener(fromIndex -> cluster.invariants().beforeTruncation(this, fromIndex));
    }

    private boolean send(final PeerMessage message)
    {
        cluster.invariants().onSend(this, message);
        return cluster.network().send(message);
    }

    /** Begins a new run on what is on disk. */
    void start()
    {
        final SimulatedCluster.Settings settings = cluster.settings();
        runId++;
        tokens = new FencingTokenState(settings.maxSequence);
        final RaftConfig config = new RaftConfig(id);
        config.configuration = cluster.firstConfiguration(id);
        config.electionTimeoutMinNs = settings.electionTimeoutMinNs;
        config.electionTimeoutMaxNs = settings.electionTimeoutMaxNs;
        config.heartbeatIntervalNs = settings.heartbeatIntervalNs;
        config.maxAppendBytes = settings.maxAppendBytes;
        config.maxInflightBytes = settings.maxInflightBytes;
        config.maxInflightMessages = settings.maxInflightMessages;
        config.slowDiskThresholdNs = settings.slowDiskThresholdNs;
        config.slowDiskTimeoutNs = settings.slowDiskTimeoutNs;
        config.randomSeed = settings.seed * 31 + id + 1000 * runId;
        config.runId = runId;
        config.initialCommitIndex = log.commitMark();
        log.entriesPerSegment(settings.entriesPerSegment);
        final Listener listener = new Listener();
        raft = new Raft(config, log, hardState, doubt, tokens, sender, listener, listener);
        raft.readiness().set(0, Messages.PACE_WITHOUT_STATE);
        isPaused = false;
        beginCycle();
    }

    void stop()
    {
        raft = null;
    }

    void beginCycle()
    {
        raft.onCycle(clockOffsetNs + (long)(cluster.timeNs() * clockRate), epochOffsetNs + cluster.timeNs());
    }

    /** One of the {@link #STEPS} of a duty cycle. */
    void step(final int step)
    {
        switch (step)
        {
            case 0 -> beginCycle();
            case 1 -> doTimers();
            case 2 -> raft.doReplication();
            case 3 -> log.flush();
            default -> raft.doProgress();
        }
    }

    private void doTimers()
    {
        if (!isSilenced || Role.LEADER == raft.role())
        {
            raft.doTimers();
        }
    }

    void deliver(final PeerMessage message)
    {
        beginCycle();
        message.deliver(raft);
    }

    long propose(final String command)
    {
        final byte[] bytes = command.getBytes(StandardCharsets.US_ASCII);
        return raft.propose(EntryType.COMMAND, new UnsafeBuffer(bytes), 0, bytes.length);
    }

    @Override
    public int id()
    {
        return id;
    }

    @Override
    public Raft raft()
    {
        return raft;
    }

    @Override
    public InMemoryLog log()
    {
        return log;
    }

    @Override
    public InMemoryHardState hardState()
    {
        return hardState;
    }

    @Override
    public long doubtfulTo()
    {
        return doubt.isNew() ? DoubtStore.NO_DOUBT : doubt.doubtfulTo();
    }

    InMemoryDoubt doubt()
    {
        return doubt;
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

    public boolean isUp()
    {
        return null != raft;
    }

    public boolean isLeader()
    {
        return isUp() && Role.LEADER == raft.role();
    }

    /** Whether the node is paused as a whole: it neither hears nor does anything, but its clock goes on. */
    boolean isPaused()
    {
        return isPaused;
    }

    void pause(final boolean isPausedNow)
    {
        isPaused = isPausedNow;
    }

    /** Whether the node refrains from standing for election: its timers stand still unless it leads. */
    void silence(final boolean isSilencedNow)
    {
        isSilenced = isSilencedNow;
    }

    /** Sets the monotonic clock: where it stands at the cluster's time 0, and how fast it runs. */
    void clock(final long offsetNs, final double rate)
    {
        clockOffsetNs = offsetNs;
        clockRate = rate;
    }

    /** Sets the wall clock. */
    void epoch(final long offsetNs)
    {
        epochOffsetNs = offsetNs;
    }

    /** Commands in the log up to an index; first entries of leaders are left out. */
    List<String> commandsTo(final long index)
    {
        final List<String> commands = new ArrayList<>();
        for (long i = log.firstIndex(); i <= index; i++)
        {
            if (EntryType.COMMAND == log.typeAt(i))
            {
                commands.add(log.payloadAt(i));
            }
        }
        return commands;
    }

    /** Commands that the node knows to be committed, in order. */
    List<String> committed()
    {
        return commandsTo(raft.commitIndex());
    }

    /** How the last change of the members ended that this node led, null if none did. */
    ReconfigurationOutcome lastOutcome()
    {
        return lastOutcome;
    }

    private final class Listener implements RaftListener, RaftEvents
    {
        @Override
        public void onReconfigured(final Configuration target, final ReconfigurationOutcome outcome)
        {
            lastOutcome = outcome;
        }

        @Override
        public void onRoleChange(final Role role, final long term, final int leaderId)
        {
            cluster.invariants().onRoleChange(SimulatedNode.this, role, term, leaderId);
        }

        @Override
        public void onRefused(final int fromId, final String reason)
        {
            if (!cluster.settings().isRefusalExpected)
            {
                cluster.invariants().onRefused(SimulatedNode.this, fromId, reason);
            }
        }
    }
}
