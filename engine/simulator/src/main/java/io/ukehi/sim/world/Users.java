package io.ukehi.sim.world;

import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.replica.Replica;
import io.ukehi.sim.FaultKind;
import io.ukehi.sim.SimRandom;
import io.ukehi.sim.environment.SimClock;
import io.ukehi.sim.environment.SimEvent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** The users of a world, the faults that strike their side of the network, and the other cluster. */
final class Users
{
    /** Longer than a user rests, and then needs to find the leader. */
    private static final long RECOVERY_NS = 15_000 * SimClock.MS;

    private final SimWorld world;
    private final SimSettings settings;
    private final SimRandom random;
    private final List<User> all = new ArrayList<>();
    private final List<LockHolder> holders = new ArrayList<>();
    /** By the index of an entry: whether the {@link SessionClosingMachine} closes its session. */
    private final Map<Long, Boolean> shutOut = new HashMap<>();
    private final boolean closesSessions;
    private final boolean hasLock;
    private final boolean isRestingAtLast;
    /** All users have this wall clock, because they tell each other when a key was first sent. */
    private final SimClock clock;
    /** Nodes that have been members: a bit for each, by its id. */
    private long formerMembers;
    /** As the last leader had them. */
    private Configuration members;
    private long identity;
    private long maintenanceEndNs;
    private long restNs = Station.NEVER;
    private long overloadEndNs;
    private long leaderAppliedIndex;
    private long appliedNs;
    /** Null while there is none. */
    private OtherCluster other;

    Users(final SimWorld world, final SimRandom random)
    {
        this.world = world;
        this.settings = world.settings();
        this.random = random;
        members = Configuration.ofVoters(IntStream.rangeClosed(1, settings.members).toArray());
        formerMembers = (1L << settings.members + 1) - 2;
        closesSessions = 0 == random.nextInt(3);
        hasLock = world.dialect().isKeyValue() && 0 == random.nextInt(4);
        isRestingAtLast = 0 == random.nextInt(hasLock ? 2 : 6);
        clock = new SimClock(random, 0);
    }

    void start()
    {
        final int keyed = world.hasKeys() ? 2 : 0;
        final int named = world.hasNames() ? random.between(2, 3) : 0;
        for (int i = 0; i < keyed; i++)
        {
            all.add(new KeyedProgram(world, all.size(), random.split(all.size())));
        }
        final SenderNames.Name shared = new SenderNames.Name("gateway");
        for (int i = 0; i < named; i++)
        {
            final SenderNames.Name name = i < 2 ? shared : new SenderNames.Name("bridge");
            all.add(i > 0 && random.nextBoolean() ?
                new NumberedProgram(world, all.size(), name, random.split(all.size())) :
                new NamedProgram(world, all.size(), name, random.split(all.size())));
        }
        for (int i = keyed + named; i < settings.senders; i++)
        {
            all.add(world.dialect().isKeyValue() && 0 == random.nextInt(3) ?
                new FutureProgram(world, all.size(), random.split(all.size())) :
                new Sender(world, all.size(), random.split(all.size())));
        }
        for (int i = hasLock ? 2 : random.nextInt(2); i > 0; i--)
        {
            all.add(new Program(world, all.size(), hasLock, random.split(all.size())));
        }
        all.add(new LogReader(world, all.size(), random.split(all.size())));
        all.forEach(user -> user.wakeAt(random.nextLong(settings.electionMaxNs)));
        planFault();
    }

    void onClosedByClient(final long sessionId)
    {
        holders.forEach(holder -> holder.onClosedByClient(sessionId));
    }

    LockHolder newHolder(final Program program)
    {
        holders.add(new LockHolder(program, holders));
        return holders.getLast();
    }

    void handle(final SimEvent event)
    {
        switch (event.kind)
        {
            case USER -> all.get(event.node).onWake(event.a);
            case USER_FAULT -> strike();
            default ->
            {
                if (null != other)
                {
                    other.onWake();
                }
            }
        }
    }

    private void planFault()
    {
        world.queue().put(
            SimEvent.Kind.USER_FAULT, world.timeNs() + 1 + random.nextLong(8 * settings.faultIntervalNs), 0, 0);
    }

    private void strike()
    {
        if (world.isHealed())
        {
            return;
        }
        final ClientHost host = all.get(random.nextInt(all.size())).host;
        final long lengthNs = random.nextLong(1 + random.nextLong(3 * settings.sessionLimits.timeoutNs()));
        switch (random.nextInt(8))
        {
            case 0 -> host.move();
            case 1 -> host.loseDriver();
            case 2, 6 -> maintenanceEndNs = world.timeNs() + lengthNs;
            case 3, 4, 5 ->
            {
                world.hit(FaultKind.CLIENT_CUT_OFF);
                host.cut(random.nextBoolean() ? -1 : random.nextInt(), lengthNs);
            }
            default ->
            {
            }
        }
        reuseAddress();
        planFault();
    }

    /** Another cluster takes the address of a removed member, which the manual allows if no client names that. */
    private void reuseAddress()
    {
        for (int id = 1; id <= settings.size && null == other; id++)
        {
            final int place = id;
            if (0 != (formerMembers >> id & 1) && !members.isMember(id) &&
                all.stream().noneMatch(user -> user.reliesOn(place)))
            {
                world.hit(FaultKind.ADDRESS_REUSED);
                world.say("another cluster has the address of node " + id);
                other = new OtherCluster(
                    world, id, random.nextInt(4) > 0 ? id : 1 + random.nextInt(settings.size), random.nextInt(4) > 0,
                    random);
            }
        }
    }

    /** A client reads a member's answer to a Connect. */
    void onConnectReply(final int nodeId)
    {
        if (null != other && nodeId == other.placeId)
        {
            other.isMistakenForMember = true;
        }
    }

    /** A leader has new members. One that comes back gets its address again. */
    void onMembers(final Configuration configuration)
    {
        members = configuration;
        Arrays.stream(configuration.members()).forEach(id -> formerMembers |= 1L << id);
        if (null != other && configuration.isMember(other.placeId))
        {
            endOtherCluster();
        }
        if (!world.isHealed() && random.nextBoolean())
        {
            reuseAddress();
        }
    }

    private void endOtherCluster()
    {
        if (null != other)
        {
            other.end();
            other = null;
        }
    }

    /** The members that an operator would name now. */
    Configuration members()
    {
        final SimNode leader = world.leader();
        if (null != leader && leader.raft().configuration() != members)
        {
            onMembers(leader.raft().configuration());
        }
        return members;
    }

    /** Endpoints for a client: all voters, or one. */
    int[] someMembers(final SimRandom ofUser)
    {
        final int[] voters = members().voters();
        // Where members change, clients mostly name the same one, so that the addresses of others can be given away.
        final boolean isOne = settings.isChanging ? ofUser.nextInt(8) > 0 : 0 == ofUser.nextInt(4);
        return !isOne ? voters : new int[]{voters[settings.isChanging ? 0 : ofUser.nextInt(voters.length)]};
    }

    /** Of the cluster; 0 before an operator can know it. */
    long identity()
    {
        final SimNode leader = world.leader();
        identity = 0 == identity && null != leader ? leader.raft().clusterIdentity() : identity;
        return identity;
    }

    /** Whether the state machine closes the session of an entry. A holder of a lock could not know that in time. */
    boolean shutsOut(final long index, final boolean isNew)
    {
        return closesSessions && shutOut.computeIfAbsent(index, key ->
        {
            final boolean isMaintained = world.timeNs() < maintenanceEndNs;
            final boolean isSo = !world.isHealed() &&
                (isNew ? isMaintained : !hasLock && (isMaintained || 0 == random.nextInt(20)));
            if (isSo)
            {
                world.hit(FaultKind.SHUT_OUT);
            }
            return isSo;
        });
    }

    /** Whether the state machine throws at the command of a call. The first node that applies it decides for all. */
    boolean dooms(final Call call, final long index)
    {
        if (call.mayThrow)
        {
            call.mayThrow = false;
            call.isDoomed = !world.isHealed() && world.members().agreedAt(index).logRules().hasChecks() &&
                random.chance(world.checks().failureRate());
        }
        return call.isDoomed;
    }

    /** Whether users rest between their last calls, which takes simulated time. */
    boolean isRestingAtLast()
    {
        return isRestingAtLast;
    }

    /** The faults are over. Users begin nothing more. */
    void end()
    {
        endOtherCluster();
        all.forEach(user -> user.phase = User.Phase.QUIET);
    }

    /** The cluster has come to rest after the faults. */
    void onRest()
    {
        restNs = settings.hasLastingTerms() ? world.timeNs() : Station.NEVER;
    }

    /** Whether the cluster has been at rest for so long that it must have answered every earlier command. */
    boolean isLongAtRest()
    {
        return world.timeNs() - restNs > RECOVERY_NS;
    }

    /**
     * Notes how long a leader has appended since the entry of its own that it has just applied. Every kind of entry
     * counts, because a leader that is behind with the entries of sessions may apply no command for a long time.
     */
    void afterStep(final SimNode node)
    {
        final Replica replica = node.replica();
        final long index = replica.appliedIndex();
        appliedNs = Math.max(appliedNs, replica.appliedClusterTimeNs());
        if (node.isLeader() && index != leaderAppliedIndex)
        {
            leaderAppliedIndex = index;
            final long delayNs = replica.log().lastClusterTimeNs() - replica.appliedClusterTimeNs();
            if (delayNs > settings.sessionLimits.timeoutNs() / 2 && replica.log().termAt(index) == node.raft().term())
            {
                onOverload();
            }
        }
    }

    /** Cluster time of the latest entry that any member has applied. */
    long appliedNs()
    {
        return appliedNs;
    }

    /** Commands may find no room for a while. */
    void onOverload()
    {
        overloadEndNs = world.timeNs() + 2 * settings.sessionLimits.timeoutNs();
    }

    /** The time on the users' wall clock, which differs from cluster time by hours. */
    long epochNs()
    {
        clock.worldTime(world.timeNs());
        return clock.epochNs();
    }

    /** Whether commits have lately taken so long that a leader could not renew sessions in time. */
    boolean isOverloaded()
    {
        return world.timeNs() < overloadEndNs;
    }

    boolean isQuiet()
    {
        for (final User user : all)
        {
            if (!user.isQuiet())
            {
                return false;
            }
        }
        return true;
    }

    /** The cluster is at rest. Each user makes its last calls, and closes its client. */
    void finish()
    {
        all.forEach(user -> user.phase = User.Phase.HEALTHY);
        if (0 != identity() && 0 == random.nextInt(4))
        {
            world.hit(FaultKind.OLD_SITE_ALIVE);
            other = new OtherCluster(world, Visitor.OLD_SITE, Visitor.OLD_SITE, true, random);
            all.add(new Visitor(world, all.size(), random.split(all.size())));
            all.getLast().wakeAt(world.timeNs());
        }
    }

    boolean areDone()
    {
        for (final User user : all)
        {
            if (User.Phase.DONE != user.phase)
            {
                return false;
            }
        }
        return true;
    }

    void stop()
    {
        endOtherCluster();
        all.forEach(User::stop);
    }

    List<User> all()
    {
        return all;
    }
}
