package io.ukehi.internal.aeron.driver;

import io.aeron.Aeron;
import io.aeron.driver.Configuration;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.ukehi.internal.aeron.DriverSettings;
import io.ukehi.internal.aeron.NetworkException;
import io.ukehi.internal.aeron.SharedMemory;
import io.ukehi.internal.aeron.offload.DatagramLength;
import io.ukehi.internal.aeron.offload.OffloadLoss;
import io.ukehi.internal.aeron.socket.DriverSockets;
import io.ukehi.internal.aeron.stream.BrokenStreams;
import io.ukehi.internal.aeron.stream.StreamMarks;
import io.ukehi.internal.aeron.version.AeronInternals;
import io.ukehi.internal.aeron.version.AeronPart;
import io.ukehi.internal.aeron.version.AeronVersions;
import io.ukehi.internal.aeron.version.SocketLists;
import io.ukehi.internal.os.FileErrors;
import io.ukehi.internal.shm.DriverDirectory;
import io.ukehi.internal.thread.HelperIdle;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.status.AtomicCounter;
import org.agrona.concurrent.status.UnsafeBufferStatusIndicator;

/**
 * A media driver in this process, for a node, for several groups or for a client. Either its owner invokes it, and may
 * sleep in between, or it has a thread of its own.
 * <p>
 * The driver resolves names and opens channels on a second thread, the executor. The executor of an invoked driver
 * sleeps until the driver has handled clients' commands, since most of them leave tasks for it. From Aeron 1.52 on,
 * {@link QueuedDriver} provides that thread.
 */
public final class EmbeddedDriver implements AutoCloseable
{
    /**
     * Timeout between driver and node in one process. When a machine is suspended, both stop, and neither must assume
     * afterwards that the other has failed.
     */
    private static final long LIVENESS_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(60);
    private static final long SLACK_NS = TimeUnit.SECONDS.toNanos(5);

    /** Longest sleep of an executor that nothing wakes. */
    private static final long MAX_REST_NS = TimeUnit.MILLISECONDS.toNanos(10);

    public final DriverFiles files;
    private final DriverDirectory directory;
    private final MediaDriver driver;
    private final DriverThreads threads;
    private final StreamMarks marks;
    private final HelperIdle executor;
    private final DriverAgents agents;
    /** Ends the agents. For an invoked driver it is their {@link AgentInvoker}. */
    private final AutoCloseable owner;
    /** Both are null if the driver has its own thread. */
    private final SteadyInvoker invoker;
    private final DriverSockets invoked;
    /** Up to where the driver has handled commands, and up to where the executor has seen that. */
    private volatile long commandPosition;
    private long executorPosition;
    private volatile boolean isClosing;

    /**
     * @param directory is closed with the driver, or if the launch fails.
     * @param isHidden  whether no other user may read the driver's files. Security and a group imply that.
     * @param ipcGroup  the Unix group whose users may use the driver; null for none.
     */
    EmbeddedDriver(
        final MediaDriver.Context context,
        final DriverDirectory directory,
        final boolean isHidden,
        final String ipcGroup,
        final boolean isInvoked,
        final DriverSockets sockets,
        final DriverThreads threads)
    {
        this.directory = directory;
        this.threads = threads;
        marks = sockets.activeStreams.marks;
        // The executor notices the driver's end only when it looks around.
        executor = new HelperIdle(() -> isClosing ? 0 : HelperIdle.LONG_SLEEP_NS, this::hasTasks, sockets::wake);
        MediaDriver launched = null;
        try
        {
            sockets.applyTo(sockets.followRoundTrips(sockets.takePacked(context)));
            if (null != sockets.security && !sockets.security.isOfSelfTest())
            {
                SealCheck.require();
            }
            agents = new DriverAgents(context, sockets);
            context.errorHandler(new BrokenStreams(context, () -> agents.conductor));
            final QueuedDriver queued = arrangeThreads(context, isInvoked, sockets);
            final GroupAccess access = null == ipcGroup ? null : new GroupAccess(context, ipcGroup);
            launched = DriverLaunch.launch(context, directory, isHidden || null != access || null != sockets.security);
            agents.onLaunched(launched, queued);
            SocketLists.replace(context);
            if (null != access)
            {
                access.open();
            }
            owner = start(context, isInvoked);
        }
        catch (final Throwable ex)
        {
            CloseHelper.quietCloseAll(launched, directory);
            if (ex instanceof IncompatibleClassChangeError || ex instanceof NoClassDefFoundError)
            {
                throw AeronVersions.unfit(ex.getMessage(), ex);
            }
            throw ex;
        }
        driver = launched;
        files = DriverFiles.map(directoryName());
        if (isInvoked)
        {
            agents.skipIdleStreams(files::hasCommands);
        }
        invoker = isInvoked ? new SteadyInvoker((AgentInvoker)owner, errors(), this::onWork) : null;
        invoked = isInvoked ? sockets.invokedBy(invoker, invoker.only(agents.sender)) : null;
    }

    /** Aeron's settings, but with Ukehi's length of datagrams. */
    static MediaDriver.Context newContext()
    {
        return new MediaDriver.Context().mtuLength(DatagramLength.chosen());
    }

    private AutoCloseable start(final MediaDriver.Context context, final boolean isInvoked)
    {
        final AtomicCounter errorCount = context.systemCounters().get(SystemCounterDescriptor.ERRORS);
        if (isInvoked)
        {
            final AgentInvoker started = new AgentInvoker(context.errorHandler(), errorCount, agents);
            started.start();
            return started;
        }
        final IdleStrategy idle = null != context.sharedIdleStrategy() ? context.sharedIdleStrategy() :
            Configuration.sharedIdleStrategy(new UnsafeBufferStatusIndicator(
                context.countersValuesBuffer(), SystemCounterDescriptor.CONTROLLABLE_IDLE_STRATEGY.id()));
        final AgentRunner runner = new AgentRunner(idle, context.errorHandler(), errorCount, agents);
        AgentRunner.startOnThread(runner, threads::newThread);
        return () ->
        {
            // An interrupt would let the driver unmap its counters while a name is still being looked up.
            runner.close(Integer.MAX_VALUE, null);
            // An Error ends the thread before it closes anything. With Agrona 2.4 the thread may also still run.
            if (runner.isClosed())
            {
                agents.onClose();
            }
        };
    }

    /** Returns null if Aeron starts the executor itself. */
    private QueuedDriver arrangeThreads(
        final MediaDriver.Context context, final boolean isInvoked, final DriverSockets sockets)
    {
        if (AeronInternals.hasExecutor())
        {
            DriverAgents.keepDirectCalls(context);
            AeronInternals.use(AeronPart.EXECUTOR_THREADS, context, (ThreadFactory)threads::newExecutor);
            AeronInternals.use(AeronPart.EXECUTOR_IDLE, context,
                isInvoked ? executor : new BackoffIdleStrategy(1, 1, HelperIdle.MIN_SLEEP_NS, MAX_REST_NS));
            return null;
        }
        return new QueuedDriver(context, sockets, threads::newExecutor);
    }

    /**
     * Launches the driver of a node, of several groups, or of a relay.
     *
     * @param name          of the wanted directory. Without room there, the driver gets another one.
     * @param lengthPerPeer greatest length of the streams to and from a peer.
     * @throws NetworkException if there cannot be a driver in the directory.
     */
    public static EmbeddedDriver ofNode(
        final DriverSettings settings,
        final String name,
        final long lengthPerPeer,
        final DriverSockets sockets,
        final DriverThreads threads,
        final ErrorHandler errors,
        final NanoClock clock)
    {
        final DriverDirectory directory = takeDirectory(settings, name, lengthPerPeer);
        try
        {
            final MediaDriver.Context context = SharedMemory.limit(newContext(), settings.sessionLimit());
            final boolean isMember = settings.owner().isMember();
            if (isMember)
            {
                SharedMemory.warnIfShort(settings, name, directory.name(), lengthPerPeer, errors);
            }
            else
            {
                settings.owner().budget().accept(context);
            }
            final long livenessTimeoutNs = Math.max(LIVENESS_TIMEOUT_NS, context.clientLivenessTimeoutNs());
            FileDescriptors.of(settings, clock).limitStreams(context, settings)
                .clientLivenessTimeoutNs(livenessTimeoutNs)
                .publicationUnblockTimeoutNs(
                    Math.max(livenessTimeoutNs + SLACK_NS, context.publicationUnblockTimeoutNs()))
                .sharedIdleStrategy(settings.idleStrategy().get())
                // Term buffers take no memory before they are used, unless Aeron's own property says otherwise.
                .termBufferSparseFile(null == System.getProperty(Configuration.TERM_BUFFER_SPARSE_FILE_PROP_NAME) ||
                    Configuration.termBufferSparseFile())
                // The owner's budget keeps the shared memory from running out.
                .lowStorageWarningThreshold(0)
                .spiesSimulateConnection(false)
                .errorHandler(errors);
            return new EmbeddedDriver(
                context, directory, !isMember, settings.ipcGroup(), settings.isInvoked(), sockets, threads);
        }
        catch (final Exception ex)
        {
            directory.close();
            throw cannotLaunch(settings, directory.name(), ex);
        }
    }

    private static DriverDirectory takeDirectory(
        final DriverSettings settings, final String name, final long lengthPerPeer)
    {
        try
        {
            return settings.isDirectoryOwn() ?
                DriverDirectory.open(name, SharedMemory.neededLength(settings, lengthPerPeer)) :
                NamedDirectory.take(name);
        }
        catch (final IOException ex)
        {
            throw new NetworkException(FileErrors.explain(ex) + ". Name another directory in " +
                settings.owner().directorySetting() + ", or " + settings.owner().toExternal(), null);
        }
        catch (final UncheckedIOException ex)
        {
            throw cannotLaunch(settings, name, ex);
        }
    }

    private static NetworkException cannotLaunch(
        final DriverSettings settings, final String name, final Exception cause)
    {
        return new NetworkException("cannot launch a media driver in " + name + " (" +
            settings.owner().directorySetting() + "): " + cause.getMessage(), cause);
    }

    /** Settings of an Aeron client in this process. Any thread. */
    public Aeron.Context clientContext()
    {
        return marks.shareWith(new Aeron.Context())
            .aeronDirectoryName(directoryName())
            .awaitingIdleStrategy(threads.awaiting())
            .epochClock(new InProcessClock(SystemEpochClock.INSTANCE))
            .driverTimeoutMs(InProcessClock.DRIVER_TIMEOUT_MS);
    }

    public String directoryName()
    {
        return driver.aeronDirectoryName();
    }

    ErrorHandler errors()
    {
        return driver.context().errorHandler();
    }

    /** For an Aeron client on the owner's thread, which runs the driver while it waits for an answer. May be null. */
    public AgentInvoker invoker()
    {
        return invoker;
    }

    /** See {@link DriverSockets#invoke()}. */
    public int invoke()
    {
        return null == invoked ? 0 : invoked.invoke();
    }

    /** See {@link DriverSockets#flush()}. */
    public int flush()
    {
        return null == invoked ? 0 : invoked.flush();
    }

    /** Whether this driver sends datagrams one by one for a cause of its own or of a path. Any thread. */
    public boolean hasLost(final OffloadLoss cause)
    {
        if (null == invoked || DriverSockets.hasOtherSockets())
        {
            return OffloadLoss.DRIVER_MODE == cause;
        }
        return OffloadLoss.SHORT_DATAGRAMS == cause ?
            null != DatagramLength.shortage(null != invoked.security) : invoked.offload.has(cause);
    }

    private void onWork()
    {
        final long position = files.commandPosition();
        if (position != commandPosition)
        {
            commandPosition = position;
            executor.wake();
        }
    }

    /** Executor's thread: whether the driver has handled commands since the last call. */
    private boolean hasTasks()
    {
        final long before = executorPosition;
        executorPosition = commandPosition;
        return before != executorPosition;
    }

    /** For a process that exits without {@link #close()}. Any thread. */
    public void deleteDirectory()
    {
        directory.close();
    }

    @Override
    public void close()
    {
        isClosing = true;
        executor.wake();
        CloseHelper.closeAll(owner, files, directory, marks::clear);
    }
}
