package io.ukehi.internal.aeron.driver;

import io.aeron.Aeron;
import io.aeron.CommonContext;
import io.aeron.ExclusivePublication;
import io.aeron.Subscription;
import io.aeron.driver.Configuration;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.aeron.logbuffer.LogBufferDescriptor;
import io.ukehi.internal.aeron.encryption.Wiretap;
import io.ukehi.internal.aeron.encryption.Wiretap.Unsealed;
import io.ukehi.internal.aeron.socket.DriverSockets;
import io.ukehi.internal.aeron.stream.DropReason;
import io.ukehi.internal.aeron.version.AeronVersions;
import io.ukehi.internal.shm.DriverDirectory;
import io.ukehi.internal.thread.HelperIdle;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Shows that the Aeron of this process sends and receives only through the methods in which Ukehi seals and opens.
 * Aeron does not promise that, and a version that went around them would link and work without any protection.
 * <p>
 * A driver of its own sends a message of zeros to itself through a {@link Wiretap}. Each step of the stream arrives
 * unsealed at first, and must have no effect. Aeron repeats it, and with its seal it must have one.
 */
final class SealCheck
{
    private static final long NEEDED_LENGTH = 12 * 1024 * 1024;
    private static final int MESSAGE_LENGTH = 4096;
    /** The driver's time in each cycle, so that nobody waits for its repetitions. */
    private static final long CYCLE_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long NEVER_NS = TimeUnit.DAYS.toNanos(1);
    /** Each later cycle pauses. The limit is a count, so a process that is suspended for a while does not fail. */
    private static final int QUICK_CYCLES = 200;
    private static final int MAX_CYCLES = 5_000;

    private static boolean isDone;

    private final MediaDriver.Context context = new MediaDriver.Context();
    private volatile long nowNs;
    private volatile Throwable driverError;
    private Wiretap tap;
    private EmbeddedDriver driver;
    private Aeron aeron;
    private int cycleCount;
    private int receivedLength;
    private boolean hasLeaked;

    private SealCheck()
    {
    }

    /**
     * Runs the test, unless security has started in this process before. Any thread.
     *
     * @throws IllegalStateException if security must not start.
     */
    static synchronized void require()
    {
        if (isDone)
        {
            return;
        }
        final SealCheck test = new SealCheck();
        // With the flag set, the thread could not map a file.
        final boolean isInterrupted = Thread.interrupted();
        try
        {
            test.run();
        }
        catch (final Exception | LinkageError | InternalError ex)
        {
            // A tested Aeron has passed elsewhere, so it also starts without loopback or with full shared memory.
            if (test.hasLeaked || ex instanceof LinkageError || !AeronVersions.isTested())
            {
                throw new IllegalStateException("security does not start, because its self-test with Aeron " +
                    AeronVersions.driverVersion() + " has failed: " + ex.getMessage() + ". Use the original jars of " +
                    "Aeron " + AeronVersions.TESTED_NAMES + (test.hasLeaked ? "" :
                    ", or give the test UDP at " + Wiretap.HOST + " and 12 MiB in a writable aeron.dir"), ex);
            }
            System.getLogger("io.ukehi").log(System.Logger.Level.WARNING,
                "security starts without its self-test, which this version of Aeron has passed elsewhere: " + ex);
        }
        finally
        {
            CloseHelper.quietCloseAll(test.aeron, test.driver, test.tap);
            if (isInterrupted)
            {
                Thread.currentThread().interrupt();
            }
        }
        isDone = true;
    }

    private void launch() throws IOException
    {
        context.nanoClock(() -> nowNs)
            .errorHandler(error -> driverError = error)
            .printConfigurationOnStart(false)
            .lowStorageWarningThreshold(0)
            .counterValuesBufferLength(Configuration.COUNTERS_VALUES_BUFFER_LENGTH_MIN)
            .mtuLength(Configuration.MTU_LENGTH_DEFAULT)
            .publicationTermBufferLength(LogBufferDescriptor.TERM_MIN_LENGTH)
            .publicationTermWindowLength(0)
            .imageLivenessTimeoutNs(NEVER_NS)
            .publicationConnectionTimeoutNs(NEVER_NS)
            .clientLivenessTimeoutNs(NEVER_NS)
            .publicationUnblockTimeoutNs(2 * NEVER_NS);
        tap = new Wiretap();
        final DriverThreads threads = new DriverThreads(false);
        final DriverSockets sockets = new DriverSockets().securedBy(tap.security);
        final DriverDirectory directory = DriverDirectory.create(CommonContext.getAeronDirectoryName(), NEEDED_LENGTH);
        driver = new EmbeddedDriver(context, directory, true, null, true, sockets, threads);
        aeron = Aeron.connect(driver.clientContext()
            .errorHandler(error -> driverError = error)
            .driverAgentInvoker(driver.invoker())
            .useConductorAgentInvoker(true));
    }

    private void run() throws IOException
    {
        launch();
        final Subscription in = aeron.addSubscription("aeron:udp?endpoint=" + Wiretap.HOST + ":0", 1);
        final ExclusivePublication out = aeron.addExclusivePublication(tap.channel(), 1);
        runUntil(Unsealed.ALL, () -> null != in.resolvedEndpoint() && !out.localSocketAddresses().isEmpty());
        tap.between(out.localSocketAddresses().getFirst(), in.resolvedEndpoint());

        expectDrop(Unsealed.ALL, () -> hasCounted(SystemCounterDescriptor.BYTES_RECEIVED));
        runUntil(Unsealed.ANSWERS, in::isConnected);
        expectDrop(Unsealed.ANSWERS, () -> hasCounted(SystemCounterDescriptor.STATUS_MESSAGES_RECEIVED));
        final UnsafeBuffer message = new UnsafeBuffer(new byte[MESSAGE_LENGTH]);
        runUntil(Unsealed.DATA, () -> out.offer(message) > 0);
        expectDrop(Unsealed.DATA, () -> poll(in) > 0);
        runUntil(Unsealed.NONE, () -> MESSAGE_LENGTH == poll(in));
    }

    private boolean hasCounted(final SystemCounterDescriptor counter)
    {
        return context.systemCounters().get(counter).get() > 0;
    }

    /** Returns the bytes that have arrived so far. */
    private int poll(final Subscription subscription)
    {
        subscription.poll((buffer, offset, length, header) -> receivedLength += length, Integer.MAX_VALUE);
        return receivedLength;
    }

    private void expectDrop(final Unsealed which, final BooleanSupplier isTaken) throws IOException
    {
        final long before = tap.security.dropCount(DropReason.PLAIN);
        runUntil(which, () -> isTaken.getAsBoolean() || tap.security.dropCount(DropReason.PLAIN) > before);
        if (isTaken.getAsBoolean())
        {
            throw leak("the media driver takes unsealed datagrams");
        }
    }

    private void runUntil(final Unsealed which, final BooleanSupplier condition) throws IOException
    {
        while (!condition.getAsBoolean())
        {
            if (++cycleCount > MAX_CYCLES)
            {
                throw new IOException("its stream does not arrive by UDP at " + Wiretap.HOST, driverError);
            }
            if (cycleCount > QUICK_CYCLES)
            {
                LockSupport.parkNanos(HelperIdle.MIN_SLEEP_NS);
            }
            if (!tap.pass(which))
            {
                throw leak("the media driver sends unsealed datagrams");
            }
            nowNs += CYCLE_NS;
            driver.invoke();
            aeron.conductorAgentInvoker().invoke();
        }
    }

    private IllegalStateException leak(final String what)
    {
        hasLeaked = true;
        return new IllegalStateException(what);
    }
}
