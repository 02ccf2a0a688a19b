package io.ukehi.internal.node.assembly;

import io.aeron.Aeron;
import io.ukehi.codecs.client.NodeRole;
import io.ukehi.internal.aeron.NetworkException;
import io.ukehi.internal.aeron.encryption.DriverSecurity;
import io.ukehi.internal.aeron.member.NodeDriver;
import io.ukehi.internal.aeron.member.OwnHost;
import io.ukehi.internal.aeron.member.SharedDriver;
import io.ukehi.internal.aeron.stream.DropReason;
import io.ukehi.internal.http.HttpEndpoint;
import io.ukehi.internal.node.NodeAccess;
import io.ukehi.internal.node.PartSettings;
import io.ukehi.internal.node.SideTask;
import io.ukehi.internal.node.ThreadLayout;
import io.ukehi.internal.node.admin.NodeAdmin;
import io.ukehi.internal.node.cycle.HelperThreads;
import io.ukehi.internal.node.cycle.InvokedCycle;
import io.ukehi.internal.node.cycle.NodeAgent;
import io.ukehi.internal.node.cycle.NodeReplica;
import io.ukehi.internal.node.cycle.RecordLinkage;
import io.ukehi.internal.node.cycle.ReplicaEvents;
import io.ukehi.internal.node.embedding.EmbeddedCommands;
import io.ukehi.internal.node.embedding.EmbeddedRequests;
import io.ukehi.internal.node.embedding.KeepAlive;
import io.ukehi.internal.node.embedding.NodeClients;
import io.ukehi.internal.node.embedding.NodeFutures;
import io.ukehi.internal.node.monitoring.CommandWatch;
import io.ukehi.internal.node.monitoring.CounterValues;
import io.ukehi.internal.node.monitoring.CycleStack;
import io.ukehi.internal.node.monitoring.HangWatch;
import io.ukehi.internal.node.monitoring.NodeEvents;
import io.ukehi.internal.node.resources.ClientMemory;
import io.ukehi.internal.node.resources.NodeAeron;
import io.ukehi.internal.node.resources.NodeArchive;
import io.ukehi.internal.node.resources.NodeSecurity;
import io.ukehi.internal.node.resources.NodeStorage;
import io.ukehi.internal.os.Platform;
import io.ukehi.internal.report.ErrorLog;
import io.ukehi.internal.settings.SettingList;
import io.ukehi.internal.settings.TypedText;
import io.ukehi.internal.thread.NodeThread;
import io.ukehi.internal.thread.PollFirst;
import io.ukehi.internal.thread.Sleeper;
import io.ukehi.internal.thread.ThreadGuard;
import io.ukehi.internal.transport.DropCounters;
import io.ukehi.log.Durability;
import io.ukehi.node.AdminResult;
import io.ukehi.node.DriverMode;
import io.ukehi.node.NodeContext;
import io.ukehi.node.NodeCounters;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.agrona.CloseHelper;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.AgentTerminationException;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemNanoClock;

/**
 * Opens the parts of a node, each after those that it needs, and closes them in reverse order.
 * <p>
 * The log comes first, since its recovery may take long and no peer may wait for a heartbeat meanwhile. Then come
 * Aeron, the ports and the agent, and last the threads.
 */
public final class NodeParts implements AutoCloseable, Shutdown.Target
{
    private static final long DISMISS_TIMEOUT_NS = 200_000_000L;
    private static final long CLOSE_PAUSE_NS = TimeUnit.MICROSECONDS.toNanos(100);

    /**
     * Longest sleep of the duty cycle. Work that depends on the clock may be late by this time: Aeron's heartbeats,
     * sessions, operators' requests.
     */
    private static final long MAX_SLEEP_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /**
     * Time between the driver's cycles while the log opens. They are few, because the driver has no sockets yet, and
     * the JVM would compile it for that case.
     */
    private static final long OPENING_POLL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** A thread that has not ended after this time is interrupted, in case a callback is waiting. */
    private static final int ROUSE_AFTER_MS = 5_000;

    /** How long close() waits for a callback. */
    private static final long CALLBACK_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(20);

    private final NodeContext context;
    private final PartSettings settings;
    private final ThreadLayout layout;
    private final NanoClock clock = SystemNanoClock.INSTANCE;
    public final CounterValues counters = new CounterValues();
    private final Sleeper sleeper = new Sleeper();
    private final NodeEvents events;
    private final ErrorLog errors;
    private final DropCounters drops = new DropCounters();
    public final EmbeddedCommands commands;
    public final EmbeddedRequests requests;
    public final NodeClients clients;
    private final KeepAlive keepAlive;
    /** Whether the node keeps the process alive from its launch on, as a media driver with threads would. */
    private final boolean isHolding;
    private final NodeDriver driver;
    private final NodeAeron aeron;
    private final NodeStorage storage;
    /** Null unless the settings name an archive. */
    private final NodeArchive archive;
    /** Volatile, for threads of the HTTP endpoint, which answer before all parts are open. */
    public volatile NodeAgent agent;
    /** It holds the claim on the state machine, which must end even if no agent is made. */
    private volatile NodeReplica member;
    private HttpEndpoint http;
    private final SharedDriver shared;
    /** Null with security off, and for all groups but the first, so that a datagram is counted once. */
    private DriverSecurity security;
    private HelperThreads helpers;
    private AgentRunner agentRunner;
    /** Null if the duty cycle has its own thread. */
    public volatile InvokedCycle invokedCycle;
    private volatile NodeThread agentThread;
    private final WarmUp warmUp;
    private final Shutdown shutdown;
    private final ThreadGuard guard;
    private final Runnable limitKeepAlive;
    private final Runnable[] releaseSteps;

    /** Null until the threads start. */
    private volatile HangWatch hangs;

    /**
     * Prepares the parts. {@link #launch()} opens them.
     *
     * @param context the settings, which must be concluded.
     * @param shared  the media driver of all groups in this process; null if the node has its own or an external one.
     */
    public NodeParts(final NodeContext context, final SharedDriver shared)
    {
        this(context, shared, new NodeEvents(context, SystemNanoClock.INSTANCE));
    }

    /** @param events those of this node, for a caller that has something to report before the parts exist. */
    public NodeParts(final NodeContext context, final SharedDriver shared, final NodeEvents events)
    {
        this.context = context;
        this.settings = PartSettings.of(context);
        this.layout = settings.layout();
        this.shared = shared;
        this.events = events;
        this.errors = events.errors;
        this.storage = new NodeStorage(context, clock, errors);
        this.archive = TypedText.isOff(context.archiveDirectoryName()) ? null : new NodeArchive(context);
        this.driver = new NodeDriver(
            settings.driverSettings(), settings.peersContext().lengthPerPeer(), shared, context.groupId(),
            layout.isWaiting() ? sleeper : null, errors, clock);
        this.aeron = new NodeAeron(context, driver, new ClientMemory(context, shared, errors), errors, drops, clock);
        final NodeFutures futures = new NodeFutures(this::runner, errors);
        this.commands = new EmbeddedCommands(
            // Negative, because ids of clients' sessions are positive.
            ThreadLocalRandom.current().nextLong() | Long.MIN_VALUE, context.commandQueueLength(),
            context.maxCommandLength(), context.commandListener(), futures, errors);
        this.requests = new EmbeddedRequests(commands.sessionId(), futures);
        this.keepAlive = new KeepAlive(settings.threadName() + "-alive", this::awaitCallbacks, CALLBACK_TIMEOUT_NS);
        this.isHolding = !Thread.currentThread().isDaemon() && DriverMode.EXTERNAL != context.driverMode();
        this.clients = new NodeClients(
            context, () -> agent.member.links.clientEndpoints, () -> aeron.frontend().clusterIdentity(), keepAlive,
            errors);
        this.warmUp = new WarmUp(
            context, counters, events, aeron.memory.streams, () -> 1 == member.configuration().members().length);
        this.shutdown = new Shutdown("member " + context.memberId(), this, clock, CALLBACK_TIMEOUT_NS);
        this.guard = new ThreadGuard(errors);
        this.limitKeepAlive = keepAlive::limit;
        this.releaseSteps = releaseSteps();
        events.start();
    }

    private void awaitCallbacks()
    {
        clients.awaitAborted();
        events.awaitAll(CALLBACK_TIMEOUT_NS);
    }

    /** The media driver may have got another directory than that in the settings. */
    private void onConnected(final Aeron client)
    {
        context.aeronDirectoryName(driver.directoryName());
        counters.publish(client, context.clusterId(), context.groupId(), context.memberId());
        aeron.onConnected(client);
    }

    /**
     * Opens everything and starts the threads. Closes everything after an error.
     *
     * @return this.
     */
    public NodeParts launch()
    {
        // Aeron would close because of this flag. It is set again for the caller afterwards.
        final boolean isInterrupted = Thread.interrupted();
        try
        {
            // Several groups have one driver with its security, and one endpoint.
            aeron.security = null == shared ? NodeSecurity.open(context, errors) : shared.security;
            security = null == shared || 0 == context.groupId() ? aeron.security : null;
            driver.securedBy(aeron.security);
            driver.limitedBy(aeron.memory.streams);
            driver.claims(context.clusterId(), context.ipcIngress(), settings.frontendConfig().ipcStreamId());
            http = context.groups() > 1 ? null : ServedNode.open(context, served(), security, errors);
            OwnHost.await(context.memberId(), settings.listen().host(), context.bootstrapTimeoutNs(), clock, errors);
            NodeAccess.get().refuseExposure(context);
            open();
            if (storage.isEmpty())
            {
                // A relative name leads to another directory from each working directory.
                events.info("finds no data in " + Path.of(context.dataDirectoryName()).toAbsolutePath() +
                    ", and starts with an empty state");
            }
            helpers = new HelperThreads(storage, counters, events, sleeper);
            member = new NodeReplica(context, storage, archive, aeron, events, clock, owner ->
                new ReplicaEvents(context.memberId(), owner, aeron, counters, events, commands, requests, clock));
            agent = new NodeAgent(context, member, aeron, counters, events, commands, requests, clients, keepAlive,
                clock, this::dropCount, helpers::rouse);
            aeron.awaitListening();
            if (isHolding)
            {
                keepAlive.hold();
            }
            start();
            warmUp.start();
        }
        catch (final Throwable thrown)
        {
            CloseHelper.quietClose(this);
            if (thrown instanceof final NetworkException problem)
            {
                throw NodeAccess.get().launchException(problem);
            }
            throw thrown;
        }
        finally
        {
            if (isInterrupted)
            {
                Thread.currentThread().interrupt();
            }
        }
        return this;
    }

    /**
     * Opens the log and the driver at the same time, once the directory belongs to this node. The log waits for the
     * disk and for memory, the driver for classes to be loaded.
     */
    private void open()
    {
        storage.lock(events);
        if (DriverMode.EXTERNAL == context.driverMode())
        {
            // It may refuse the cluster id, which a new directory would keep for good.
            driver.open(this::onConnected, aeron::closeLinks);
        }
        final CompletableFuture<Void> opening = SideTask.run(settings.threadName() + "-log", errors, storage::open);
        final Thread launcher = Thread.currentThread();
        opening.whenComplete((result, failure) -> LockSupport.unpark(launcher));
        try
        {
            if (!driver.isOpen())
            {
                driver.open(this::onConnected, aeron::closeLinks);
            }
            RecordLinkage.link();
            while (!opening.isDone())
            {
                // A long log takes minutes, and the driver gives up a client that is silent for seconds.
                driver.doWork(clock.nanoTime());
                LockSupport.parkNanos(OPENING_POLL_NS);
            }
        }
        finally
        {
            // The launching thread closes all open parts after an error, so it must wait for the opening thread.
            NodeStorage.join(opening);
        }
    }

    private void start()
    {
        final String name = "member " + context.memberId();
        hangs = new HangWatch(name, agent, storage.log.lastIndex(), this::stackOfCycle, clock, errors::deliver);
        helpers.start(agent, this::onRunnerError, this::newVitalThread, hangs, new CommandWatch(
            name, agent, () -> CycleStack.of(runner(), NodeAgent.class), () -> counters.get(NodeCounters.Kind.TERM),
            () -> agent.member.configuration().isVoter(context.memberId()),
            context.electionTimeoutMinNs(), clock, errors, events::warn));
        if (null != archive)
        {
            archive.start(work -> newVitalThread(agent.roleName() + "-archive", work, () -> {}), errors);
        }
        events.info(layout.text());
        if (0 == settings.streamGroup())
        {
            context.budgetWarnings().forEach(
                warning -> events.warn(new IllegalStateException("member " + context.memberId() + " " + warning)));
            reportUnknownProperties();
            context.settingsWarnings().forEach(events::warn);
            Platform.limits(Path.of(context.dataDirectoryName()), Durability.ASYNC != context.durability())
                .forEach(events::warn);
        }
        if (context.useAgentInvoker())
        {
            invokedCycle = new InvokedCycle(agent, clock);
            invokedCycle.start();
        }
        else
        {
            agentRunner = new AgentRunner(dutyCycleIdle(), this::onRunnerError, null, agent);
            agentThread = newVitalThread(agent.roleName(), agentRunner);
            agentThread.start();
        }
    }

    /**
     * The node starts all the same, because a program may have properties of its own that begin like ours.
     * For that reason the program's error handler gets only names that look like a slip.
     */
    private void reportUnknownProperties()
    {
        final SettingList known = NodeAccess.get().allSettings();
        for (final String name : known.unknownProperties())
        {
            final String problem = known.describeUnknownProperty(name);
            if (known.isMisspelt(name))
            {
                events.warn(new IllegalStateException(problem));
            }
            else
            {
                events.warn(problem);
            }
        }
    }

    public IdleStrategy dutyCycleIdle()
    {
        final IdleStrategy named = context.idleStrategyName().newStrategy();
        if (!layout.isWaiting())
        {
            return named;
        }
        final IdleStrategy sleeping =
            driver.newIdle(MAX_SLEEP_NS, () -> agent.sleepNs(MAX_SLEEP_NS), () -> aeron.frontend().isBusy(), named);
        return layout.isPolling() ? new PollFirst(sleeping, Thread::yield, () -> agent.isInFlight(), clock) : sleeping;
    }

    /** As the next method. After an {@link Error}, Agrona's runner ends without closing its agent. */
    private NodeThread newVitalThread(final String name, final AgentRunner runner)
    {
        return newVitalThread(name, runner, runner.agent()::onClose);
    }

    /** Makes a thread without which the node cannot run: its error stops the node, and then the clean-up runs. */
    private NodeThread newVitalThread(final String name, final Runnable work, final Runnable cleanUp)
    {
        return new NodeThread(() ->
        {
            try
            {
                work.run();
            }
            catch (final Throwable thrown)
            {
                final boolean isFailure = agent.fail(thrown);
                guard.complete(cleanUp);
                if (!isFailure)
                {
                    guard.report(thrown);
                }
            }
        }, name);
    }

    /**
     * An {@link Error} also ends the runner's thread, which reports it. The agent reports why it ends, and Agrona
     * before 2.6 cannot mark that in the exception.
     */
    private void onRunnerError(final Throwable error)
    {
        if (!(error instanceof Error || error instanceof AgentTerminationException))
        {
            errors.onError(error);
        }
    }

    /** Wakes the duty cycle. Any thread, after it has handed over work. */
    public void wake()
    {
        sleeper.wake();
    }

    /** The node as its operators see it. Any thread, also before the launch. */
    public ServedNode served()
    {
        return new ServedNode(context, counters, events, storage, archive, aeron, commands, requests, sleeper,
            this::dropCounts, () -> agent, () -> hangs);
    }

    /** Invalid messages dropped, by reason. Any thread. */
    private Map<String, Long> dropCounts()
    {
        final Map<String, Long> counts = new TreeMap<>();
        for (final DropReason reason : DropReason.values())
        {
            counts.put(reason.name().toLowerCase(Locale.ROOT), drops.get(reason) +
                (null == security ? 0 : security.dropCount(reason)));
        }
        return counts;
    }

    /** Invalid messages dropped, for all reasons. Any thread. */
    private long dropCount()
    {
        return drops.total() + (null == security ? 0 : security.dropCount());
    }

    @Override
    public void close()
    {
        close(events.isListenerThread());
    }

    /** @param isForListener whether a listener waits for this call, so that the call must not wait for listeners. */
    public void close(final boolean isForListener)
    {
        shutdown.close();
        events.close(isForListener);
        keepAlive.awaitEnd();
    }

    @Override
    public void release()
    {
        guard.finish(null, limitKeepAlive, releaseSteps);
    }

    private Runnable[] releaseSteps()
    {
        return new Runnable[]{
            // First, so that their calls in flight can end and their sessions are closed.
            clients::close,
            this::awaitCheck,
            this::handOver,
            this::dismissSubscribers,
            this::endCycle,
            this::awaitEndOfCycle,
            () -> CloseHelper.close(errors, archive),
            () -> CloseHelper.close(errors, helpers),
            () -> storage.close(null == agent || null == agent.failure()),
            driver::close,
            () -> CloseHelper.close(errors, http),
            sleeper::close,
            () -> CloseHelper.close(errors, null == shared ? security : null),
            commands::free,
            warmUp::stop,
            () -> CloseHelper.close(errors, null == member ? null : member.replica::free),
            keepAlive::release};
    }

    private void endCycle()
    {
        if (null != invokedCycle)
        {
            invokedCycle.end();
        }
        else if (null != agentRunner)
        {
            sleeper.wake();
            agentRunner.close(ROUSE_AFTER_MS, thread -> agentThread.rouse());
        }
        else
        {
            // The agent never ran, so its parts are closed here.
            CloseHelper.closeAll(errors, aeron::closeLinks, counters);
        }
    }

    /** A step of its own that cannot fail, because the next ones free memory that the duty cycle uses. */
    private void awaitEndOfCycle()
    {
        while (null != invokedCycle ? !invokedCycle.isEnded() : null != agentThread && agentThread.isAlive())
        {
            LockSupport.parkNanos(CLOSE_PAUSE_NS);
        }
    }

    /**
     * The next start may be that of another build, and only a check protects the last commands against it. So a node
     * waits for one, for an election timeout at most.
     */
    private void awaitCheck()
    {
        if (null == agent || counters.get(NodeCounters.Kind.LEADER_ID) <= 0)
        {
            return;
        }
        final AtomicLong wantedIndex = new AtomicLong(Long.MAX_VALUE);
        agent.execute(replica -> wantedIndex.set(replica.verify()));
        wake();
        final long beganNs = clock.nanoTime();
        while (agent.verifiedIndex.get() < wantedIndex.get() && null == agent.failure() &&
            clock.nanoTime() - beganNs < context.electionTimeoutMaxNs())
        {
            LockSupport.parkNanos(CLOSE_PAUSE_NS);
        }
    }

    /** A leader that shuts down cleanly hands over leadership first. */
    private void handOver()
    {
        if (NodeRole.LEADER.value() != counters.get(NodeCounters.Kind.ROLE) || null == agent)
        {
            return;
        }
        final CompletableFuture<AdminResult> begun = requests.ask(NodeAdmin::handOverBeforeClose);
        final long beganNs = clock.nanoTime();
        // Only the duty cycle knows the round trips, and it may be stuck.
        final AtomicLong timeoutNs = new AtomicLong(context.electionTimeoutMaxNs());
        agent.execute(replica -> timeoutNs.set(replica.raft().longestTimeoutNs()));
        while (NodeRole.LEADER.value() == counters.get(NodeCounters.Kind.ROLE) && null == agent.failure() &&
            clock.nanoTime() - beganNs < timeoutNs.get() && !(begun.isDone() && !begun.join().isSuccess()))
        {
            LockSupport.parkNanos(CLOSE_PAUSE_NS);
        }
    }

    /**
     * Tells the log subscribers to turn to another member, and waits a moment for them to leave. Nothing is sent after
     * the last cycle, so they would otherwise wait out their timeout.
     */
    private void dismissSubscribers()
    {
        final AtomicBoolean haveLeft = new AtomicBoolean();
        final long beganNs = clock.nanoTime();
        while (null != agent && null == agent.failure() && !agent.hasEnded() && !haveLeft.get() &&
            clock.nanoTime() - beganNs < DISMISS_TIMEOUT_NS)
        {
            agent.execute(replica -> haveLeft.set(agent.dismissSubscribers()));
            wake();
            LockSupport.parkNanos(CLOSE_PAUSE_NS);
        }
    }

    @Override
    public void runPendingWork()
    {
        if (null != invokedCycle)
        {
            invokedCycle.beginClose();
            invokedCycle.standIn();
        }
    }

    /** Null if the node has ended, or its program does not invoke it at the moment. */
    private CycleStack stackOfCycle()
    {
        final Thread runner = runner();
        return null == runner || agent.hasEnded() ? null : CycleStack.of(runner, NodeAgent.class);
    }

    /** The thread that runs the duty cycle; null if there is none. */
    public Thread runner()
    {
        return null == invokedCycle ? agentThread : invokedCycle.runner();
    }

    /** Any thread: the program submits a command. */
    public void onSubmit()
    {
        if (Thread.currentThread() == runner())
        {
            member.replica.onSubmitByCallback();
        }
    }

    @Override
    public Collection<Thread> callbackThreads()
    {
        final List<Thread> threads = new ArrayList<>(errors.callers());
        final Thread runner = runner();
        if (null != runner && runner.isAlive())
        {
            threads.add(runner);
        }
        return threads;
    }

    @Override
    public void cleanUpOnExit()
    {
        driver.deleteDirectory();
    }
}
