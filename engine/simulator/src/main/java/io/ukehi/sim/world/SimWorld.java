package io.ukehi.sim.world;

import io.ukehi.internal.assertion.Invariant;
import io.ukehi.internal.consensus.RaftInvariants;
import io.ukehi.internal.raft.RaftListener;
import io.ukehi.raft.Role;
import io.ukehi.sim.FaultKind;
import io.ukehi.sim.SimApplication;
import io.ukehi.sim.SimRandom;
import io.ukehi.sim.Violation;
import io.ukehi.sim.environment.EventQueue;
import io.ukehi.sim.environment.Rule;
import io.ukehi.sim.environment.SimEvent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/**
 * A simulated cluster with its clients and faults. The seed determines every event exactly. After every event the rules
 * are checked. At the end all faults stop, the cluster must work again, and the clients' history is checked.
 * <p>
 * Each start of a node also chooses a write mode. In a mapped log, a crash may leave any part of a write, even of a
 * sector.
 */
public final class SimWorld
{
    private final long seed;
    private final Consumer<String> trace;
    private final SimRandom random;
    private final SimSettings settings;
    private final CheckSettings checks;
    private final Dialect dialect;
    private final EventQueue queue = new EventQueue();
    private final SimNetwork network;
    private final List<SimNode> nodes = new ArrayList<>();
    private final RaftInvariants invariants;
    private final ElapsedTime elapsedTime;
    private final Workload workload;
    private final ClientNetwork clientNetwork;
    private final Users users;
    private final Calls calls = new Calls();
    private final MachineCalls machineCalls = new MachineCalls();
    private final BlockEvents blocks = new BlockEvents(this);
    private final RequestKeys keys;
    private final SenderNames names = new SenderNames(this);
    private final Readers readers;
    private final Subscribers subscribers = new Subscribers();
    private final FaultInjector faults;
    private final MemberChanges members;
    private final Latecomers latecomers;
    private final ProgramVersions programs;
    private final NodeEvents nodeEvents;
    private final Processes processes;
    private final LongCommands longCommands;
    private final LastChecks lastChecks;
    private final long[] hits = new long[FaultKind.values().length];
    private long[] stateDigests = new long[256];
    private long timeNs;
    private long events;
    private long userEvents;
    /** The first violation that was found in a listener or a state machine, where it may have been caught. */
    private Violation failure;
    private long digest;
    private boolean isHealed;
    /** Until then clients have nothing new to ask. */
    private long lullEndNs;
    /** More data is lost than the cluster can survive. */
    private boolean isHalted;
    private boolean isUndecided;

    /**
     * @param trace       receives every event; may be null.
     * @param application null for the key-value store.
     */
    public SimWorld(final long seed, final Consumer<String> trace, final SimApplication application)
    {
        this.seed = seed;
        this.trace = trace;
        this.random = new SimRandom(seed);
        this.settings =
            new SimSettings(random.split(1), new Bursts(new SimRandom(seed).split(15), null == application));
        this.checks = CheckSettings.of(settings, new SimRandom(seed).split(10));
        this.dialect = null == application ?
            new KvDialect(this) :
            new ApplicationDialect(application, seed);
        this.network = new SimNetwork(this, random.split(2));
        this.faults = new FaultInjector(this, random.split(3));
        this.workload = new Workload(this, random.split(4));
        this.users = new Users(this, random.split(5));
        this.clientNetwork = new ClientNetwork(this, new SimRandom(~seed));
        this.readers = new Readers(this, random.split(6));
        this.members = new MemberChanges(this, random.split(7));
        this.latecomers = new Latecomers(this, new SimRandom(SimRandom.mix(seed)));
        this.programs = new ProgramVersions(dialect, settings.size);
        this.nodeEvents = new NodeEvents(this, random);
        this.processes = new Processes(this, random);
        this.longCommands = new LongCommands(this, random);
        this.lastChecks = new LastChecks(this, random);
        this.keys = new RequestKeys(this, new SimRandom(seed).split(8));
        for (int id = 1; id <= settings.size; id++)
        {
            nodes.add(new SimNode(this, id, random.split(100 + id)));
        }
        this.invariants = new RaftInvariants(nodes);
        this.elapsedTime = new ElapsedTime(settings.driftPerMillion);
        if (settings.driftPerMillion > 0)
        {
            hit(FaultKind.DRIFT);
        }
    }

    /**
     * Runs this many events with faults, then ends the faults and checks that the cluster works.
     *
     * @throws Violation if a rule is broken.
     */
    public void run(final long maxEvents)
    {
        try
        {
            for (final SimNode node : nodes)
            {
                queue.put(SimEvent.Kind.RESTART, random.nextLong(settings.electionMaxNs), node.id(), 0);
            }
            workload.start();
            users.start();
            readers.start();
            queue.put(SimEvent.Kind.FAULT, faults.nextNs(), 0, 0);
            // The users' turns come on top, so that they do not thin out the faults of the members.
            while (events - userEvents < maxEvents)
            {
                step();
            }
            heal();
            if (faults.damage().strikeTogether())
            {
                lastChecks.checkHalt();
            }
            else
            {
                lastChecks.checkLiveness();
            }
            blocks.count();
            isUndecided = lastChecks.checkHistory();
            // A user's state machine may have no snapshots, or timers that never come to rest.
            if (!isHalted && dialect.isKeyValue())
            {
                lastChecks.checkFinally();
            }
        }
        catch (final Throwable thrown)
        {
            throw fail(thrown instanceof Violation violation ? violation : new Violation(thrown.toString(), thrown));
        }
        finally
        {
            users.stop();
            for (final SimNode node : nodes)
            {
                if (node.isUp())
                {
                    node.end(false);
                }
            }
        }
    }

    void step()
    {
        final SimEvent event = queue.poll();
        timeNs = event.timeNs;
        events++;
        if (null != trace)
        {
            trace.accept(describe(event));
        }
        digest = SimRandom.mix(digest ^ timeNs) + event.kind.ordinal() + event.node * 31L + event.a;
        if (SimEvent.Kind.DELIVER == event.kind)
        {
            digest += event.buffer.getLong(Long.BYTES) + event.length;
        }
        dispatch(event);
        if (null != failure)
        {
            throw failure;
        }
    }

    /** The run ends after this event, also if somebody catches the violation. Returns the first one of the run. */
    Violation fail(final Violation violation)
    {
        failure = null == failure ? violation : failure;
        return failure;
    }

    private void dispatch(final SimEvent event)
    {
        switch (event.kind)
        {
            case CLIENT -> workload.onWake(event.node);
            case REPLY -> workload.onReply(event);
            case USER, USER_FAULT, OTHER_CLUSTER ->
            {
                userEvents++;
                users.handle(event);
            }
            case READER -> readers.onWake(event.node);
            case READ_REPLY -> readers.onReply(event);
            case FAULT ->
            {
                if (!isHealed)
                {
                    faults.strike();
                    queue.put(SimEvent.Kind.FAULT, faults.nextNs(), 0, 0);
                }
            }
            case RESTART ->
            {
                if (!node(event.node).isUp())
                {
                    processes.start(node(event.node));
                }
            }
            case ACT -> faults.onAct(event.a);
            case RESUME ->
            {
                // What was kept back meanwhile has been put off until now.
            }
            default -> nodeEvents.handle(event);
        }
        queue.recycle(event);
    }

    /** Clients have nothing new to ask for a while. */
    void lull(final long lengthNs)
    {
        hit(FaultKind.LULL);
        lullEndNs = timeNs + lengthNs;
    }

    /** When clients have something to ask again; a time that is over if they have now. */
    long lullEndNs()
    {
        return isHealed ? 0 : lullEndNs;
    }

    /** More is lost than the cluster can survive. From now on no leader may be elected. */
    void halt()
    {
        isHalted = true;
    }

    /** All faults are over. */
    private void heal()
    {
        isHealed = true;
        network.heal();
        latecomers.calm();
        faults.calm();
        longCommands.end();
        workload.end();
        users.end();
        readers.end();
        for (final SimNode node : nodes)
        {
            node.pausedUntilNs = Math.min(node.pausedUntilNs, timeNs);
        }
    }

    /** Replicas that have applied the same have the same state. */
    void checkState(final SimNode node, final long index, final long stateDigest)
    {
        if (index >= stateDigests.length)
        {
            stateDigests = Arrays.copyOf(stateDigests, Math.max((int)index + 1, 2 * stateDigests.length));
        }
        if (0 == stateDigests[(int)index])
        {
            stateDigests[(int)index] = stateDigest;
        }
        Rule.check(stateDigests[(int)index] == stateDigest,
            "replicas that have applied the same have the same state", node.id(), index);
    }

    void onRoleChange(final SimNode node, final Role role, final long term, final int leaderId)
    {
        if (null != trace)
        {
            trace.accept("  node " + node.id() + " is " + role + " in term " + term +
                (RaftListener.NO_LEADER == leaderId ? "" : ", leader " + leaderId));
        }
        Rule.check(!isHalted || Role.LEADER != role,
            "a group of which a majority is in doubt elects nobody", node.id(), term);
        if (Role.LEADER == role)
        {
            longCommands.onLeader();
        }
        invariants.onRoleChange(node, role, term, leaderId);
    }

    /** The node that leads a term now, null if none does. */
    SimNode leaderOf(final long term)
    {
        for (int i = 0; i < settings.size; i++)
        {
            final SimNode node = nodes.get(i);
            if (node.isLeader() && node.raft().term() == term)
            {
                return node;
            }
        }
        return null;
    }

    /** Of the nodes that lead the one in the highest term, null if none does. */
    SimNode leader()
    {
        SimNode leader = null;
        for (int i = 0; i < settings.size; i++)
        {
            final SimNode node = nodes.get(i);
            if (node.isLeader() && (null == leader || node.raft().term() > leader.raft().term()))
            {
                leader = node;
            }
        }
        return leader;
    }

    /** Says something that is no event of its own, to who watches. */
    void say(final String text)
    {
        if (isTraced())
        {
            trace.accept("  " + text);
        }
    }

    /** Whether somebody watches. */
    boolean isTraced()
    {
        return null != trace;
    }

    void hit(final FaultKind kind)
    {
        hits[kind.ordinal()]++;
    }

    FaultInjector faults()
    {
        return faults;
    }

    SimSettings settings()
    {
        return settings;
    }

    CheckSettings checks()
    {
        return checks;
    }

    boolean hasLongReplies()
    {
        return settings.hasLongReplies && dialect.isKeyValue();
    }

    boolean hasKeys()
    {
        return settings.hasKeys && dialect.isKeyValue();
    }

    boolean hasNames()
    {
        return settings.hasNames && dialect.isKeyValue();
    }

    BlockEvents blocks()
    {
        return blocks;
    }

    RequestKeys keys()
    {
        return keys;
    }

    SenderNames names()
    {
        return names;
    }

    int maxReplyLength()
    {
        return hasLongReplies() ? LongReplies.MAX_LENGTH : SimApplication.MAX_LENGTH;
    }

    Dialect dialect()
    {
        return dialect;
    }

    EventQueue queue()
    {
        return queue;
    }

    SimNetwork network()
    {
        return network;
    }

    ElapsedTime elapsedTime()
    {
        return elapsedTime;
    }

    RaftInvariants invariants()
    {
        return invariants;
    }

    MachineCalls machineCalls()
    {
        return machineCalls;
    }

    NodeEvents nodeEvents()
    {
        return nodeEvents;
    }

    Processes processes()
    {
        return processes;
    }

    LongCommands longCommands()
    {
        return longCommands;
    }

    MemberChanges members()
    {
        return members;
    }

    ProgramVersions programs()
    {
        return programs;
    }

    Latecomers latecomers()
    {
        return latecomers;
    }

    Workload workload()
    {
        return workload;
    }

    Readers readers()
    {
        return readers;
    }

    Subscribers subscribers()
    {
        return subscribers;
    }

    Users users()
    {
        return users;
    }

    Calls calls()
    {
        return calls;
    }

    ClientNetwork clientNetwork()
    {
        return clientNetwork;
    }

    List<SimNode> nodes()
    {
        return nodes;
    }

    SimNode node(final int id)
    {
        Invariant.check(id > 0 && id <= settings.size, "a node's id", id);
        return nodes.get(id - 1);
    }

    long timeNs()
    {
        return timeNs;
    }

    boolean isHealed()
    {
        return isHealed;
    }

    public long seed()
    {
        return seed;
    }

    /** Events so far. */
    public long events()
    {
        return events;
    }

    void addToDigest(final long value)
    {
        digest += value;
    }

    /** Stands for everything that has happened. */
    public long digest()
    {
        return digest;
    }

    /** How often each fault was met, by {@link FaultKind}'s ordinal. */
    public long[] hits()
    {
        return hits;
    }

    /** Whether the history was too tangled to be judged. */
    public boolean isUndecided()
    {
        return isUndecided;
    }

    /** Commands that were committed. */
    public long committed()
    {
        return invariants.committedIndex();
    }

    /** A readable description of the cluster, for a failure. */
    public String describe()
    {
        final StringBuilder text = new StringBuilder("seed ").append(seed).append(", ").append(settings)
            .append("\nafter ").append(events).append(" events, at ").append(timeNs / 1_000).append(" us");
        for (final SimNode node : nodes)
        {
            text.append("\n  ").append(node);
        }
        for (final User user : users.all())
        {
            text.append("\n  ").append(user);
        }
        return text.toString();
    }

    private String describe(final SimEvent event)
    {
        return events + " " + timeNs / 1000 + " us " + event.kind + " " + event.node + " " +
            switch (event.kind)
            {
                case DELIVER -> MessageText.of(event);
                case REQUEST, REPLY -> workload.history().describe((int)event.a);
                case CYCLE, FLUSH -> node(event.node).toString();
                default -> "";
            };
    }
}
