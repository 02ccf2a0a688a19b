package io.ukehi.sim.scenario.procedures;

import io.ukehi.sim.SimRandom;
import java.util.List;
import java.util.stream.Stream;

/**
 * The faults of {@link Procedures}, which strike in storms while the operator works. The manual promises to survive
 * the loss of a minority's data, so a fault that destroys data needs three voters that have all of theirs.
 */
final class ProcedureFaults
{
    /** The last step of a storm so far. */
    int lastStormStep;
    private final Procedures world;
    private final SimRandom random;
    private final int stepsPerFault;
    private int stormSteps;
    private boolean mayDestroy;

    ProcedureFaults(final Procedures world, final SimRandom random)
    {
        this.world = world;
        this.random = random;
        stepsPerFault = random.between(10, 60);
        world.lossRate = random.rate(2, 0.2);
        world.lateRate = random.rate(2, 0.2);
    }

    /**
     * A storm may begin.
     *
     * @param isDestructive false if the operator is about to take members away, so that the others need their data.
     */
    void change(final boolean isDestructive)
    {
        mayDestroy = isDestructive;
        stormSteps = 0 == random.nextInt(3) ? 0 : random.between(20, 250);
        world.isCalm = 0 == stormSteps;
    }

    void onStep()
    {
        if (0 == stormSteps)
        {
            return;
        }
        lastStormStep = world.steps;
        if (0 == --stormSteps)
        {
            heal();
        }
        else if (0 == random.nextInt(stepsPerFault))
        {
            strike();
        }
    }

    private void heal()
    {
        world.say("the storm ends");
        world.isCalm = true;
        world.side = 0;
        for (final ProcedureMember member : world.members)
        {
            member.operationsLeft = -1;
            member.isCutWhileSettingAside = false;
            member.disk.capacity(world.capacity);
        }
    }

    private void strike()
    {
        final ProcedureMember any = world.members.get(random.nextInt(world.members.size()));
        final ProcedureMember member = random.nextBoolean() || null == world.leader() ? any : world.leader();
        final long pauseNs = random.nextLong(1 + random.nextLong(stormSteps * world.stepNs));
        final int choice = null == member.replica ? -1 : random.nextInt(10);
        switch (choice)
        {
            case 0 -> member.end(false, pauseNs);
            case 1 -> member.end(mayLosePower(member), pauseNs);
            case 2 -> member.operationsLeft = world.has(Feature.ASYNC) ? -1 : random.nextInt(20);
            case 3 -> world.side = 1L << member.id;
            case 4 -> fillDisk(member);
            case 5, 6, 7 -> damageSnapshots(member, pauseNs);
            default -> world.side = 0;
        }
    }

    private boolean mayLosePower(final ProcedureMember member)
    {
        final boolean mayLose = !world.has(Feature.ASYNC) || harm(member);
        if (mayLose)
        {
            world.onUsed(Feature.ASYNC);
        }
        return mayLose;
    }

    /** Returns whether the member may lose data now. No other one may, until this one has caught up. */
    private boolean harm(final ProcedureMember member)
    {
        final boolean isBearable = mayDestroy && world.members.size() > 2 &&
            world.members.stream().allMatch(each -> each.isWhole && !each.mayDiffer);
        member.isWhole &= !isBearable;
        return isBearable;
    }

    private void fillDisk(final ProcedureMember member)
    {
        if (world.has(Feature.TIGHT_DISKS))
        {
            world.say("another program fills the disk of " + member);
            member.disk.capacity(member.disk.allocated());
        }
    }

    /** Damages the newest snapshot or all of them. The power may fail while the next start deals with that. */
    private void damageSnapshots(final ProcedureMember member, final long pauseNs)
    {
        if (!world.has(Feature.DAMAGED_SNAPSHOTS) || 0 == member.replica.snapshotIndex() || !harm(member))
        {
            return;
        }
        member.end(false, pauseNs);
        final List<String> manifests = Stream.of(member.disk.list())
            .filter(name -> name.startsWith("snapshot-") && name.endsWith(".manifest")).toList();
        for (final String name : random.nextBoolean() ? manifests : List.of(manifests.getLast()))
        {
            world.say("member " + member.id + " has damage in " + name);
            member.disk.flipBit(random.nextBoolean() ? name : name.replace(".manifest", ".part-00000"), 40, 1);
        }
        member.isCutWhileSettingAside = random.nextBoolean();
        member.operationsLeft = member.isCutWhileSettingAside ? -1 : random.nextInt(60);
        // No build can repeat the entries before an accepted difference, which an older snapshot needs.
        member.mayDiffer = world.operator.hasChangedPast();
        world.onUsed(Feature.DAMAGED_SNAPSHOTS);
    }
}
