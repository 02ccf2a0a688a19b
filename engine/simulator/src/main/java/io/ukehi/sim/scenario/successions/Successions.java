package io.ukehi.sim.scenario.successions;

import io.ukehi.client.ClientContext;
import io.ukehi.client.CommandReply;
import io.ukehi.client.SteppedClient;
import io.ukehi.fencing.FencingToken;
import io.ukehi.internal.cli.offline.GroupRestore;
import io.ukehi.internal.cli.offline.QuorumRecovery;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.sim.SimDisk;
import io.ukehi.sim.environment.SimClock;
import io.ukehi.sim.stepped.FinalCheck;
import io.ukehi.sim.stepped.PerfectPort;
import io.ukehi.sim.stepped.SteppedCluster;
import io.ukehi.sim.stepped.SteppedMember;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A small simulation in which other data takes the place of a cluster's own, while a real client and two read models
 * run on: copies, a restored backup, or empty directories. Nobody may take another history for the present:
 * <ul>
 *   <li>no cluster begins while a listed member is silent;</li>
 *   <li>a running client follows only its own cluster, or one that was restored from it;</li>
 *   <li>the fencing tokens and unique ids in its replies rise, also after only copies were left;</li>
 *   <li>a reader is told before it gets another history, and a move disturbs no reader and no session;</li>
 *   <li>a copy of a minority loses no acknowledged command, however it was put back.</li>
 * </ul>
 */
public final class Successions extends SteppedCluster<SuccessionMember>
{
    private static final long STEP_NS = 50 * SimClock.MS;
    private static final int SECOND_STEPS = 20;
    private static final int PATIENCE_STEPS = 3_000;
    /** Less than the time after which a client gives up a session by itself. */
    private static final int REPLY_STEPS = 25 * SECOND_STEPS;
    private static final int BEYOND_WAIT_STEPS = (int)(3 * SuccessionMember.WAIT_NS / STEP_NS);

    final Map<String, PerfectPort> ports = new HashMap<>();
    final int size = 1 + 2 * random.nextInt(3);

    private final Long2LongHashMap numbersBefore = new Long2LongHashMap(-1);
    private final List<ReadModel> readers = new ArrayList<>();
    private SteppedClient client;
    private int portCount;
    private boolean isLoaded;
    private boolean isAnswerDue;
    private boolean isStranger;
    private long acknowledged;
    private long lastToken;
    private long lastId;

    public Successions(final long seed)
    {
        super(seed, 19, STEP_NS);
        startNs = SimClock.EPOCH_NS;
        identity = newIdentity();
    }

    private long newIdentity()
    {
        return random.nextLong() >>> 1 | 1;
    }

    @Override
    protected void play() throws IOException
    {
        replaceMembers(identity, List.of());
        client = new SteppedClient(newContext(), 64 * 1024);
        readers.addAll(List.of(new ReadModel(this, null), new ReadModel(this, client)));
        serve();
        for (int left = random.between(1, 4); left > 0; left--)
        {
            switch (random.nextInt(1 == size ? 4 : 7))
            {
                case 0 -> putBackAll(false);
                case 1 -> move();
                case 2 -> restore();
                case 3 -> startElsewhere();
                case 4 -> putBackAll(true);
                case 5 -> putBackMajority();
                default -> putBackOne();
            }
            readers.forEach(reader -> reader.run(random.nextBoolean()));
            serve();
        }
        catchUp();
    }

    ClientContext newContext()
    {
        return PerfectPort.newClient(ports, "user" + ++portCount + ":4000", random, size).nanoClock(this::timeNs);
    }

    /** Starts the members that are down, and lets the client write. */
    private void serve()
    {
        members.stream().filter(member -> null == member.replica).forEach(SuccessionMember::start);
        write();
    }

    private void write()
    {
        isLoaded = true;
        for (int left = random.between(1, 30); left > 0; left--)
        {
            final long before = acknowledged;
            await(() -> acknowledged > before, REPLY_STEPS, "the client follows its own cluster, or a restored one");
        }
        isLoaded = false;
        await(() -> !isAnswerDue, PATIENCE_STEPS, "each command ends");
    }

    private void catchUp()
    {
        readers.forEach(reader -> reader.run(true));
        await(() -> null != leader() && members.stream().allMatch(member -> member.isLevelWith(leader())) &&
            readers.stream().allMatch(reader -> reader.hasReached(leader().machine.last())), PATIENCE_STEPS,
            "the readers get to the end of the present history");
    }

    /** The copies are from a running cluster or from a stopped one. */
    private List<SimDisk> copyAndGoOn(final List<SuccessionMember> running)
    {
        if (random.nextBoolean())
        {
            stopAll();
        }
        final List<SimDisk> copies = members.stream().map(member -> member.disk.afterKill()).toList();
        running.stream().filter(member -> null == member.replica).forEach(SuccessionMember::start);
        readers.forEach(reader -> reader.run(random.nextInt(4) > 0));
        write();
        readers.forEach(reader -> reader.run(random.nextBoolean()));
        stopAll();
        return copies;
    }

    private void stopAll()
    {
        members.forEach(member -> member.end(false, SteppedMember.NEVER));
        pass(random.between(3 * SECOND_STEPS, 6 * SECOND_STEPS));
    }

    /** @param disks the members' directories, which owe none of the lost entries; none for empty ones. */
    private void replaceMembers(final long ofCluster, final List<SimDisk> disks)
    {
        final List<SuccessionMember> before = List.copyOf(members);
        beginCluster(ofCluster);
        for (int i = 0; i < size; i++)
        {
            final SuccessionMember member = new SuccessionMember(this, i + 1);
            member.disk = disks.isEmpty() ? member.disk : disks.get(i);
            member.origin = before.isEmpty() ? member.origin : before.get(i).origin;
            members.add(member);
        }
    }

    /** A copy is a new directory, or it has overwritten the files of the old one. */
    private void markAsCopy(final SuccessionMember member)
    {
        member.isPutBack = random.nextBoolean();
        member.origin += member.isPutBack ? 0 : 1;
    }

    private void putBackAll(final boolean isOneLost)
    {
        catchUp();
        final List<SimDisk> copies = copyAndGoOn(members);
        if (random.nextBoolean())
        {
            say("the copies have a first life");
            replaceMembers(identity, copies.stream().map(SimDisk::afterKill).toList());
            members.forEach(this::markAsCopy);
            serve();
            stopAll();
        }
        replaceMembers(identity, copies);
        say("all directories come back from copies" + (isOneLost ? ", and a majority accepts the loss" : ""));
        members.forEach(this::markAsCopy);
        if (isOneLost)
        {
            final List<SuccessionMember> majority = members.subList(0, size / 2 + 1);
            for (final SuccessionMember member : majority)
            {
                new QuorumRecovery(member.disk, member.origin, termClock()).acceptLoss(null, 0);
                member.isPutBack = false;
            }
            majority.forEach(SuccessionMember::start);
            write();
        }
    }

    /** The others have been down since before the copies, so they remember no more than these. */
    private void putBackMajority()
    {
        catchUp();
        final int count = size / 2 + 1;
        members.subList(count, size).forEach(member -> member.end(false, SteppedMember.NEVER));
        replaceMembers(identity, copyAndGoOn(members.subList(0, count)));
        say("a majority comes back from copies");
        members.subList(0, count).forEach(this::markAsCopy);
    }

    /** The copy meets a minority that has missed the same commands, while all that have them are down. */
    private void putBackOne()
    {
        catchUp();
        final int count = size / 2 + 1;
        members.subList(count, size).forEach(member -> member.end(false, SteppedMember.NEVER));
        final List<SimDisk> disks = new ArrayList<>(copyAndGoOn(members.subList(0, count)));
        IntStream.range(1, size).forEach(i -> disks.set(i, members.get(i).disk));
        replaceMembers(identity, disks);
        say("member 1 comes back from a copy");
        markAsCopy(members.getFirst());
        members.getFirst().start();
        members.subList(count, size).forEach(SuccessionMember::start);
        pass(BEYOND_WAIT_STEPS);
        check(null == leader(), "a copy is recognised, however it was put back", leader());
        members.subList(1, count).forEach(SuccessionMember::start);
        catchUp();
        check(acknowledged <= leader().machine.last(), "a copy of a minority loses nothing", acknowledged);
    }

    private void move()
    {
        catchUp();
        final int toldCount = toldCount();
        final long sessionId = client.sessionId();
        readers.forEach(reader -> reader.run(random.nextBoolean()));
        stopAll();
        say("all directories move");
        members.forEach(this::markAsCopy);
        serve();
        catchUp();
        check(toldCount == toldCount(), "a move disturbs no reader", readers);
        check(0 == sessionId || sessionId == client.sessionId(), "a move ends no session", sessionId);
    }

    private int toldCount()
    {
        return readers.stream().mapToInt(reader -> reader.toldCount).sum();
    }

    /** The operator may find that the first restore was not good enough. */
    private void restore() throws IOException
    {
        catchUp();
        final Supplier<GroupRestore> backup = FinalCheck.backUp(this, leader(), leader().replica.appliedIndex());
        for (int times = random.between(1, 2); times > 0; times--)
        {
            serve();
            catchUp();
            stopAll();
            say("a backup is restored");
            replaceMembers(newIdentity(), List.of());
            final Configuration voters = Configuration.ofVoters(IntStream.rangeClosed(1, size).toArray());
            for (final SuccessionMember member : members)
            {
                backup.get().timedBy(termClock()).fill(member.disk, member.disk, member.id,
                    voters.withIdentity(identity), member.logConfig().bootId(member.bootId), random.nextLong() | 1);
                member.disk = member.disk.handOver();
            }
        }
    }

    /** The members start without their data, at first perhaps not all of them. Later they find it again. */
    private void startElsewhere()
    {
        catchUp();
        stopAll();
        final long own = identity;
        final List<SimDisk> disks = members.stream().map(member -> member.disk).toList();
        say("the members start on empty directories");
        replaceMembers(newIdentity(), List.of());
        isStranger = true;
        isLoaded = true;
        members.subList(0, size - 1).forEach(SuccessionMember::start);
        pass(BEYOND_WAIT_STEPS);
        check(members.stream().allMatch(member -> null == member.log || 0 == member.log.lastIndex()),
            "a new cluster waits for all its members", members);
        members.getLast().start();
        pass(3 * BEYOND_WAIT_STEPS);
        stopAll();
        isStranger = false;
        say("the members have their data again");
        replaceMembers(own, disks);
    }

    @Override
    protected void afterStep()
    {
        if (isLoaded && !isAnswerDue)
        {
            final long number = steps;
            final UnsafeBuffer command = new UnsafeBuffer(new byte[Long.BYTES]);
            command.putLong(0, number);
            isAnswerDue = true;
            client.client.submit(command.byteArray()).whenComplete((reply, failure) -> onEnd(number, reply, failure));
        }
        readers.forEach(ReadModel::step);
        client.doWork();
        client.runCallbacks();
        client.deliver(Integer.MAX_VALUE);
    }

    /** @param reply null if the command has failed, as it may in a session that the cluster has lost. */
    private void onEnd(final long number, final CommandReply reply, final Throwable failure)
    {
        isAnswerDue = false;
        if (null == reply)
        {
            say(failure.toString());
        }
        else
        {
            final long id = new UnsafeBuffer(reply.reply()).getLong(0);
            check(id > lastId && FencingToken.isBefore(lastToken, reply.fencingToken()),
                "ids and fencing tokens rise", id + " after " + lastId + " in " + reply + " after " + lastToken);
            lastId = id;
            lastToken = reply.fencingToken();
            acknowledged = number;
        }
    }

    void onApplied(final long numberBefore, final long number)
    {
        check(!isStranger, "a running client follows no cluster that was not restored from its own", number);
        numbersBefore.put(number, numberBefore);
    }

    long numberBefore(final long number)
    {
        return numbersBefore.get(number);
    }

    @Override
    protected String settings()
    {
        return size + " members";
    }
}
