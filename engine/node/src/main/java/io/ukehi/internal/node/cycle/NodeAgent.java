package io.ukehi.internal.node.cycle;

import io.ukehi.codecs.client.NodeRole;
import io.ukehi.internal.aeron.NetworkException;
import io.ukehi.internal.aeron.driver.WaitForWork;
import io.ukehi.internal.aeron.member.NodeDriver;
import io.ukehi.internal.bounded.OfferLimit;
import io.ukehi.internal.checks.Checks;
import io.ukehi.internal.consensus.Raft;
import io.ukehi.internal.node.NodeAccess;
import io.ukehi.internal.node.PartSettings;
import io.ukehi.internal.node.admin.NodeAdmin;
import io.ukehi.internal.node.embedding.EmbeddedCommands;
import io.ukehi.internal.node.embedding.EmbeddedPace;
import io.ukehi.internal.node.embedding.EmbeddedRequests;
import io.ukehi.internal.node.embedding.KeepAlive;
import io.ukehi.internal.node.embedding.NodeClients;
import io.ukehi.internal.node.monitoring.CommandWatch;
import io.ukehi.internal.node.monitoring.CounterValues;
import io.ukehi.internal.node.monitoring.NodeEvents;
import io.ukehi.internal.node.resources.NodeAeron;
import io.ukehi.internal.raft.PayloadRun;
import io.ukehi.internal.raft.RaftListener;
import io.ukehi.internal.raft.RaftLog;
import io.ukehi.internal.raft.Refusal;
import io.ukehi.internal.replica.Replica;
import io.ukehi.internal.report.ErrorLog;
import io.ukehi.internal.service.ClientService;
import io.ukehi.internal.service.StatusField;
import io.ukehi.internal.thread.CompiledApart;
import io.ukehi.internal.thread.ThreadGuard;
import io.ukehi.internal.timing.LatencyHistogram;
import io.ukehi.internal.transport.AeronPeers;
import io.ukehi.internal.transport.ClientFrontend;
import io.ukehi.node.CommandOutcome;
import io.ukehi.node.NodeContext;
import io.ukehi.node.NodeCounters;
import io.ukehi.raft.Role;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.agrona.concurrent.AgentTerminationException;
import org.agrona.concurrent.ManyToOneConcurrentLinkedQueue;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.OffsetEpochNanoClock;

/**
 * The duty cycle of a node. Its thread alone uses the node's parts. It reads messages of peers, clients and the
 * embedding program, runs the timers, sends, stores, commits, applies and answers ({@link Replica#doWork()}), and
 * maintains connections.
 * <p>
 * An exception that leaves a cycle ends the agent: after an error of the storage or a broken invariant the node must
 * not send anything. So does an error of another thread that the node needs, which calls {@link #fail}.
 */
public final class NodeAgent implements InvokedCycle.Cycle, CommandWatch.Watched
{
    private static final int PEER_FRAGMENT_LIMIT = 1024;
    private static final int COMMAND_LIMIT = 4096;
    private static final int REQUEST_LIMIT = 256;
    private static final long CLOCK_TOLERANCE_MS = 2;
    private static final NodeCounters.Kind[] STATUS_COUNTERS = Stream.of(StatusField.values())
        .map(field -> NodeCounters.Kind.valueOf(field.name())).toArray(NodeCounters.Kind[]::new);

    private static final long RECOVERY_CYCLE_NS = 5_000_000L;
    private static final long MIN_SLEEP_NS = 1_000_000L;
    private static final long WAKE_SLACK_NS = 10_000_000L;
    /** A node rests only so long after a query. Otherwise each query would have to wake the thread that watches it. */
    private static final long AFTER_QUERY_NS = 1_000_000_000L;

    /**
     * Longer than the default of {@code ukehi.witness.timeout}, for which a starting member may wait for the other
     * voters.
     */
    private static final long FIRST_LEADER_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(15);

    /** As {@link Checks#verifiedIndex()}, for the thread that closes the node. */
    public final AtomicLong verifiedIndex = new AtomicLong();
    private final String name;
    private final NodeDriver driver;
    private final NodeAeron aeron;
    /** Whether other nodes run on this thread between two cycles. */
    private final boolean isTakingTurns;
    private final NanoClock clock;
    private final OffsetEpochNanoClock epochClock = new OffsetEpochNanoClock();
    private final CounterValues counters;
    private final ErrorLog errors;
    private final LongSupplier dropCount;
    private final EmbeddedCommands commands;
    private final EmbeddedPace pace;
    private final EmbeddedRequests requests;
    public final NodeReplica member;
    private final ReplicaEvents events;
    private final NodeEvents nodeEvents;
    private final KeepAlive keepAlive;
    private final EmbeddedCommands.Proposer commandProposer = this::proposeCommands;
    private final CycleTimes times = new CycleTimes();
    private final long[] statusValues = new long[STATUS_COUNTERS.length];
    /** Short tasks of other threads. */
    private final ManyToOneConcurrentLinkedQueue<Consumer<Replica>> tasks = new ManyToOneConcurrentLinkedQueue<>();
    private final Replica replica;
    private final NodeAdmin admin;
    private final ClientService clients;
    private AeronPeers peers;
    private ClientFrontend frontend;
    private int maxCommandLength;
    /** How far the members' clocks are ahead of cluster time. Written by the duty cycle. */
    public volatile long clockOffsetMs;
    /** Whether the disk lacks room for the log or for the leader's snapshot. Written by the duty cycle. */
    public volatile boolean isDiskFull;
    private volatile Throwable failure;
    /** Made in advance, like the next fields, because the heap may be full when the agent ends. */
    private final AgentTerminationException termination = new AgentTerminationException();
    private final ThreadGuard guard;
    private final Runnable mark = this::markEnd;
    private final Runnable[] lastSteps;
    private boolean isClosing;
    private volatile boolean hasEnded;
    private boolean isInterrupted;
    private boolean isSleeping;
    private boolean hasBackgroundWork;
    private long startNs;
    private long wakeNs;
    private long queriedNs;
    private long cycleCount;
    /** Whether the node sleeps, or slept, with nothing left to do. Written by the duty cycle. */
    private volatile boolean isResting;
    private final Runnable onBusy;
    private final CompiledApart runDriver;
    private final CompiledApart readPeers = new CompiledApart(nowNs -> peers.poll(PEER_FRAGMENT_LIMIT));
    private final CompiledApart readClients;
    private final CompiledApart serveProgram = new CompiledApart(this::serveProgram);
    private final CompiledApart runReplica;
    private final CompiledApart writePeers = new CompiledApart(nowNs -> peers.doWork(nowNs));
    private final CompiledApart writeClients;
    private final CompiledApart report = new CompiledApart(nowNs -> report());

    /** @param onBusy called when the node was idle and has something to do again. */
    public NodeAgent(
        final NodeContext context,
        final NodeReplica member,
        final NodeAeron aeron,
        final CounterValues counters,
        final NodeEvents nodeEvents,
        final EmbeddedCommands commands,
        final EmbeddedRequests requests,
        final NodeClients ownClients,
        final KeepAlive keepAlive,
        final NanoClock clock,
        final LongSupplier dropCount,
        final Runnable onBusy)
    {
        this.member = member;
        this.aeron = aeron;
        this.counters = counters;
        this.nodeEvents = nodeEvents;
        this.commands = commands;
        this.requests = requests;
        this.keepAlive = keepAlive;
        this.clock = clock;
        this.dropCount = dropCount;
        this.onBusy = onBusy;
        name = PartSettings.of(context).threadName();
        // A program that invokes the node may pause after any cycle.
        final boolean isInvoked = context.useAgentInvoker();
        pace = new EmbeddedPace(commands::unreadLength, () -> isInvoked || !requests.isEmpty() || !tasks.isEmpty());
        isTakingTurns = PartSettings.of(context).layout().isWaiting() || context.useAgentInvoker();
        events = member.events;
        replica = member.replica;
        admin = member.admin;
        errors = nodeEvents.errors;
        driver = aeron.driver;
        runDriver = new CompiledApart(driver::doWork);
        peers = aeron.peers();
        frontend = aeron.frontend();
        clients = new ClientService(
            replica,
            aeron::frontend,
            aeron.memory.subscriberPool,
            aeron.memory.busyNs,
            (operation, targetId, address, answer) -> admin.ask(operation, targetId, address, answer::accept),
            errors::count);
        readClients = new CompiledApart(clients::poll);
        runReplica = new CompiledApart(nowNs -> replica.doWork());
        writeClients = new CompiledApart(clients::doWork);
        guard = ThreadGuard.ofDutyCycle(errors::deliver);
        lastSteps = Stream.<Runnable>of(
            ifFailed(() -> errors.deliver(failure)),
            ifFailed(nodeEvents::awaitLogger),
            ifFailed(replica::onFailure),
            replica::abandonCommands,
            replica::stop,
            commands::close,
            admin::close,
            this::showStopped,
            requests::close,
            aeron::closeLinks,
            () -> counters.set(NodeCounters.Kind.ERROR_COUNT, errors.count()),
            counters::close,
            () -> nodeEvents.onStopped(counters.get(NodeCounters.Kind.TERM)),
            ifFailed(() -> nodeEvents.onFailure(failure)),
            ifFailed(() -> ownClients.onFailed(failure, driver.hasFailed())),
            ifFailed(keepAlive::release)).map(this::withoutInterrupt).toArray(Runnable[]::new);
    }

    @Override
    public void onStart()
    {
        try
        {
            frontend.onLeader(0, RaftListener.NO_LEADER, false, true);
            replica.start();
            startNs = clock.nanoTime();
            queriedNs = startNs - AFTER_QUERY_NS;
            times.start(startNs);
        }
        catch (final Throwable thrown)
        {
            fail(thrown);
        }
    }

    @Override
    public int doWork()
    {
        try
        {
            return doCycle();
        }
        catch (final Throwable thrown)
        {
            fail(thrown);
            throw termination;
        }
    }

    /**
     * The time of day. It follows a step of the system's clock at once, because nothing else reveals that the machine
     * was suspended.
     */
    private long epochNs()
    {
        final long epochNs = epochClock.nanoTime();
        if (Math.abs(System.currentTimeMillis() - TimeUnit.NANOSECONDS.toMillis(epochNs)) <= CLOCK_TOLERANCE_MS)
        {
            return epochNs;
        }
        epochClock.sample();
        return epochClock.nanoTime();
    }

    private int doCycle()
    {
        if (null != failure)
        {
            throw termination;
        }
        cycleCount++;
        final long nowNs = clock.nanoTime();
        final long epochNs = epochNs();
        final Raft raft = replica.raft();
        times.onCycle(nowNs, Role.LEADER == raft.role(), replica.log().lastIndex(), raft.commitIndex());
        if (isSleeping)
        {
            isSleeping = false;
            // If the cycle begins much later than planned, the process was paused and not asleep.
            if (nowNs - wakeNs < WAKE_SLACK_NS)
            {
                raft.listening().onSlept(nowNs);
            }
        }
        int workCount = runDriver.run(nowNs);
        if (frontend != aeron.frontend())
        {
            onLinksOpened();
        }
        replica.onCycle(nowNs, epochNs);
        limitCommands(raft.maxCommandLength());
        workCount += readPeers.run(nowNs);
        workCount += readClients.run(nowNs);
        workCount += serveProgram.run(nowNs);
        queriedNs = replica.hasQueries() ? nowNs : queriedNs;
        endRestIfBusy(nowNs);
        workCount += replica.isRecovering() ? recover(nowNs) : runReplica.run(nowNs);
        commands.doTimeouts(Role.LEADER == raft.role(), nowNs);
        final int backgroundWork = replica.doBackgroundWork();
        hasBackgroundWork = backgroundWork >= 0;
        workCount += Math.max(0, backgroundWork);
        setInterruptAside();
        workCount += writePeers.run(nowNs);
        workCount += writeClients.run(nowNs);
        report.run(nowNs);
        endRestIfBusy(nowNs);
        if (workCount > 0)
        {
            driver.onWork();
        }
        if (workCount > 0 && isTakingTurns)
        {
            // Messages are sent now, not when it is this node's turn again.
            driver.flush();
        }
        return workCount;
    }

    private boolean mayRest(final long nowNs)
    {
        return replica.isQuiet() && !hasBackgroundWork && nowNs - queriedNs >= AFTER_QUERY_NS;
    }

    private void endRestIfBusy(final long nowNs)
    {
        if (isResting && !mayRest(nowNs))
        {
            isResting = false;
            onBusy.run();
        }
    }

    /**
     * Loads and replays in long cycles, since nobody waits for this node yet. After thousands of short ones the JIT
     * would compile the rest of the cycle first, and for a case that never comes again.
     */
    private int recover(final long nowNs)
    {
        int workCount = 0;
        int work;
        do
        {
            work = runReplica.run(nowNs);
            workCount += work;
        }
        while (work > 0 && clock.nanoTime() - nowNs < RECOVERY_CYCLE_NS);
        return workCount;
    }

    /** Takes the commands and requests of the embedding program and of operators, and keeps the sessions. */
    private int serveProgram(final long nowNs)
    {
        int workCount = takeCommands(nowNs);
        workCount += requests.poll(replica, admin, REQUEST_LIMIT);
        setInterruptAside();
        workCount += admin.doWork(nowNs);
        if (driver.isOpen())
        {
            workCount += clients.keepSessions(nowNs);
            aeron.measure(replica, nowNs);
        }
        return workCount;
    }

    private int takeCommands(final long nowNs)
    {
        final Raft raft = replica.raft();
        final long term = Role.LEADER == raft.role() ? raft.term() : EmbeddedPace.NOT_LEADING;
        if (pace.holds(term, replica.appliedIndex(), nowNs))
        {
            return 0;
        }
        final long lastIndex = replica.log().lastIndex();
        final int count = commands.poll(commandProposer, COMMAND_LIMIT);
        commands.limitOffers(replica.commandsWithin(OfferLimit.PERIOD_NS));
        if (replica.log().lastIndex() > lastIndex)
        {
            pace.onAppended(replica.log().lastIndex(), nowNs);
        }
        return count;
    }

    /** Shows the node's state to other threads. That does not count as work. */
    private int report()
    {
        updateCounters();
        nodeEvents.onSnapshotIndex(replica.snapshotIndex());
        if (isDiskFull != replica.room().missingLength() > 0)
        {
            isDiskFull = !isDiskFull;
        }
        runTasks();
        return 0;
    }

    /** Time until the next deadline, in nanoseconds, or {@link WaitForWork#LOOK}. The duty cycle idles next. */
    public long sleepNs(final long maxNs)
    {
        if (pace.isHolding())
        {
            return WaitForWork.LOOK;
        }
        final long nowNs = clock.nanoTime();
        if (mayRest(nowNs))
        {
            isResting = true;
        }
        final long dueNs = clients.isStreaming() || hasBackgroundWork ? nowNs : replica.quietUntilNs();
        final long sleepNs = Math.max(MIN_SLEEP_NS, Math.min(maxNs, dueNs - nowNs));
        isSleeping = true;
        wakeNs = nowNs + sleepNs;
        times.onSleep(wakeNs);
        return sleepNs;
    }

    /** Whether an entry waits for this node's disk, or at a leader for its followers. */
    public boolean isInFlight()
    {
        final Raft raft = replica.raft();
        final RaftLog log = replica.log();
        return log.lastIndex() > (Role.LEADER == raft.role() ? raft.commitIndex() : log.durableIndex());
    }

    /** Any thread: whether the node sleeps with nothing left to do. */
    boolean isResting()
    {
        return isResting;
    }

    /** The members have agreed on the longest command. */
    private void limitCommands(final int length)
    {
        if (length != maxCommandLength)
        {
            maxCommandLength = length;
            commands.maxCommandLength(length);
        }
    }

    /**
     * Clears an interrupt of a callback, or of the pool whose thread invokes the node. Aeron's client would close
     * itself because of it.
     */
    private void setInterruptAside()
    {
        isInterrupted |= Thread.interrupted();
    }

    @Override
    public boolean takeInterrupt()
    {
        setInterruptAside();
        final boolean wasInterrupted = isInterrupted;
        isInterrupted = false;
        return wasInterrupted;
    }

    /** Passes the present state to newly opened links. */
    private void onLinksOpened()
    {
        peers = aeron.peers();
        frontend = aeron.frontend();
        final Raft raft = replica.raft();
        admin.onConfiguration(raft.configuration(), raft.configurationIndex());
        frontend.onLeader(raft.term(), raft.leaderId(), Role.LEADER == raft.role(), replica.isRecovering());
    }

    private void updateCounters()
    {
        final Raft raft = replica.raft();
        StatusField.read(replica, statusValues);
        for (int i = 0; i < statusValues.length; i++)
        {
            counters.stage(STATUS_COUNTERS[i], statusValues[i]);
        }
        counters.stage(NodeCounters.Kind.SNAPSHOT_SENT_BYTES, raft.snapshots().bytesSent());
        counters.stage(NodeCounters.Kind.REPLAY_TO_INDEX, replica.replayToIndex());
        counters.stage(NodeCounters.Kind.ERROR_COUNT, errors.count());
        counters.stage(NodeCounters.Kind.DROP_COUNT,
            dropCount.getAsLong() + events.refusedCount + clients.refusedCount());
        counters.stage(NodeCounters.Kind.SESSION_COUNT, frontend.sessionCount());
        counters.stage(NodeCounters.Kind.REPEAT_COUNT, replica.gate().repeatCount());
        counters.stage(NodeCounters.Kind.REFUSED_CLIENT_COUNT, frontend.refusedCount());
        counters.stage(NodeCounters.Kind.SILENT_CLIENT_COUNT, frontend.timeoutCount());
        counters.stage(NodeCounters.Kind.SLOW_CLIENT_COUNT, frontend.slowCount());
        counters.stage(NodeCounters.Kind.HALF_OPEN_CLIENT_COUNT, frontend.halfOpenCount());
        counters.stage(NodeCounters.Kind.DAMAGED_INDEX, replica.log().damagedIndex());
        counters.stage(NodeCounters.Kind.REPAIR_COUNT, events.repairCount);
        counters.stage(NodeCounters.Kind.LEADER_COMMIT_INDEX, raft.leaderCommitIndex());
        counters.stage(NodeCounters.Kind.PENDING_COUNT, replica.pendingCount());
        counters.stage(NodeCounters.Kind.LATE_CYCLE_COUNT, times.lateCount());
        final long offsetMs = TimeUnit.NANOSECONDS.toMillis(raft.clockOffsetNs());
        if (offsetMs != clockOffsetMs)
        {
            clockOffsetMs = offsetMs;
        }
        counters.stage(NodeCounters.Kind.LEARNER_DELAY_MS, admin.learnerDelayMs());
        counters.stage(NodeCounters.Kind.TIMER_COUNT, replica.timerCount());
        counters.stage(NodeCounters.Kind.TIMER_LIMIT, replica.timerLimit());
        counters.stage(NodeCounters.Kind.KEY_COUNT, replica.keys().count());
        counters.stage(NodeCounters.Kind.KEY_BYTES, replica.keys().usedBytes());
        counters.stage(NodeCounters.Kind.KEY_LIMIT, replica.keys().limitOfCommands());
        counters.stage(NodeCounters.Kind.KEY_REFUSED_COUNT, replica.keys().refusedCount());
        counters.stage(NodeCounters.Kind.KEY_ADDED_BYTES, replica.keys().addedBytes());
        counters.stage(NodeCounters.Kind.KEY_RETENTION_SECONDS,
            TimeUnit.NANOSECONDS.toSeconds(replica.keys().terms().retentionNs()));
        counters.stage(NodeCounters.Kind.SENDER_COUNT, replica.sessions().senders().count());
        counters.stage(NodeCounters.Kind.SENDER_IDLE_SECONDS,
            TimeUnit.NANOSECONDS.toSeconds(replica.sessions().senders().longestIdleNs(replica.appliedClusterTimeNs())));
        final Checks checks = replica.checks();
        verifiedIndex.lazySet(checks.verifiedIndex());
        counters.stage(NodeCounters.Kind.REPLY_DIFFERENCE_COUNT, checks.replyDifferenceCount());
        counters.stage(NodeCounters.Kind.FAILED_COUNT, checks.failureCount());
        events.showVersions();
        events.showSnapshotPolicy();
        counters.showStaged();
    }

    /** Any thread: the duty cycle soon runs something short. It may never run if the node stops. */
    public void execute(final Consumer<Replica> task)
    {
        tasks.offer(task);
    }

    /** Duty cycle: as {@link ClientService#dismissSubscribers()}. */
    public boolean dismissSubscribers()
    {
        return clients.dismissSubscribers();
    }

    private void runTasks()
    {
        for (Consumer<Replica> task = tasks.poll(); null != task; task = tasks.poll())
        {
            task.accept(replica);
        }
    }

    /** See {@link CycleTimes#commitTimes()}. Any thread. */
    public LatencyHistogram commitTimes()
    {
        return times.commitTimes();
    }

    /** As {@link EmbeddedCommands.Proposer#propose}. */
    private int proposeCommands(final PayloadRun run)
    {
        final long result = replica.propose(run);
        if (result > 0)
        {
            return run.count();
        }
        final long correlationId = run.sequence();
        final CommandOutcome outcome = switch (Refusal.of(result))
        {
            case BACK_PRESSURED -> null;
            case NOT_LEADER -> awaitsFirstLeader(correlationId) ? null : CommandOutcome.NOT_LEADER;
            case RECOVERING -> awaitsFirstLeader(correlationId) ? null : CommandOutcome.RECOVERING;
            case STORAGE_FULL -> CommandOutcome.STORAGE_FULL;
            default -> throw new IllegalStateException("no command is refused as " + Refusal.of(result));
        };
        if (null != outcome)
        {
            commands.onEnded(correlationId, outcome);
        }
        return null == outcome ? 0 : 1;
    }

    /**
     * A program may call {@code submit} right after the launch, so such a command waits for the first leader. A caller
     * of {@code offer} wants its answer at once.
     */
    private boolean awaitsFirstLeader(final long correlationId)
    {
        return !events.hasKnownLeader && clock.nanoTime() - startNs < FIRST_LEADER_TIMEOUT_NS &&
            commands.hasFuture(correlationId);
    }

    /**
     * Any thread, also while the heap is full: the next cycle is the last.
     *
     * @return false if the error comes too late to be the node's {@link #failure()}.
     */
    public synchronized boolean fail(final Throwable thrown)
    {
        if (null != failure || isClosing)
        {
            return false;
        }
        try
        {
            // The advice about the media driver's directory would mislead if its thread has lacked heap.
            failure = !(thrown instanceof final NetworkException problem) ? thrown :
                problem.getCause() instanceof OutOfMemoryError ? problem.getCause() :
                NodeAccess.get().launchException(problem);
        }
        catch (final Throwable ignore)
        {
            // The heap has no room for another exception, or for loading its class.
            failure = thrown;
        }
        return true;
    }

    /** Any thread: whether the last steps are done. */
    public boolean hasEnded()
    {
        return hasEnded;
    }

    /** The error that stopped the agent; null while it runs, and after a clean shutdown. Any thread. */
    public Throwable failure()
    {
        return failure;
    }

    /** Any thread; may be a moment old. */
    @Override
    public long cycleCount()
    {
        return cycleCount;
    }

    /** Any thread; may be a moment old. */
    @Override
    public long appliedIndex()
    {
        return replica.appliedIndex();
    }

    /** Any thread; may be a moment old. */
    @Override
    public boolean isRecovering()
    {
        return replica.isRecovering();
    }

    /** Idempotent. While the heap is full, it shows that the node has stopped, and waits with the rest. */
    @Override
    public void onClose()
    {
        if (beginClose())
        {
            guard.finish(failure, mark, lastSteps);
            hasEnded = true;
        }
    }

    private synchronized boolean beginClose()
    {
        final boolean isFirst = !isClosing;
        isClosing = true;
        return isFirst;
    }

    private void markEnd()
    {
        commands.refuse();
        requests.refuse();
        showStopped();
        keepAlive.limit();
    }

    private void showStopped()
    {
        // Readers of these counters refuse new work from now on.
        counters.set(NodeCounters.Kind.LEADER_ID, RaftListener.NO_LEADER);
        counters.set(NodeCounters.Kind.ROLE, NodeRole.STOPPED.value());
    }

    private Runnable ifFailed(final Runnable step)
    {
        return () ->
        {
            if (null != failure)
            {
                step.run();
            }
        };
    }

    private Runnable withoutInterrupt(final Runnable step)
    {
        return () ->
        {
            setInterruptAside();
            step.run();
        };
    }

    @Override
    public String roleName()
    {
        return name;
    }
}
