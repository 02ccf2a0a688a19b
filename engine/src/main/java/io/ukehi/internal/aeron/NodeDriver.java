package io.ukehi.internal.aeron;

import io.aeron.Aeron;
import io.aeron.driver.Configuration;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.ukehi.internal.InProcessClock;
import io.ukehi.internal.NodeThread;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemEpochClock;

/** The media driver of a node: its own, or the one in its settings. */
public final class NodeDriver
{
    private static final long ANSWER_POLL_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long EXTERNAL_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(3);
    private static final long EXTERNAL_POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(20);

    /**
     * Timeout between driver and node in one process. When a machine is suspended, both stop, and neither must assume
     * afterwards that the other has failed.
     */
    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(60);
    private static final long SLACK_NS = TimeUnit.SECONDS.toNanos(5);

    private NodeDriver()
    {
    }

    /**
     * Launches the node's own driver, or finds the external one.
     *
     * @param executorIdle of the thread on which an invoked driver resolves names and opens channels.
     * @return the node's own driver, to be closed; null for an external one.
     * @throws NetworkException if the external driver is missing, or another driver already uses the directory.
     */
    public static MediaDriver open(
        final DriverSettings settings,
        final String directoryName,
        final MediaDriver.Context driverContext,
        final FileDescriptors descriptors,
        final IdleStrategy executorIdle,
        final ErrorHandler errors,
        final NanoClock clock)
    {
        if (settings.isExternal())
        {
            awaitExternal(directoryName, clock);
            return null;
        }
        final String obstacle = settings.isDirectoryOwn() ?
            null : NamedDirectory.obstacle(directoryName, LockSupport::parkNanos);
        if (null != obstacle)
        {
            throw new NetworkException(
                obstacle + ": another directory, or ukehi.driver.mode = EXTERNAL, is needed", null);
        }
        try
        {
            return launch(
                settings, directoryName, descriptors.limitStreams(driverContext, settings), executorIdle, errors);
        }
        catch (final Exception ex)
        {
            throw new NetworkException(
                "cannot launch a media driver in " + directoryName + ": " + ex.getMessage(), ex);
        }
    }

    /** Settings of an Aeron client for this driver. */
    public static Aeron.Context clientContext(
        final DriverSettings settings, final String directoryName, final DriverThreads threads)
    {
        final Aeron.Context client = new Aeron.Context().aeronDirectoryName(directoryName);
        client.awaitingIdleStrategy(null == settings.shared() ?
            threads.awaiting(() -> LockSupport.parkNanos(ANSWER_POLL_NS)) : settings.shared().awaiting());
        return settings.isExternal() ? client :
            client.epochClock(new InProcessClock(SystemEpochClock.INSTANCE))
                .driverTimeoutMs(InProcessClock.DRIVER_TIMEOUT_MS);
    }

    private static MediaDriver launch(
        final DriverSettings settings,
        final String directoryName,
        final MediaDriver.Context driverContext,
        final IdleStrategy executorIdle,
        final ErrorHandler errors)
    {
        final long livenessTimeoutNs = Math.max(PATIENCE_NS, driverContext.clientLivenessTimeoutNs());
        return MediaDriver.launch(SharedMemory.limit(driverContext, settings.sessionLimit())
            .clientLivenessTimeoutNs(livenessTimeoutNs)
            .publicationUnblockTimeoutNs(
                Math.max(livenessTimeoutNs + SLACK_NS, driverContext.publicationUnblockTimeoutNs()))
            .aeronDirectoryName(directoryName)
            .threadingMode(settings.isInvoked() ? ThreadingMode.INVOKER : ThreadingMode.SHARED)
            .sharedIdleStrategy(settings.idleStrategy().get())
            .asyncExecutorIdleStrategy(
                settings.isInvoked() ? executorIdle : new BackoffIdleStrategy(1, 1, 1_000_000, 10_000_000))
            .termBufferSparseFile(isSparse())
            .spiesSimulateConnection(false)
            .warnIfDirectoryExists(false)
            .dirDeleteOnStart(true)
            .dirDeleteOnShutdown(true)
            .errorHandler(errors));
    }

    /** Terms take no memory before they are used, unless Aeron's own property says otherwise. */
    private static boolean isSparse()
    {
        return null == System.getProperty(Configuration.TERM_BUFFER_SPARSE_FILE_PROP_NAME) ||
            Configuration.termBufferSparseFile();
    }

    /** Aeron would wait for ten seconds; a driver that was started together with the node needs less. */
    private static void awaitExternal(final String directoryName, final NanoClock clock)
    {
        final long deadlineNs = clock.nanoTime() + EXTERNAL_TIMEOUT_NS;
        while (!NamedDirectory.isActive(directoryName))
        {
            if (clock.nanoTime() - deadlineNs > 0)
            {
                throw new NetworkException("no media driver runs in " + directoryName, null);
            }
            LockSupport.parkNanos(EXTERNAL_POLL_INTERVAL_NS);
        }
    }

    /** For a node's own driver. */
    public static DriverThreads newThreads()
    {
        return new DriverThreads(task -> new NodeThread(task, ""), Thread::new);
    }
}
