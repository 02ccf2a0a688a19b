package io.ukehi.sim.stepped;

import io.ukehi.codecs.entry.CommandEntryDecoder;
import io.ukehi.internal.archive.ArchivePolicy;
import io.ukehi.internal.archive.History;
import io.ukehi.internal.archive.Moment;
import io.ukehi.internal.archive.Range;
import io.ukehi.internal.archive.Recording;
import io.ukehi.internal.archive.Timeline;
import io.ukehi.internal.checks.CheckPolicy;
import io.ukehi.internal.cli.offline.GroupRestore;
import io.ukehi.internal.consensus.RaftConfig;
import io.ukehi.internal.log.LogConfig;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.KeyTerms;
import io.ukehi.internal.replica.Replica;
import io.ukehi.internal.replica.ReplicaLimits;
import io.ukehi.internal.replica.SnapshotPolicy;
import io.ukehi.internal.snapshot.BackupSource;
import io.ukehi.internal.snapshot.SnapshotConfig;
import io.ukehi.internal.snapshot.SnapshotHold;
import io.ukehi.sim.SimDisk;
import io.ukehi.sim.Violation;
import io.ukehi.sim.environment.Rule;
import io.ukehi.sim.environment.RunningMember;
import io.ukehi.sim.environment.SimArchive;
import io.ukehi.sim.environment.SimClock;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.ForwardingStateMachine;
import io.ukehi.statemachine.SessionEnd;
import io.ukehi.statemachine.StateMachine;
import org.agrona.concurrent.UnsafeBuffer;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * What every simulated cluster must still be able to do when its faults have healed. This check takes over the members'
 * disks, and starts the members without any setting of an operator. It then replaces a member from an empty disk,
 * restarts all members, and restores the cluster from its archive or from a backup.
 * <p>
 * After each step all members must have the state with which the simulation has ended. The simulation has held that
 * state against the acknowledged results, so each step keeps these too.
 * <p>
 * If a session expires meanwhile, the check compares the state just before that, and goes on with the new one.
 * <p>
 * These runs end without this check: those of a user's state machine, which may have no snapshots; those that end on
 * purpose with more damage than a cluster can survive, or with an unchecked snapshot; and {@code MixUps} and
 * {@code Restores}, which leave several histories.
 */
public final class FinalCheck extends SteppedCluster<FinalCheck.Member>
{
    private static final int PATIENCE_STEPS = 20_000;
    /** The longest reply that the state machine of any simulation may give. */
    public static final int MAX_REPLY_LENGTH = 20_000;
    private static final ArchivePolicy KEEP_ALL = new ArchivePolicy(0, 0, 1L << 30, 64 * 1024);

    /** The program that the cluster runs. */
    public interface Program<S extends StateMachine>
    {
        S newMachine();

        /** A hash of the state, also if the engine gets no digest. */
        long stateOf(S machine);

        /** A command that changes the state; null if the program's observers allow none that they do not know. */
        default byte[] command()
        {
            return null;
        }

        /** Called before the engine calls the state machine of a member. */
        default void onTurn(final RunningMember member)
        {
        }
    }

    /** Null if the cluster has no archive. */
    SimArchive archive;
    SnapshotPolicy policy = SnapshotPolicy.BY_HAND;
    private final Program<?> program;
    private final Supplier<LogConfig> logConfig;
    private final SnapshotConfig snapshotConfig;
    private final long capacity;
    private long state;
    /** What the engine keeps beside the state; null until the first step. */
    private List<Long> kept;
    /** The last entry that the simulation has applied. */
    private long endIndex;
    /** Whether a timer has fired or a session has expired since the last step, which may have changed the state. */
    private boolean hasChanged;

    /** @param capacity of a new disk. */
    public FinalCheck(
        final long seed,
        final Program<?> program,
        final Supplier<LogConfig> logConfig,
        final SnapshotConfig snapshotConfig,
        final long capacity)
    {
        super(seed, 14, 25 * SimClock.MS);
        this.program = program;
        this.logConfig = logConfig;
        this.snapshotConfig = snapshotConfig;
        this.capacity = capacity;
    }

    /**
     * Ends the members of a small simulation, and checks what they leave.
     *
     * @param archive null if the cluster has none.
     * @param state   as {@link Program#stateOf} gives it for the members that are up to date.
     */
    public static void after(
        final SteppedCluster<?> cluster, final Program<?> program, final SimArchive archive, final long state)
    {
        cluster.await(() -> null != cluster.settledMembers(), PATIENCE_STEPS, "a member leads at the end");
        final SteppedMember leader = cluster.leader();
        final Configuration voters = cluster.settledMembers();
        final long index = leader.replica.raft().commitIndex();
        final FinalCheck check =
            new FinalCheck(cluster.seed, program, leader::logConfig, leader.snapshotConfig(), leader.disk.capacity());
        check.kept = keptBy(leader.replica);
        check.startNs = cluster.timeNs();
        check.policy = leader.policy();
        check.archive = null == archive ? null : archive.copy();
        for (final SteppedMember member : cluster.members)
        {
            member.end(false, SteppedMember.NEVER);
            if (voters.isMember(member.id))
            {
                check.takeOver(member.id, member.disk, member.bootId);
            }
        }
        check.run(index, state);
    }

    /** Adds a stopped member. */
    public void takeOver(final int id, final SimDisk disk, final long bootId)
    {
        final Member member = add(id);
        member.disk = disk;
        member.bootId = bootId;
    }

    private Member add(final int id)
    {
        final Member member = new Member(id);
        member.disk.capacity(capacity);
        member.startDueNs = 0;
        members.add(member);
        return member;
    }

    /**
     * @param index    of the last committed entry.
     * @param expected the state after that entry.
     * @throws Violation with the story of this check.
     */
    public void run(final long index, final long expected)
    {
        endIndex = index;
        state = expected;
        try
        {
            run();
        }
        catch (final Violation violation)
        {
            throw new Violation(violation.getMessage() + "\n" + describe(), violation.getCause());
        }
    }

    @Override
    protected String settings()
    {
        return "the final check";
    }

    @Override
    protected void play() throws IOException
    {
        compare("a start without settings");
        replace();
        compare("a member is replaced");
        members.forEach(member -> member.end(false, random.nextLong(8 * stepNs)));
        compare("all members restart");
        restore(null == archive ? fromBackup() : fromArchive());
        compare("a restore");
        final byte[] command = program.command();
        if (null != command)
        {
            apply(command);
        }
    }

    /** The numbers of timers, sessions and request keys. Keys count only if none can expire during this check. */
    private static List<Long> keptBy(final Replica replica)
    {
        final long retentionNs = replica.raft().configuration().keys().retentionNs();
        final boolean areKeysKept = retentionNs >= SteppedMember.SESSIONS.timeoutNs();
        return List.of(
            replica.timerCount(), (long)replica.sessions().count(), areKeysKept ? replica.keys().count() : 0L);
    }

    private void compare(final String step)
    {
        await(this::isLevel, PATIENCE_STEPS, "the final check: all members are up to date after " + step);
        final Member leader = leader();
        state = hasChanged ? leader.state.getAsLong() : state;
        kept = hasChanged || null == kept ? keptBy(leader.replica) : kept;
        hasChanged = false;
        endIndex = leader.replica.appliedIndex();
        for (final Member member : members)
        {
            member.hasRunChanged = false;
            Rule.check(state == member.state.getAsLong() && kept.equals(keptBy(member.replica)),
                "the final check: the state is the same after " + step, member.id, endIndex);
        }
        say("all members have the state after " + step);
    }

    private void apply(final byte[] command)
    {
        final UnsafeBuffer payload = new UnsafeBuffer(new byte[CommandEntryDecoder.BLOCK_LENGTH + command.length]);
        payload.putBytes(CommandEntryDecoder.BLOCK_LENGTH, command);
        await(() -> null != leader() && leader().replica.propose(payload, 0, payload.capacity()) > 0, PATIENCE_STEPS,
            "the final check: the restored cluster takes a command");
        final long before = state;
        hasChanged = true;
        compare("a command");
        Rule.check(before != state, "the final check: the restored cluster applies a command", 0, endIndex);
    }

    private boolean isLevel()
    {
        return null != settledMembers() && members.stream().allMatch(member -> member.isLevelWith(leader()));
    }

    /** A machine has lost its disk, unless the others could not go on without it. */
    private void replace()
    {
        final int[] voters = settledMembers().voters();
        final KeyTerms keys = settledMembers().keys();
        final int oldId = voters[random.nextInt(voters.length)];
        final int id = members.stream().mapToInt(member -> member.id).max().orElseThrow() + 1;
        say("member " + id + " replaces member " + oldId);
        final Member old = members.stream().filter(member -> oldId == member.id).findAny().orElseThrow();
        if (voters.length > 2)
        {
            old.end(true, SteppedMember.NEVER);
        }
        add(id).keys = keys;
        order(raft -> raft.reconfigure(raft.configuration().replace(oldId, id, SteppedMember.addressOf(id))),
            now -> now.isVoter(id) && !now.isMember(oldId), PATIENCE_STEPS, "the final check: a member is replaced");
        old.stopReplica();
        members.remove(old);
    }

    private GroupRestore fromBackup() throws IOException
    {
        return backUp(this, members.get(random.nextInt(members.size())), endIndex).get();
    }

    /** Takes a backup that has an entry, and returns what prepares each restore of it. */
    public static Supplier<GroupRestore> backUp(
        final SteppedCluster<?> cluster, final SteppedMember member, final long index) throws IOException
    {
        cluster.await(() -> member.replica.snapshotIndex() >= index ||
            member.replica.snapshotTakenBytes() < 0 && !member.replica.takeSnapshot(), PATIENCE_STEPS,
            "a member takes a snapshot for a backup");
        final SnapshotHold hold = member.replica.holdSnapshot();
        try (BackupSource source = new BackupSource(member.files(), hold))
        {
            final byte[] bytes = source.readAllBytes();
            return () -> GroupRestore.of(hold.manifest(), new Recording.Start(hold.manifest().index(),
                hold.manifest().clusterTimeNs(), "the backup", () -> new ByteArrayInputStream(bytes), null));
        }
    }

    private GroupRestore fromArchive() throws IOException
    {
        await(() -> members.stream().allMatch(member -> member.link.end.last() >= endIndex &&
            null == member.link.hold && member.link.wantedAfter < 0), PATIENCE_STEPS,
            "the final check: the archive gets the last entry");
        final Timeline timeline =
            new History(archive, "%016x".formatted(leader().link.identity)).contents().timeline();
        return GroupRestore.of(Range.find(List.of(timeline), Moment.LATEST, Moment.LATEST), 0);
    }

    private void restore(final GroupRestore restore)
    {
        say("the cluster is restored");
        beginCluster(random.nextLong() >>> 1 | 1);
        restore.timedBy(termClock());
        final int[] ids = IntStream.rangeClosed(1, random.between(1, 3)).toArray();
        for (final int id : ids)
        {
            final Member member = add(id);
            // The disk for a restore must hold the archive's log since its snapshot, which may be long.
            member.disk.capacity(SimDisk.UNBOUNDED);
            restore.fill(member.disk, member.disk, id, Configuration.ofVoters(ids).withIdentity(identity),
                logConfig.get().bootId(member.bootId), random.nextLong() | 1);
            member.disk = member.disk.handOver();
        }
    }

    /** A member with the default timeouts, and with room for all that any simulation has agreed on. */
    final class Member extends SteppedMember
    {
        private LongSupplier state;
        private boolean hasRunChanged;
        /** A new member must have room for the keys, or it would not become a voter. */
        private KeyTerms keys = KeyTerms.NONE;

        private Member(final int id)
        {
            super(FinalCheck.this, id, FinalCheck.this.random.split(id));
        }

        @Override
        protected LogConfig logConfig()
        {
            return logConfig.get().hasPeers(true);
        }

        @Override
        protected SnapshotConfig snapshotConfig()
        {
            return snapshotConfig;
        }

        @Override
        protected RaftConfig raftConfig()
        {
            final RaftConfig config = new RaftConfig(id);
            config.keys = keys;
            return config;
        }

        @Override
        protected SnapshotPolicy policy()
        {
            return policy;
        }

        @Override
        protected ReplicaLimits limits()
        {
            return new ReplicaLimits(MAX_REPLY_LENGTH).withApplyLimit(256).withPendingLimit(64).withSessions(SESSIONS)
                .withReadQueueLength(1024).withPendingLength(1024)
                .with(CheckPolicy.every(1000 * SimClock.MS));
        }

        @Override
        protected StateMachine newMachine()
        {
            return watched(program);
        }

        private <S extends StateMachine> StateMachine watched(final Program<S> ofCluster)
        {
            final S machine = ofCluster.newMachine();
            state = () -> ofCluster.stateOf(machine);
            hasRunChanged = false;
            return new ForwardingStateMachine(machine)
            {
                @Override
                public void onTimer(final CommandHeader header, final long timerId)
                {
                    beforeEvent(header.index());
                    super.onTimer(header, timerId);
                }

                @Override
                public void onSessionClosed(final long sessionId, final long clusterTimeNs, final SessionEnd reason)
                {
                    beforeEvent(replica.appliedIndex() + (SessionEnd.CLOSED_BY_STATE_MACHINE == reason ? 0 : 1));
                    super.onSessionClosed(sessionId, clusterTimeNs, reason);
                }
            };
        }

        /** A new event may change the state, so the state before it is the last one that can be compared. */
        private void beforeEvent(final long index)
        {
            if (index > endIndex && !hasRunChanged)
            {
                hasRunChanged = true;
                hasChanged = true;
                Rule.check(replica.snapshotIndex() > endIndex || FinalCheck.this.state == state.getAsLong(),
                    "the final check: the state is the same until the next event", id, index);
            }
        }

        @Override
        protected void beforeStart()
        {
            if (null != archive)
            {
                archiveTo(archive, KEEP_ALL, error -> say(error.getMessage()));
            }
        }

        @Override
        protected void beforeWork()
        {
            program.onTurn(this);
        }

        @Override
        protected void runHelpers()
        {
            super.runHelpers();
            runArchiver(null == archiver ? 0 : 16);
        }
    }
}
