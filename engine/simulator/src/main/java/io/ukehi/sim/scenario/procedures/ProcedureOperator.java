package io.ukehi.sim.scenario.procedures;

import io.ukehi.internal.checks.EntryRange;
import io.ukehi.internal.consensus.Raft;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.log.StorageException;
import io.ukehi.log.StorageFullException;
import io.ukehi.sim.SimRandom;
import io.ukehi.sim.environment.Rule;
import io.ukehi.sim.stepped.Lineage;
import io.ukehi.sim.stepped.SteppedMember;
import io.ukehi.statemachine.StateMachineException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Carries out the manual's procedures in {@link Procedures}, and does what the message of a stopped member advises. */
final class ProcedureOperator
{
    private static final Pattern SKIP = Pattern.compile("ukehi\\.skip\\.entry=(\\S+)");
    private static final Pattern ACCEPT = Pattern.compile("ukehi\\.check\\.accept=(\\S+)");
    private static final int MAX_VOTERS = 5;

    /** The build that all members should run. */
    Accounts.Build build = Accounts.Build.FIRST;
    private final Procedures world;
    private final SimRandom random;
    private final AccountHolders holders;
    private int lastId;
    /** The command at which the operator has just found a bug; 0 if there is none. */
    private int bugNumber;
    /** The last entry whose past the operator has changed, and whether the members may still need the setting. */
    private long acceptedIndex;
    private boolean isAccepting;
    /** The member that is about to vote, and the commit index when it was asked for; null if there is none. */
    private ProcedureMember newcomer;
    private long askedIndex;

    ProcedureOperator(final Procedures world, final SimRandom random)
    {
        this.world = world;
        this.random = random;
        this.holders = world.holders;
        lastId = world.founders;
    }

    boolean hasChangedPast()
    {
        return acceptedIndex > 0;
    }

    void work()
    {
        final List<Runnable> procedures = new ArrayList<>(List.of(this::letRun, this::meetBug, this::releaseBadBuild));
        addIf(Feature.VERSIONS, procedures, this::raiseVersion);
        addIf(Feature.ACCEPT, procedures, this::changePast);
        addIf(Feature.MEMBERS, procedures, this::changeMembers);
        addIf(Feature.MEMBERS, procedures, this::changeMembers);
        letRun();
        while (!procedures.isEmpty())
        {
            settle();
            procedures.remove(random.nextInt(procedures.size())).run();
        }
        settle();
    }

    private void addIf(final Feature feature, final List<Runnable> procedures, final Runnable procedure)
    {
        if (world.has(feature))
        {
            procedures.add(procedure);
        }
    }

    /** Begins load, and perhaps a storm. */
    private void begin(final String procedure, final boolean isDestructive)
    {
        world.say("the operator " + procedure);
        holders.loadSteps = random.between(10, random.nextBoolean() ? 60 : 200);
        world.faults.change(isDestructive);
    }

    /** Waits for rest, replaces the members whose messages ask for that, and checks the states. */
    private void settle()
    {
        do
        {
            world.await(world::isAtRest, "all members come to rest");
            // The manual promises a check within its interval.
            world.pass(world.checkIntervalNs / world.stepNs / 5 + 8);
            world.members.stream().filter(member -> member.needsReplacement).findFirst().ifPresent(this::replaceDisk);
        }
        while (!world.isAtRest() || world.members.stream().anyMatch(member -> member.needsReplacement));
        world.checkStates();
        for (final ProcedureMember member : world.members)
        {
            member.skipped = "";
            member.build = build;
            member.mayDiffer &= member.replica.snapshotIndex() < acceptedIndex;
            moveDamagedFilesAway(member);
        }
    }

    private static void moveDamagedFilesAway(final ProcedureMember member)
    {
        Stream.of(member.disk.list()).filter(name -> name.startsWith("damaged-")).forEach(member.disk::lose);
    }

    private void letRun()
    {
        begin("lets the cluster run", true);
        world.pass(random.nextInt(holders.loadSteps));
        world.members.stream().filter(member -> member.isReady() && random.nextBoolean())
            .forEach(member -> member.replica.takeSnapshot());
    }

    private void restart(final ProcedureMember member, final Accounts.Build newBuild)
    {
        member.build = newBuild;
        if (!member.needsReplacement)
        {
            member.end(false, random.nextLong(12 * world.stepNs));
        }
    }

    /** Upgrades one member at a time, and waits after each until it is ready. */
    private void rollOut(final Accounts.Build newBuild)
    {
        build = newBuild;
        for (final ProcedureMember member : world.members)
        {
            restart(member, newBuild);
            world.await(() -> member.needsReplacement || member.isReady(), "a member starts with a new build");
        }
    }

    private void raiseVersion()
    {
        begin("raises the version", true);
        final int version = build.version() + 1;
        order(raft -> raft.rules().hold(), Configuration::isRulesHeld, "the version is held");
        rollOut(build.withVersion(version));
        do
        {
            // The leader refuses while a member is stopped, and advises to remove it.
            if (world.members.stream().anyMatch(member -> member.mayDiffer))
            {
                settle();
            }
            order(raft -> raft.rules().raise(version), now -> version == now.rulesVersion() ||
                world.members.stream().anyMatch(member -> member.needsReplacement), "the version is raised");
        }
        while (version != world.settledMembers().rulesVersion());
        holders.loadSteps += 20;
        world.onUsed(Feature.VERSIONS);
    }

    private void order(final Consumer<Raft> request, final Predicate<Configuration> isDone, final String what)
    {
        world.order(raft ->
        {
            try
            {
                request.accept(raft);
            }
            catch (final IllegalArgumentException refusal)
            {
                world.say(refusal.getMessage());
            }
        }, isDone, Procedures.PATIENCE_STEPS, what);
    }

    /** All members run a build with a bug, which a new command meets. */
    private void meetBug()
    {
        final int number = holders.newNumber();
        final Accounts.Site[] sites = Accounts.Site.values();
        rollOut(build.withBug(number, sites[world.has(Feature.WRAPPER) ? random.between(1, 2) : 0]));
        begin("meets a bug", true);
        bugNumber = number;
        holders.send(number);
        settle();
        bugNumber = 0;
        if (random.nextBoolean())
        {
            // A command that has failed stays failed.
            rollOut(build.withBug(number, null));
        }
    }

    /** The numbers of the commands after an index, the newest first. */
    private List<Integer> commandsAfter(final long index)
    {
        final List<Integer> numbers = new ArrayList<>();
        for (Lineage state = world.leader().accounts.lineage(); state.index() > index; state = state.before())
        {
            numbers.add(state.call());
        }
        return numbers;
    }

    /** Sends a command, and waits until a check has protected it. Returns the members' snapshots, the oldest first. */
    private long[] prepareStop()
    {
        holders.send(holders.newNumber());
        settle();
        world.pass(world.checkIntervalNs / world.stepNs);
        world.await(world::isAtRest, "all members come to rest");
        return world.members.stream().mapToLong(member -> member.replica.snapshotIndex()).sorted().toArray();
    }

    /** Starts all members with a build that throws at a command that they have applied, and goes back later. */
    private void releaseBadBuild()
    {
        final List<Integer> numbers = commandsAfter(prepareStop()[0]);
        if (!numbers.isEmpty())
        {
            world.say("the operator releases a build that cannot repeat the past");
            final Accounts.Build bad =
                build.withBug(numbers.get(random.nextInt(numbers.size())), Accounts.Site.MACHINE);
            world.members.forEach(member -> restart(member, bad));
            world.pass(random.between(20, 80));
            begin("goes back", true);
            world.members.stream().filter(member -> bad == member.build).forEach(member -> restart(member, build));
        }
    }

    /** Accepts a difference. Without a digest, only a command that now fails alone is one that the members notice. */
    private void changePast()
    {
        final long[] snapshots = prepareStop();
        final boolean hasDigest = !world.has(Feature.NO_DIGEST);
        // Members with later snapshots than this one replay fewer commands, and get other states.
        final int minority = hasDigest ? random.nextInt((snapshots.length + 1) / 2) : 0;
        final long fromIndex = snapshots[snapshots.length - 1 - minority];
        final List<Integer> numbers = commandsAfter(fromIndex);
        if (numbers.isEmpty() || !hasDigest && !world.has(Feature.FAILS_ALONE))
        {
            return;
        }
        final List<Integer> changed = hasDigest ? numbers : List.of(numbers.get(random.nextInt(numbers.size())));
        holders.onRewritten(changed);
        build = hasDigest ? build.withOtherFees(changed) : build.withBug(changed.getFirst(), Accounts.Site.MACHINE);
        acceptedIndex = world.leader().log.lastIndex();
        isAccepting = true;
        for (final ProcedureMember member : world.members)
        {
            member.mayDiffer = commandsAfter(member.replica.snapshotIndex()).size() < numbers.size();
        }
        for (final ProcedureMember member : world.members)
        {
            restart(member, build);
        }
        begin("changes the past after entry " + fromIndex, false);
        world.await(() -> world.members.stream().allMatch(member -> member.needsReplacement ||
            member.isReady() && member.replica.snapshotIndex() >= member.accepted.to() && !isStillToStop(member)),
            "a snapshot follows an accepted difference");
        isAccepting = false;
        world.members.forEach(member -> member.accepted = EntryRange.NONE);
    }

    /** A member with another state stops at its next check, unless the leader's snapshot replaces that state first. */
    private boolean isStillToStop(final ProcedureMember member)
    {
        return member.mayDiffer && member.replica.log().firstIndex() <= acceptedIndex + 1;
    }

    private void changeMembers()
    {
        begin("changes the members", false);
        final int size = world.members.size();
        final ProcedureMember old = world.members.get(random.nextInt(size));
        switch (random.nextInt(4))
        {
            case 0 -> join(++lastId, size < MAX_VOTERS ? null : old);
            case 1 -> join(++lastId, old);
            default ->
            {
                if (size > 1 && random.nextBoolean())
                {
                    leave(old);
                }
                else
                {
                    replaceDisk(old);
                }
            }
        }
        world.onUsed(Feature.MEMBERS);
    }

    private void leave(final ProcedureMember old)
    {
        if (world.members.size() > 1)
        {
            world.say(old + " is removed");
            order(raft -> raft.reconfigure(raft.configuration().minus(old.id)), now -> !now.isMember(old.id),
                "a member is removed");
            old.stopReplica();
            world.members.remove(old);
        }
    }

    /** Removes a member, and adds it again with an empty disk. */
    private void replaceDisk(final ProcedureMember old)
    {
        leave(old);
        join(world.members.contains(old) ? ++lastId : old.id, null);
    }

    /**
     * Adds a voter, under load. Its first build may treat the past otherwise, or lack the version in force.
     *
     * @param old the member that it replaces; null for none.
     */
    private void join(final int id, final ProcedureMember old)
    {
        world.await(() -> null != world.leader(), "a member leads");
        final int choice = random.nextInt(4);
        final int inForce = world.leader().replica.raft().rules().inForce();
        newcomer = new ProcedureMember(world, id, 0 == choice && inForce > 0 ? build.withVersion(inForce - 1) :
            1 == choice && !world.has(Feature.NO_DIGEST) ? build.withOtherFees(commandsAfter(0)) : build);
        newcomer.isJoining = true;
        askedIndex = world.leader().replica.raft().commitIndex();
        world.members.add(newcomer);
        world.say("member " + id + " joins" + (null == old ? "" : " in place of " + old));
        holders.loadSteps += world.has(Feature.SLOW_TRANSFERS) ? 400 : 0;
        final String address = SteppedMember.addressOf(id);
        order(raft -> raft.reconfigure(null == old ?
            raft.configuration().plusVoter(id, address) : raft.configuration().replace(old.id, id, address)),
            now -> now.isVoter(id), "a member joins");
        holders.loadSteps = Math.min(holders.loadSteps, 20);
        if (null != old)
        {
            old.stopReplica();
            world.members.remove(old);
        }
    }

    /** The cluster must not depend on the vote of a member that is about to stop. */
    void onStep()
    {
        if (world.steps - world.faults.lastStormStep == Procedures.PATIENCE_STEPS / 2)
        {
            // No member deletes the files that it has set aside, so the manual tells the operator to move them.
            world.members.stream().filter(member -> null != member.replica && member.log.isFull())
                .forEach(ProcedureOperator::moveDamagedFilesAway);
        }
        final ProcedureMember leader = null == newcomer ? null : world.leader();
        if (null == leader || leader.replica.raft().configurationIndex() <= askedIndex)
        {
            return;
        }
        if (leader.replica.raft().configuration().isVoter(newcomer.id))
        {
            Rule.check(newcomer.highestIndex >= askedIndex, "a member votes only when it has applied the log",
                newcomer.id, newcomer.highestIndex);
            final long index = Math.min(askedIndex, leader.highestIndex);
            Rule.check(newcomer.highestState.at(index) == leader.highestState.at(index),
                "a member votes only when it has the recorded state", newcomer.id, index);
            newcomer.build = build;
            newcomer = null;
        }
        else if (newcomer.build.version() < build.version() && 0 == world.steps % 64)
        {
            // The leader refuses this build before the member has an entry at which it could stop.
            restart(newcomer, build);
        }
    }

    void onStopped(final ProcedureMember member, final RuntimeException stop)
    {
        final String message = stop.getMessage();
        final Matcher skip = SKIP.matcher(message);
        final Matcher accept = ACCEPT.matcher(message);
        if (stop instanceof StorageFullException && world.has(Feature.TIGHT_DISKS))
        {
            restart(member, member.build);
        }
        else if (stop instanceof StorageException)
        {
            throw stop;
        }
        else if (skip.find() && world.has(Feature.SKIP))
        {
            Rule.check(!member.skipped.contains(skip.group(1)), "the advised setting passes over the call",
                member.id, 0);
            member.skipped += "," + skip.group(1);
            restart(member, member.build);
        }
        else if (stop instanceof StateMachineException && 0 != bugNumber)
        {
            build = build.withBug(bugNumber, null);
            restart(member, build);
        }
        else if (!member.runningBuild.equals(build))
        {
            member.skipped = "";
            member.highestIndex = 0;
            restart(member, build);
        }
        else if (isAccepting && accept.find() && EntryRange.parse(accept.group(1)).to() <= acceptedIndex)
        {
            member.accepted = EntryRange.parse(accept.group(1));
            restart(member, build);
        }
        else if (message.contains("Start it again") && member.hasBeenFull)
        {
            // A member with a full disk cannot wait for the record of a failure.
            restart(member, build);
        }
        else
        {
            Rule.check(member.mayDiffer, "a member with the right build runs (" + message + ")", member.id, 0);
            member.end(false, SteppedMember.NEVER);
            member.needsReplacement = true;
        }
    }
}
