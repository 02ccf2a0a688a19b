package io.ukehi.sim.scenario.upgrades;

import io.ukehi.internal.raft.RaftLog;
import io.ukehi.internal.replica.SnapshotPolicy;
import io.ukehi.sim.environment.Rule;
import io.ukehi.sim.environment.SimClock;
import io.ukehi.sim.stepped.FinalCheck;
import io.ukehi.sim.stepped.SteppedCluster;
import java.util.function.BooleanSupplier;

/**
 * A small simulation of one to five members that run different builds of a {@link Ledger}, under faults of network and
 * power. {@link UpgradeRules} and the {@link Chronicle} judge each step. At the end the faults stop, and an operator
 * who follows the messages must get all members to run with the recorded state.
 * <p>
 * The builds differ in their state, their replies, the commands and timers at which they throw, or their digest, which
 * may be slow or missing. A member may also have its checks switched off. The rules are:
 * <ul>
 *   <li>The log records only the states and failures of a majority. Each result continues the one before, and contains
 *   no failed call.</li>
 *   <li>A member stops only if its log contradicts it, or if a call cannot fail alone. Its message names the right
 *   entries and tables.</li>
 *   <li>A member that differs from a result in its log does not become ready, and answers no query.</li>
 *   <li>A snapshot has a state that a committed result contains.</li>
 *   <li>A caller hears of a failure only when its record is committed. No member that has the record makes the call
 *   again.</li>
 *   <li>At the end all members run with the recorded state, and the idle log stops growing.</li>
 * </ul>
 * These rules allow three things that checks do not prevent:
 * <ul>
 *   <li>Another build may change the effect of the entries after the last recorded result.</li>
 *   <li>A wrong member may answer with wrong results until the next check. That includes a leader's replies to
 *   commands.</li>
 *   <li>A requested snapshot is finished unchecked if no result comes within five election timeouts. The run then ends
 *   early.</li>
 * </ul>
 * A full disk or a very long log also lets a snapshot finish unchecked, but this simulation has neither. It takes no
 * snapshots if one of the builds lacks a digest, and the operator accepts a difference only in a healthy cluster
 * without snapshots.
 */
public final class Upgrades extends SteppedCluster<UpgradeMember>
{
    private static final long STEP_NS = 5 * SimClock.MS;
    private static final int FAULTY_STEPS = 500;
    private static final int PATIENCE_STEPS = 10_000;

    final Chronicle chronicle;
    final UpgradeOperator operator;
    final UpgradeCallers callers;
    final SnapshotPolicy snapshots;
    final long checkIntervalNs;

    private final int stepsPerFault;
    private boolean hasUncheckedSnapshot;

    public Upgrades(final long seed)
    {
        super(seed, 9, STEP_NS);
        delaySteps = 1;
        final int size = new int[]{1, 2, 3, 3, 3, 3, 3, 3, 4, 5}[random.nextInt(10)];
        for (int id = 1; id <= size; id++)
        {
            members.add(new UpgradeMember(this, id, random.split(id)));
        }
        lossRate = random.rate(2, 0.2);
        lateRate = random.rate(2, 0.2);
        stepsPerFault = random.between(15, 80);
        checkIntervalNs = random.between(2, 60) * STEP_NS;
        chronicle = new Chronicle(size);
        operator = new UpgradeOperator(this, random.split(10));
        // A build without a digest refuses the snapshot of a build that has one.
        snapshots = !operator.hasEqualDigests() || 0 == random.nextInt(3) ?
            SnapshotPolicy.BY_HAND : SnapshotPolicy.BY_HAND.withEntries(random.between(5, 50)).withMinEntries(1)
                .keeping(0, random.nextInt(20)).withSliceLength(4096);
        callers = new UpgradeCallers(this, random.split(11));
    }

    @Override
    protected void play()
    {
        await(() -> members.stream().allMatch(member -> member.isReady() && member.replica.checks().areAgreed() &&
            member.replica.sessions().count() > 0), "the cluster begins");
        if (!operator.hasEqualDigests())
        {
            // From now on the messages have a digest, which a blank report lacks.
            callers.send(Ledger.PUBLISH);
        }
        isCalm = false;
        for (int i = 0; i < FAULTY_STEPS && !hasUncheckedSnapshot; i++)
        {
            if (0 == random.nextInt(stepsPerFault))
            {
                strike();
            }
            step();
        }
        if (!hasUncheckedSnapshot)
        {
            recover();
        }
    }

    private void strike()
    {
        final UpgradeMember any = members.get(random.nextInt(members.size()));
        final UpgradeMember member =
            random.nextBoolean() ? any : members.stream().filter(UpgradeMember::isLeader).findAny().orElse(any);
        switch (random.nextInt(12))
        {
            case 0 -> member.end(random.nextBoolean(), random.nextLong(4 * UpgradeMember.ELECTION_MAX_NS));
            case 1 -> member.operationsLeft = random.nextInt(20);
            case 2, 3 -> side = 1 << member.id | (random.nextBoolean() ? 0 : 1 << any.id);
            case 4, 5, 6 -> side = 0;
            case 7 -> member.isSnapshotRequested |=
                operator.hasEqualDigests() && member.isReady() && member.replica.takeSnapshot();
            default -> operator.roll();
        }
    }

    /** A result or a failure has come into a log. It is seldom truncated, unless its leader is cut off right now. */
    void onFinding(final UpgradeMember member)
    {
        if (!isCalm && member.isLeader() && 0 == random.nextInt(20))
        {
            side = 1 << member.id;
        }
    }

    private void recover()
    {
        say("the faults end");
        isCalm = true;
        side = 0;
        operator.unify();
        settle(Ledger.PAY);

        final RaftLog log = members.getFirst().replica.log();
        final long lastIndex = log.lastIndex();
        final long lastTerm = log.lastTerm();
        final long endNs = timeNs() + checkIntervalNs + UpgradeMember.ELECTION_MAX_NS;
        await(() -> timeNs() > endNs, "time passes");
        Rule.check(log.lastIndex() == lastIndex || log.lastTerm() > lastTerm,
            "an idle cluster appends nothing", 1, lastIndex);
        settle(Ledger.PLAIN);
        final UpgradeMember model = operator.tryLastRelease();
        FinalCheck.after(this, Ledger.program(model.release, chronicle), null, model.rules.ledger.stateDigest());
    }

    /** Sends a command, and waits until all members have the state that the log records after it. */
    void settle(final int kind)
    {
        await(() -> callers.isAnswered() && members.stream().allMatch(UpgradeMember::isReady),
            "all members start, and each command has an outcome");
        callers.send(kind);
        await(() -> callers.isAnswered() && members.stream().allMatch(this::isSettled),
            "all members come to rest with the recorded state");
    }

    private boolean isSettled(final UpgradeMember member)
    {
        return member.isReady() && member.replica.isQuiet() && 0 == member.replica.timerCount() &&
            member.replica.appliedIndex() == chronicle.result.position() &&
            member.replica.checks().verifiedIndex() >= chronicle.result.state().index() &&
            member.rules.ledger.state.isSame(chronicle.result.state()) &&
            null == chronicle.failures.ceilingKey(chronicle.result.index());
    }

    void await(final BooleanSupplier isSo, final String what)
    {
        await(() ->
        {
            if (members.stream().allMatch(member -> member.isReady() && member.replica.checks().isDisputed()))
            {
                operator.unify();
            }
            return isSo.getAsBoolean();
        }, PATIENCE_STEPS, "without faults " + what);
    }

    /** The operator has forced a snapshot. No build can correct it if it is wrong, so the run ends here. */
    void onUncheckedSnapshot()
    {
        hasUncheckedSnapshot = true;
    }

    @Override
    protected String settings()
    {
        return members.size() + " members with different builds";
    }
}
