package io.ukehi.sim.scenario.procedures;

import io.ukehi.internal.archive.ArchivePolicy;
import io.ukehi.internal.replica.SnapshotPolicy;
import io.ukehi.log.CorruptionPolicy;
import io.ukehi.sim.SimDisk;
import io.ukehi.sim.environment.Rule;
import io.ukehi.sim.environment.SimArchive;
import io.ukehi.sim.environment.SimClock;
import io.ukehi.sim.environment.SmallStorage;
import io.ukehi.sim.stepped.FinalCheck;
import io.ukehi.sim.stepped.Lineage;
import io.ukehi.sim.stepped.SteppedCluster;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A small simulation in which features meet. Each cluster draws its {@link Feature features} independently. Its
 * {@link ProcedureOperator operator} then carries out the manual's procedures in a random order, under load and
 * {@link ProcedureFaults faults}. After each one, all members must have one state with every acknowledged result. The
 * {@link FinalCheck} ends the run.
 * <p>
 * The operator meets a bug, releases a build that cannot repeat the past, raises the version, changes the past, and
 * changes the members. A procedure or a fault counts as used only if it has happened. The rules are:
 * <ul>
 *   <li>After each procedure all members have one state. It has each acknowledged result, each command once, and none
 *   that has failed.</li>
 *   <li>A member with the right build runs. It may need a replacement only if it has replayed other commands than the
 *   majority while the past was changed, or has lost its snapshot since. With a full disk it may stop once at a failed
 *   command.</li>
 *   <li>A member votes only when it has applied the log with the recorded state.</li>
 *   <li>A member that comes closer after a snapshot needs no second one, unless disks are tight or a fault
 *   intervenes.</li>
 * </ul>
 */
public final class Procedures extends SteppedCluster<ProcedureMember>
{
    static final int SEGMENT = 8192;
    static final int PATIENCE_STEPS = 10_000;
    static final ArchivePolicy ARCHIVE = new ArchivePolicy(0, 0, 1000 * SEGMENT, SEGMENT);

    /** The states that any member has had, by their hashes. */
    final Map<Long, Lineage> lineages = new HashMap<>(Map.of(0L, Lineage.EMPTY));
    /** The features that this run has come to use. */
    final Set<Feature> used = EnumSet.noneOf(Feature.class);
    final int founders;
    final int rowCount;
    /** Of each member's disk. */
    final long capacity;
    final long checkIntervalNs;
    final CorruptionPolicy corruptionPolicy;
    final SnapshotPolicy policy;
    /** Null if the cluster has none. */
    final SimArchive archive;
    final AccountHolders holders;
    final ProcedureFaults faults;
    final ProcedureOperator operator;
    private final Set<Feature> features = EnumSet.noneOf(Feature.class);

    public Procedures(final long seed)
    {
        super(seed, 15, 10 * SimClock.MS);
        delaySteps = 1;
        Stream.of(Feature.values()).filter(feature -> random.nextInt(5) < 2).forEach(features::add);
        Stream.of(Feature.NO_DIGEST, Feature.ARCHIVE).forEach(this::onUsed);
        founders = new int[]{1, 2, 3, 3, 3, 3, 3, 4, 5}[random.nextInt(9)];
        rowCount = random.between(1, 48);
        capacity = has(Feature.TIGHT_DISKS) ? 5L * (rowCount + 8) * (Accounts.ROW_LENGTH + 64) + 24 * SEGMENT :
            SimDisk.UNBOUNDED;
        checkIntervalNs = random.between(3, 40) * stepNs;
        corruptionPolicy =
            random.nextBoolean() ? CorruptionPolicy.ALERT_AND_CONTINUE : CorruptionPolicy.TRUNCATE_TO_LAST_GOOD;
        policy = drawPolicy();
        archive = has(Feature.ARCHIVE) ? new SimArchive(random.split(0)) : null;
        holders = new AccountHolders(this, random.split(-1));
        faults = new ProcedureFaults(this, random.split(-2));
        operator = new ProcedureOperator(this, random.split(-3));
    }

    private SnapshotPolicy drawPolicy()
    {
        if (has(Feature.TIGHT_DISKS))
        {
            return SmallStorage.defaultPolicy(64, 2 * SEGMENT, 4096, SEGMENT, 100_000);
        }
        return switch (random.nextInt(4))
        {
            case 0 -> SnapshotPolicy.BY_HAND;
            case 1 -> SnapshotPolicy.BY_HAND.withEntries(random.between(20, 200)).withMinEntries(1)
                .keeping(0, random.nextInt(40)).withSliceLength(4096);
            default -> SmallStorage.defaultPolicy(
                64, random.between(SEGMENT, 8 * SEGMENT), 4096, SEGMENT >> random.nextInt(6), 100_000);
        };
    }

    boolean has(final Feature feature)
    {
        return features.contains(feature);
    }

    void onUsed(final Feature feature)
    {
        if (has(feature))
        {
            used.add(feature);
        }
    }

    @Override
    protected void play()
    {
        for (int id = 1; id <= founders; id++)
        {
            members.add(new ProcedureMember(this, id, operator.build));
        }
        await(() -> members.stream().allMatch(member -> member.isReady() && member.replica.checks().areAgreed() &&
            member.replica.sessions().count() > 0), "the cluster begins");
        operator.work();
        FinalCheck.after(this, new Program(), archive, leader().accounts.stateDigest());
    }

    @Override
    protected void afterStep()
    {
        holders.loadSteps = Math.max(0, holders.loadSteps - 1);
        faults.onStep();
        operator.onStep();
    }

    void await(final BooleanSupplier isSo, final String what)
    {
        await(isSo, PATIENCE_STEPS, what);
    }

    /** Whether load and faults have ended, and all members that can run have applied all that the leader has. */
    boolean isAtRest()
    {
        return isCalm && 0 == holders.loadSteps && holders.isAnswered() && null != settledMembers() &&
            members.stream().allMatch(member -> member.needsReplacement || member.isLevelWith(leader()));
    }

    /** All members are at rest, and none needs a replacement. */
    void checkStates()
    {
        for (final ProcedureMember member : members)
        {
            holders.check(member);
            Rule.check(leader().accounts.lineage() == member.accounts.lineage(),
                "members that have applied the same have the same state", member.id, member.replica.appliedIndex());
        }
    }

    @Override
    protected String settings()
    {
        return founders + " founders, " + features + ", " + rowCount + " rows, " + policy;
    }

    /** The build with which the operator has ended. */
    private final class Program implements FinalCheck.Program<Accounts.Wrapper>
    {
        @Override
        public Accounts.Wrapper newMachine()
        {
            return new Accounts(Procedures.this, operator.build).new Wrapper();
        }

        @Override
        public long stateOf(final Accounts.Wrapper machine)
        {
            return machine.accounts().stateDigest();
        }

        @Override
        public byte[] command()
        {
            final UnsafeBuffer command = new UnsafeBuffer(new byte[Integer.BYTES]);
            command.putInt(0, holders.newNumber());
            return command.byteArray();
        }
    }
}
