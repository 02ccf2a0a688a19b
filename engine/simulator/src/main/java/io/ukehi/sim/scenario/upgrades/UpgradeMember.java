package io.ukehi.sim.scenario.upgrades;

import io.ukehi.internal.checks.CheckPolicy;
import io.ukehi.internal.checks.EntryRange;
import io.ukehi.internal.consensus.RaftConfig;
import io.ukehi.internal.log.LogConfig;
import io.ukehi.internal.replica.ReplicaLimits;
import io.ukehi.internal.replica.SnapshotPolicy;
import io.ukehi.internal.snapshot.SnapshotConfig;
import io.ukehi.internal.statemachine.EntryHeader;
import io.ukehi.internal.statemachine.SessionState;
import io.ukehi.internal.statemachine.SkippedCall;
import io.ukehi.internal.statemachine.Verdict;
import io.ukehi.log.StorageException;
import io.ukehi.sim.SimRandom;
import io.ukehi.sim.stepped.SteppedMember;
import io.ukehi.statemachine.StateMachine;
import io.ukehi.statemachine.StateMachineException;
import org.agrona.DirectBuffer;

/** A member of {@link Upgrades}, with the release and the settings that its operator has chosen. */
final class UpgradeMember extends SteppedMember
{
    static final long ELECTION_MAX_NS = QUICK_ELECTION_MAX_NS;
    static final int SEGMENT_LENGTH = 8192;

    /** What the next start uses. */
    Release release;
    EntryRange accepted = EntryRange.NONE;
    String skipped = "";
    UpgradeRules rules;
    /** Why the last run has stopped by itself; null if it has not. */
    String stopMessage;
    boolean isSnapshotRequested;
    boolean hasReportedReplies;
    long firstLeaderCommitIndex;
    private final Upgrades world;

    UpgradeMember(final Upgrades world, final int id, final SimRandom random)
    {
        super(world, id, random);
        this.world = world;
        startDueNs = 0;
    }

    boolean accepts(final long index)
    {
        return accepted.from() <= index && index <= accepted.to();
    }

    boolean skips(final long index, final int call)
    {
        return skipped.contains("%s.%s-%08x".formatted(index, call, log.frameCrcAt(index)));
    }

    @Override
    protected LogConfig logConfig()
    {
        return new LogConfig().segmentLength(SEGMENT_LENGTH).pageLength(1024).maxPayloadLength(512)
            .allocationSliceLength(SEGMENT_LENGTH).hasPeers(world.members.size() > 1);
    }

    @Override
    protected SnapshotConfig snapshotConfig()
    {
        return new SnapshotConfig(0, 0, 512, 1);
    }

    @Override
    protected RaftConfig raftConfig()
    {
        final RaftConfig config = quick(raftConfigOf(world.members.size()));
        // A member that catches up gets an entry long before the record about it.
        config.maxAppendBytes = random.between(64, 512);
        config.maxInflightMessages = random.between(2, 8);
        return config;
    }

    @Override
    protected SnapshotPolicy policy()
    {
        return world.snapshots;
    }

    @Override
    protected ReplicaLimits limits()
    {
        // A member without checks would take a snapshot for an accepted range, which other builds may refuse.
        final boolean isChecking = Release.Digest.UNCHECKED != release.digest();
        return new ReplicaLimits(64).withApplyLimit(random.between(4, 64)).withPendingLimit(64).withSessions(SESSIONS)
            .withReadQueueLength(1024).withPendingLength(64 * 1024).with(new CheckPolicy(
                isChecking ? world.checkIntervalNs : 0, isChecking ? accepted : EntryRange.NONE,
                SkippedCall.parse(skipped), () -> rules.ledger.workNs));
    }

    @Override
    protected StateMachine newMachine()
    {
        world.say("member " + id + " has " + release + " " + skipped);
        rules = new UpgradeRules(world, this, log);
        return rules.ledger.new Program();
    }

    @Override
    protected void beforeStart()
    {
        stopMessage = null;
        isSnapshotRequested = false;
        hasReportedReplies = false;
        firstLeaderCommitIndex = 0;
        rules.observe();
    }

    @Override
    protected void onStopped(final RuntimeException stop)
    {
        if (stop instanceof StorageException)
        {
            throw stop;
        }
        rules.onStopped(stop);
        stopMessage = stop.getMessage();
        world.operator.onStopped(this);
    }

    @Override
    protected void afterMessage()
    {
        rules.observe();
    }

    @Override
    protected void act()
    {
        if (0 == firstLeaderCommitIndex)
        {
            firstLeaderCommitIndex = replica.raft().leaderCommitIndex();
        }
        world.callers.act(this);
    }

    @Override
    protected void runHelpers()
    {
        rules.afterCycle();
        for (int i = world.isCalm ? 3 : random.nextInt(4); i > 0 && !disk.isOff(); i--)
        {
            log.flusher().doWork();
            store.worker().doWork();
        }
    }

    @Override
    public Fate before(final Operation operation, final String name, final long number)
    {
        if (Operation.RENAME == operation && name.startsWith("snapshot-") && null != replica)
        {
            rules.onSnapshotNamed();
        }
        return super.before(operation, name, number);
    }

    @Override
    public void onRecovered()
    {
        rules.onReady();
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
}
