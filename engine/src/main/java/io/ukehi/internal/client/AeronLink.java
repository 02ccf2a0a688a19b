package io.ukehi.internal.client;

import io.aeron.Aeron;
import io.aeron.CncFileDescriptor;
import io.aeron.CommonContext;
import io.aeron.driver.Configuration;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.exceptions.TimeoutException;
import io.ukehi.internal.Doorbell;
import io.ukehi.internal.DriverDirectory;
import io.ukehi.internal.InProcessClock;
import io.ukehi.internal.MemberDriver;
import io.ukehi.internal.aeron.DriverThreads;
import io.ukehi.internal.aeron.NamedDirectory;
import java.nio.MappedByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.BufferUtil;
import org.agrona.CloseHelper;
import org.agrona.concurrent.AgentTerminationException;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.CountersReader;

/**
 * A client's connection to a media driver. If the client made its Aeron client itself, it survives the driver: when the
 * driver stops or is replaced, this class closes what belonged to it and waits for the next one. An Aeron client that
 * the application has passed belongs to the application, and the Ukehi client ends with it.
 * <p>
 * A killed driver leaves files that look alive for Aeron's driver timeout (10 s). A new driver in the same directory is
 * recognised by its start time, so the client need not wait for that. Owned by the thread that uses the client.
 */
public final class AeronLink implements AutoCloseable
{
    private static final long NO_DRIVER = 0;

    /** Shared memory that an own driver needs, with a long command under way and its reply. */
    private static final long DRIVER_LENGTH = 32 * 1024 * 1024;

    /** Of the thread that resolves names and opens channels. By default it looks for such work every millisecond. */
    private static final long MIN_REST_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long MAX_REST_NS = TimeUnit.MILLISECONDS.toNanos(16);

    private final LinkSettings ctx;
    private final boolean isOwn;
    /** Of a driver that the client launches, unless the application has named it. */
    private DriverDirectory ownDirectory;
    private MediaDriver driver;
    private DriverThreads threads;
    /** Null as {@link OwnDriver#of} says. */
    private final OwnDriver ownDriver;
    private Aeron aeron;
    private long driverStartMs;
    private boolean hasLookedForBell;
    private Ringer ringer;
    /** For the ringer. Aeron unmaps its own when the driver is gone. */
    private MappedByteBuffer countersFile;

    /** @throws RuntimeException if there is no media driver. */
    public AeronLink(final LinkSettings ctx)
    {
        this.ctx = ctx;
        isOwn = null == ctx.aeron();
        ownDriver = OwnDriver.of(ctx);
        aeron = ctx.aeron();
        if (isOwn)
        {
            try
            {
                connect();
            }
            catch (final RuntimeException ex)
            {
                close();
                throw ex;
            }
        }
    }

    private void connect()
    {
        try
        {
            driver = ctx.embeddedDriver() ? launchDriver() : null;
            final Aeron.Context aeronContext = new Aeron.Context().aeronDirectoryName(directory());
            if (null != driver)
            {
                aeronContext.epochClock(new InProcessClock(SystemEpochClock.INSTANCE))
                    .awaitingIdleStrategy(threads.awaiting(() -> LockSupport.parkNanos(MIN_REST_NS)))
                    .driverTimeoutMs(InProcessClock.DRIVER_TIMEOUT_MS);
            }
            if (null != ownDriver)
            {
                ownDriver.applyTo(aeronContext);
            }
            aeron = Aeron.connect(aeronContext.errorHandler(
                null == ctx.errorHandler() ? AeronLink::onError : ctx.errorHandler()));
            driverStartMs = startOfDriver(directory());
        }
        catch (final RuntimeException ex)
        {
            drop();
            throw ex;
        }
    }

    /** Aeron's default handler ends the program when the driver is gone; the client waits for the next one instead. */
    private static void onError(final Throwable error)
    {
        if (!(error instanceof TimeoutException || error instanceof AgentTerminationException))
        {
            System.err.println("ukehi: " + error);
        }
    }

    private MediaDriver launchDriver()
    {
        final String obstacle = null == ctx.aeronDirectoryName() ?
            null : NamedDirectory.obstacle(ctx.aeronDirectoryName(), LockSupport::parkNanos);
        if (null != obstacle)
        {
            throw new IllegalStateException(obstacle + ". This client starts its own driver: remove " +
                "ukehi.client.aeron.dir, or name another directory");
        }
        threads = new DriverThreads(Thread::new, Thread::new);
        final MediaDriver.Context driverContext = threads.applyTo(new MediaDriver.Context())
            .threadingMode(ThreadingMode.SHARED)
            .asyncExecutorIdleStrategy(new BackoffIdleStrategy(1, 1, MIN_REST_NS, MAX_REST_NS))
            .counterValuesBufferLength(Configuration.COUNTERS_VALUES_BUFFER_LENGTH_MIN)
            .dirDeleteOnStart(true)
            .dirDeleteOnShutdown(true);
        if (null == ctx.aeronDirectoryName())
        {
            ownDirectory = DriverDirectory.create(CommonContext.getAeronDirectoryName(), DRIVER_LENGTH);
        }
        driverContext.aeronDirectoryName(null == ownDirectory ? ctx.aeronDirectoryName() : ownDirectory.name());
        return null == ownDriver ? MediaDriver.launch(driverContext) : ownDriver.launch(driverContext);
    }

    private String directory()
    {
        return null == driver ? ctx.aeronDirectoryName() : driver.aeronDirectoryName();
    }

    public Aeron aeron()
    {
        return aeron;
    }

    /** Whether Aeron has ended, and only the application can replace it. */
    public boolean isClosed()
    {
        return !isOwn && aeron.isClosed();
    }

    /**
     * Whether the driver has stopped or was replaced, or somebody has removed its files, as systemd does when the last
     * session of a user ends: then it can open no links.
     *
     * @param isSilent whether no node is heard: only then does this method check the driver.
     */
    public boolean isLost(final boolean isSilent)
    {
        if (!isOwn)
        {
            return false;
        }
        return null == aeron || aeron.isClosed() || null != driver && threads.hasEnded() ||
            isSilent && driverStartMs != startOfDriver(directory());
    }

    /**
     * Connects again, if there is a driver; does not wait for one.
     *
     * @return false if there is none.
     */
    boolean tryConnect()
    {
        drop();
        try
        {
            if (!ctx.embeddedDriver() && !NamedDirectory.isActive(ctx.aeronDirectoryName()))
            {
                return false;
            }
            connect();
            return true;
        }
        catch (final RuntimeException ignore)
        {
            // A driver that is starting or stopping counts as none; the next call tries again.
            return false;
        }
    }

    /**
     * Directories of the media drivers that a client may use: Aeron's default one, or else those of the members that
     * are reached by IPC.
     */
    public static List<String> findDrivers(final List<ClientEndpoint> members)
    {
        final String standard = CommonContext.getAeronDirectoryName();
        final List<String> found = NamedDirectory.isActive(standard) ? List.of() :
            members.stream().filter(ClientEndpoint::isIpc)
                .flatMap(member -> MemberDriver.find(standard, member.memberId()).stream())
                .filter(NamedDirectory::isActive).toList();
        return found.isEmpty() ? List.of(standard) : found;
    }

    /**
     * A node has answered. If the driver belongs to a node that sleeps, this link wakes it from now on. It does not do
     * so with an Aeron client of the application, or the node would rely on it for all that this client is used for.
     */
    private void openRinger()
    {
        hasLookedForBell = true;
        if (!isOwn || null != driver)
        {
            return;
        }
        countersFile = files(directory()).mapExistingCncFile(message -> {});
        if (null != countersFile)
        {
            final UnsafeBuffer metaData = CncFileDescriptor.createMetaDataBuffer(countersFile);
            final CountersReader counters = new CountersReader(
                CncFileDescriptor.createCountersMetaDataBuffer(countersFile, metaData),
                CncFileDescriptor.createCountersValuesBuffer(countersFile, metaData));
            counters.forEach((id, typeId, key, label) ->
            {
                if (Doorbell.TYPE_ID == typeId && null == ringer)
                {
                    ringer = new Ringer(counters, id, aeron.clientId());
                }
            });
        }
    }

    /** How the waiting calls wait, unless the application has said so. */
    public IdleStrategy idleStrategy()
    {
        return null == ownDriver || ctx.hasIdleStrategy() ? ctx.idleStrategy() : ownDriver.clientIdle();
    }

    /** Runs a media driver that has no thread. Returns work done. */
    int invokeDriver()
    {
        return null == ownDriver ? 0 : ownDriver.doWork();
    }

    /** Something was handed to the media driver. */
    void onWork()
    {
        if (null != ownDriver)
        {
            ownDriver.onWork();
        }
        if (null != ringer)
        {
            ringer.onWork();
        }
    }

    /** Something was read that the media driver has received. */
    void onRead(final int fragments)
    {
        if (!hasLookedForBell)
        {
            openRinger();
        }
        if (null != ringer)
        {
            ringer.onRead(fragments);
        }
    }

    private void closeRinger()
    {
        CloseHelper.quietClose(ringer);
        ringer = null;
        BufferUtil.free(countersFile);
        countersFile = null;
        hasLookedForBell = false;
    }

    /** When the driver in a directory was started, in milliseconds since the epoch; 0 if none was. */
    private static long startOfDriver(final String directoryName)
    {
        try
        {
            final MappedByteBuffer mapped = files(directoryName).mapExistingCncFile(message -> {});
            if (null == mapped)
            {
                return NO_DRIVER;
            }
            final long startMs = mapped.capacity() < CncFileDescriptor.META_DATA_LENGTH ?
                NO_DRIVER : CncFileDescriptor.startTimestampMs(CncFileDescriptor.createMetaDataBuffer(mapped));
            BufferUtil.free(mapped);
            return startMs;
        }
        catch (final RuntimeException ignore)
        {
            // It was removed at this moment.
            return NO_DRIVER;
        }
    }

    private static CommonContext files(final String directoryName)
    {
        return new CommonContext().aeronDirectoryName(directoryName).concludeAeronDirectory();
    }

    /** Closes what belonged to a driver. */
    void drop()
    {
        closeRinger();
        CloseHelper.quietCloseAll(
            isOwn ? aeron : null, null == ownDriver ? null : ownDriver::stop, driver, ownDirectory);
        if (isOwn)
        {
            aeron = null;
        }
        driver = null;
        ownDirectory = null;
    }

    @Override
    public void close()
    {
        drop();
        CloseHelper.close(ownDriver);
    }
}
