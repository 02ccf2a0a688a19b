package io.ukehi.sim.scenario.procedures;

import io.ukehi.internal.checks.CheckPolicy;
import io.ukehi.internal.checks.EntryRange;
import io.ukehi.internal.consensus.Raft;
import io.ukehi.internal.consensus.RaftConfig;
import io.ukehi.internal.log.LogConfig;
import io.ukehi.internal.replica.ReplicaLimits;
import io.ukehi.internal.replica.SnapshotPolicy;
import io.ukehi.internal.snapshot.SnapshotConfig;
import io.ukehi.internal.statemachine.EntryHeader;
import io.ukehi.internal.statemachine.SessionState;
import io.ukehi.internal.statemachine.SkippedCall;
import io.ukehi.log.Durability;
import io.ukehi.sim.SimDiskFaults.Fate;
import io.ukehi.sim.SimDiskFaults.Operation;
import io.ukehi.sim.environment.Rule;
import io.ukehi.sim.stepped.Lineage;
import io.ukehi.sim.stepped.SteppedMember;
import io.ukehi.statemachine.StateMachine;
import io.ukehi.statemachine.StateMachineException;
import org.agrona.DirectBuffer;

/** A member of {@link Procedures}, with the build and the settings that its operator has chosen. */
final class ProcedureMember extends SteppedMember
{
    private static final int SLOW_TRANSFER_STEPS = 50;

    /** What the next start uses. */
    Accounts.Build build;
    EntryRange accepted = EntryRange.NONE;
    String skipped = "";
    /** Of the present or the last run. */
    Accounts.Build runningBuild;
    Accounts accounts;
    /** The highest index that any run has applied, and the state after it. */
    long highestIndex;
    Lineage highestState = Lineage.EMPTY;
    /** Whether the member has been without doubt, and has not lost any data since. */
    boolean isWhole;
    /** Whether the manual allows that this member stops with the right build, and has to be replaced. */
    boolean mayDiffer;
    boolean needsReplacement;
    boolean isJoining;
    /** Whether the log has found the disk full in this run. */
    boolean hasBeenFull;
    /** Whether the power fails soon after the next start has begun to set the log aside. */
    boolean isCutWhileSettingAside;
    private final Procedures world;
    private long installedIndex;
    /** The term in which this run has last installed a snapshot, and the step at which it began to receive that. */
    private long installedTerm;
    private int installedBeginStep;
    /** The step at which the last transfer began. */
    private int beginStep;
    private boolean wasReceiving;

    ProcedureMember(final Procedures world, final int id, final Accounts.Build build)
    {
        super(world, id, world.random.split(id));
        this.world = world;
        this.build = build;
        disk.capacity(world.capacity);
        startDueNs = 0;
    }

    @Override
    protected LogConfig logConfig()
    {
        return new LogConfig().segmentLength(Procedures.SEGMENT).pageLength(1024).maxPayloadLength(1024)
            .allocationSliceLength(Procedures.SEGMENT).corruptionPolicy(world.corruptionPolicy)
            .durability(world.has(Feature.ASYNC) ? Durability.ASYNC : Durability.BATCH)
            .isMapped(random.nextBoolean());
    }

    @Override
    protected SnapshotConfig snapshotConfig()
    {
        return new SnapshotConfig(0, 0, 512, SnapshotConfig.RETENTION_DEFAULT, false);
    }

    @Override
    protected RaftConfig raftConfig()
    {
        final RaftConfig config = quick(raftConfigOf(isJoining ? 0 : world.founders));
        config.maxAppendBytes = 2048;
        config.maxInflightMessages = 4;
        config.snapshotBytesPerSecond = world.has(Feature.SLOW_TRANSFERS) ? 6_000 : config.snapshotBytesPerSecond;
        return config;
    }

    @Override
    protected SnapshotPolicy policy()
    {
        return world.policy;
    }

    @Override
    protected ReplicaLimits limits()
    {
        return new ReplicaLimits(64).withApplyLimit(random.between(4, 24)).withPendingLimit(64).withSessions(SESSIONS)
            .withReadQueueLength(1024).withPendingLength(64 * 1024)
            .with(new CheckPolicy(world.checkIntervalNs, accepted, SkippedCall.parse(skipped), () -> 0));
    }

    @Override
    protected StateMachine newMachine()
    {
        world.say("member " + id + " has " + build + (EntryRange.NONE == accepted ? "" : ", " + accepted) +
            " " + skipped);
        runningBuild = build;
        accounts = new Accounts(world, build);
        return accounts.new Wrapper();
    }

    @Override
    protected void beforeStart()
    {
        hasBeenFull = false;
        installedIndex = 0;
        installedTerm = 0;
        beginStep = 0;
        wasReceiving = false;
        if (null != world.archive)
        {
            archiveTo(world.archive, Procedures.ARCHIVE, error -> world.say(error.getMessage()));
        }
    }

    @Override
    protected void act()
    {
        if (isLeader())
        {
            world.holders.act(this);
        }
    }

    @Override
    protected void runHelpers()
    {
        isWhole |= isReady() && 0 == replica.raft().doubtfulTo() && replica.raft().leaderId() > 0;
        if (replica.appliedIndex() > highestIndex && replica.snapshotLoadedPercent() < 0)
        {
            highestIndex = replica.appliedIndex();
            highestState = accounts.lineage();
        }
        hasBeenFull |= log.isFull();
        if (hasBeenFull)
        {
            world.onUsed(Feature.TIGHT_DISKS);
        }
        checkTransfers();
        super.runHelpers();
        if (null != archiver)
        {
            archiver.doWork(world.timeNs());
        }
    }

    /** The link is faster than the load, so the log after a snapshot brings a member closer. */
    private void checkTransfers()
    {
        final Raft raft = replica.raft();
        if (raft.snapshots().installedIndex() > installedIndex)
        {
            Rule.check(raft.term() != installedTerm || installedBeginStep <= world.faults.lastStormStep ||
                world.has(Feature.TIGHT_DISKS), "one snapshot is enough for a member that comes closer", id,
                raft.snapshots().installedIndex());
            installedIndex = raft.snapshots().installedIndex();
            installedTerm = raft.term();
            installedBeginStep = beginStep;
            if (0 != beginStep && world.steps - beginStep > SLOW_TRANSFER_STEPS)
            {
                world.onUsed(Feature.SLOW_TRANSFERS);
            }
        }
        final boolean isReceiving = replica.snapshotReceivedPercent() >= 0;
        beginStep = isReceiving && !wasReceiving ? world.steps : beginStep;
        wasReceiving = isReceiving;
    }

    @Override
    public Fate before(final Operation operation, final String name, final long number)
    {
        if (isCutWhileSettingAside && null == replica && Operation.RENAME == operation && name.startsWith("wal-"))
        {
            isCutWhileSettingAside = false;
            operationsLeft = random.nextInt(8);
        }
        return super.before(operation, name, number);
    }

    @Override
    protected void onStopped(final RuntimeException stop)
    {
        world.operator.onStopped(this, stop);
    }

    @Override
    public void onCommitted(
        final EntryHeader header, final DirectBuffer reply, final int offset, final int length,
        final boolean isProposedHere)
    {
        if (isProposedHere)
        {
            world.holders.onApplied(header, reply.getByte(offset));
        }
    }

    @Override
    public void onReplies(
        final SessionState session, final long firstSequence, final int count, final boolean isProposedHere)
    {
        for (int i = 0; isProposedHere && i < count; i++)
        {
            world.holders.onRepeated(session, firstSequence + i);
        }
    }

    @Override
    public void onRepeated(final SessionState session, final long sequence)
    {
        world.holders.onRepeated(session, sequence);
    }

    @Override
    public void onCallFailed(final StateMachineException exception)
    {
        world.onUsed(Feature.FAILS_ALONE);
    }

    @Override
    public void onCallSkipped(final long index)
    {
        if (!skipped.isEmpty())
        {
            world.onUsed(Feature.SKIP);
        }
    }

    @Override
    public void onStatesDiffer(final String message)
    {
        world.say(message);
        if (message.contains("ukehi.check.accept names"))
        {
            world.onUsed(Feature.ACCEPT);
        }
    }
}
