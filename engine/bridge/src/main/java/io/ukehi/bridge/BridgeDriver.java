package io.ukehi.bridge;

import io.aeron.Aeron;
import io.aeron.RethrowingErrorHandler;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.ukehi.internal.aeron.driver.DriverLaunch;
import io.ukehi.internal.aeron.driver.NamedDirectory;
import io.ukehi.internal.aeron.version.AeronInternals;
import io.ukehi.internal.aeron.version.AeronPart;
import io.ukehi.internal.events.ErrorPrinter;
import io.ukehi.internal.shm.DriverDirectory;
import java.io.File;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.DelegatingErrorHandler;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.AgentTerminationException;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.CountedErrorHandler;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;

/**
 * Provides the Aeron client of a service, and the other objects that the service expects in its context. Services write
 * and read snapshots through final classes of Aeron, which need a media driver.
 */
final class BridgeDriver implements AutoCloseable
{
    /** Twice the three term buffers of a snapshot at Aeron's default length, and the driver's own files. */
    private static final long NEEDED_LENGTH = 400L * 1024 * 1024;

    /**
     * Practically no timeout: a pause of this process must not count as the death of a driver within it. Such a driver
     * reports its own end.
     */
    private static final long LIVENESS_TIMEOUT_NS = TimeUnit.DAYS.toNanos(365);

    /** The sleeps of the driver's executor. */
    private static final long LEAST_REST_NS = TimeUnit.MICROSECONDS.toNanos(100);
    private static final long LONGEST_REST_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private final ClusteredServiceContainer.Context context;
    private final String directoryName;
    private final boolean isGiven;
    private DriverDirectory directory;
    private MediaDriver driver;
    private volatile boolean hasDriverEnded;

    BridgeDriver(final ClusteredServiceContainer.Context context)
    {
        this.context = context;
        directoryName = context.aeronDirectoryName();
        isGiven = null != context.aeron();
        // Any other handler would swallow the exceptions of a service that cannot read its snapshot.
        if (isGiven && (context.aeron().context().useConductorAgentInvoker() ||
            !(context.aeron().context().subscriberErrorHandler() instanceof RethrowingErrorHandler)))
        {
            throw new IllegalArgumentException("the Aeron client of a service needs a conductor thread, and a " +
                "RethrowingErrorHandler as its subscriberErrorHandler");
        }
        context.errorHandler(Objects.requireNonNullElse(context.errorHandler(), printer("the service: ")));
        final DelegatingErrorHandler first = null == context.delegatingErrorHandler() ?
            ClusteredServiceContainer.Configuration.newDelegatingErrorHandler() : context.delegatingErrorHandler();
        if (null != first)
        {
            first.next(context.errorHandler());
            context.errorHandler(first);
        }
        AeronInternals.concludeVersionValidator(context);
        context.idleStrategySupplier(BackoffIdleStrategy::new)
            .serviceName(Objects.requireNonNullElse(context.serviceName(), "clustered-service"))
            .threadFactory(Objects.requireNonNullElse(context.threadFactory(), Thread::new))
            .epochClock(Objects.requireNonNullElse(context.epochClock(), SystemEpochClock.INSTANCE))
            .nanoClock(Objects.requireNonNullElse(context.nanoClock(), SystemNanoClock.INSTANCE))
            .terminationHook(Objects.requireNonNullElse(context.terminationHook(), () -> {}))
            .clusterDir(Objects.requireNonNullElse(context.clusterDir(), new File(context.clusterDirectoryName())))
            .errorCounter(Objects.requireNonNullElse(context.errorCounter(),
                new AtomicCounter(new UnsafeBuffer(ByteBuffer.allocateDirect(Long.BYTES)), 0)))
            .countedErrorHandler(Objects.requireNonNullElse(context.countedErrorHandler(),
                new CountedErrorHandler(context.errorHandler(), context.errorCounter())));
    }

    static ErrorHandler printer(final String prefix)
    {
        final ErrorPrinter printer = new ErrorPrinter(() -> System.err, SystemNanoClock.INSTANCE);
        printer.prefix(prefix);
        return printer;
    }

    /**
     * Whether a media driver runs in a directory that the user has chosen. One in Aeron's default directory may belong
     * to any program of this user, and end with it.
     */
    static boolean isToShare(final String name)
    {
        return NamedDirectory.isChosen(name) && NamedDirectory.isActive(name);
    }

    /** The client; opened by the first call. */
    Aeron aeron()
    {
        if (null == context.aeron())
        {
            if (!isToShare(directoryName))
            {
                directory = DriverDirectory.create(directoryName, NEEDED_LENGTH);
                // Snapshots pass through this memory. No other user needs it, because its name is random.
                driver = DriverLaunch.launch(driverContext(), directory, true);
            }
            context.aeronDirectoryName(null == driver ? directoryName : directory.name());
            final Aeron.Context client = new Aeron.Context().aeronDirectoryName(context.aeronDirectoryName());
            if (null != driver)
            {
                client.driverTimeoutMs(TimeUnit.NANOSECONDS.toMillis(LIVENESS_TIMEOUT_NS));
            }
            context.aeron(Aeron.connect(client
                .errorHandler(context.errorHandler()).subscriberErrorHandler(RethrowingErrorHandler.INSTANCE)));
        }
        return context.aeron();
    }

    private MediaDriver.Context driverContext()
    {
        final MediaDriver.Context settings = new MediaDriver.Context()
            .threadingMode(ThreadingMode.SHARED).errorHandler(this::onDriverError)
            .counterValuesBufferLength(io.aeron.driver.Configuration.COUNTERS_VALUES_BUFFER_LENGTH_MIN)
            .clientLivenessTimeoutNs(LIVENESS_TIMEOUT_NS).publicationUnblockTimeoutNs(2 * LIVENESS_TIMEOUT_NS);
        if (AeronInternals.hasExecutor())
        {
            // It only opens channels. By default it wakes a thousand times a second, and displaces the node's thread.
            AeronInternals.use(
                AeronPart.EXECUTOR_IDLE, settings, new BackoffIdleStrategy(1, 1, LEAST_REST_NS, LONGEST_REST_NS));
        }
        return settings;
    }

    private void onDriverError(final Throwable error)
    {
        hasDriverEnded |= error instanceof Error || error instanceof AgentTerminationException;
        context.errorHandler().onError(error);
    }

    /** The service's publications and counters go with the client, so Aeron's container ends then too. */
    void check()
    {
        if (hasDriverEnded || null != context.aeron() && context.aeron().isClosed())
        {
            throw new AgentTerminationException("the service's media driver in " + context.aeronDirectoryName() +
                " is gone: start it again, and then this member");
        }
    }

    @Override
    public void close()
    {
        if (!isGiven)
        {
            CloseHelper.quietCloseAll(context.aeron(), driver, directory);
            driver = null;
            directory = null;
        }
    }
}
