package io.ukehi.internal.client.link;

import io.aeron.Aeron;
import io.ukehi.internal.aeron.driver.ClientDriver;
import io.ukehi.internal.aeron.driver.DirectoryStamp;
import io.ukehi.internal.aeron.driver.DriverFiles;
import io.ukehi.internal.aeron.driver.DriverPath;
import io.ukehi.internal.aeron.driver.NamedDirectory;
import io.ukehi.internal.aeron.encryption.DriverSecurity;
import io.ukehi.internal.shm.Doorbell;
import io.ukehi.internal.shm.DriverCounters;
import io.ukehi.internal.shm.Ringer;
import io.ukehi.internal.thread.ProcessHold;
import io.ukehi.internal.thread.Sleeper;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.IdleStrategy;

import java.util.List;
import java.util.Objects;

/**
 * A client's connection to a media driver. If the client made its Aeron client itself, it survives the driver: when the
 * driver stops or is replaced, this class closes what belonged to it and waits for the next one. An Aeron client that
 * the application has passed belongs to the application, and the Ukehi client stops working when it is closed.
 * <p>
 * A killed driver leaves files that look alive for Aeron's driver timeout (10 s). A new driver in the same directory is
 * recognised by its start time, so the client need not wait for that. Owned by the thread that uses the client.
 */
public final class AeronLink implements AutoCloseable
{
    private final LinkSettings ctx;
    private final boolean isOwn;
    /** Null if the client uses another driver than its own. */
    private final ClientDriver driver;
    private final IdleStrategy idleStrategy;
    private ProcessHold hold = ProcessHold.NONE;
    /** The directory of the driver that stands in for the client's own; null if there is none. */
    private String borrowed;
    private boolean isDriverChanged;
    private String directoryName;
    private DirectoryStamp stamp;
    private Aeron aeron;
    /** The thread of Aeron's client; null if it has none, or belongs to the application. */
    private Thread conductor;
    private long driverStartMs;
    private boolean hasLookedForBell;
    private Ringer ringer;
    /** For the ringer. Aeron unmaps its own when the driver is gone. */
    private DriverFiles files;
    /** Aeron's thread sets it. */
    private volatile String pathProblem;

    /**
     * @param borrowed as in {@link #borrow}.
     * @param sharing  null if a driver in this process serves only this client.
     * @throws RuntimeException if there is no media driver.
     */
    AeronLink(final LinkSettings ctx, final String borrowed, final ClientDriver.Sharing sharing)
    {
        this.borrowed = borrowed;
        this.ctx = ctx;
        isOwn = null == ctx.aeron();
        driver = isOwn && ctx.embeddedDriver() ?
            new ClientDriver(ctx.aeronDirectoryName(), ctx.isDriverInvoked()).securedBy(() -> newSecurity(ctx))
                .sharedAs(sharing) : null;
        idleStrategy =
            null == driver || ctx.hasIdleStrategy() ? ctx.idleStrategy() : driver.clientIdle(ctx.idleStrategy());
        aeron = ctx.aeron();
        if (isOwn)
        {
            try
            {
                hold = ProcessHold.take();
                connect();
            }
            catch (final Throwable ex)
            {
                // Also after an Error, or the hold would keep the process alive.
                close();
                throw ex;
            }
        }
    }

    private static DriverSecurity newSecurity(final LinkSettings ctx)
    {
        return null == ctx.securityDirectoryName() ?
            null : new DriverSecurity(ctx.securityDirectoryName(), 0, false, ClientErrors.ofLink(ctx));
    }

    /** Any thread; null with security off. */
    DriverSecurity security()
    {
        return null == driver ? null : driver.security();
    }

    private void connect()
    {
        final String host = hostDirectoryName();
        if (null != host && (NamedDirectory.isPlanted(host) || NamedDirectory.isDenied(host)))
        {
            // Aeron would try again for ever.
            throw new IllegalStateException(NamedDirectory.whyNoDriver(host));
        }
        final Aeron.Context context = null == host ? driver.launch() : new Aeron.Context().aeronDirectoryName(host);
        isDriverChanged = false;
        directoryName = context.aeronDirectoryName();
        stamp = new DirectoryStamp(directoryName);
        pathProblem = null;
        conductor = null;
        aeron = Aeron.connect(context.errorHandler(explainingPaths(directoryName, ClientErrors.ofLink(ctx)))
            .threadFactory(this::newConductor));
        NamedDirectory.checkConnected(aeron);
        driverStartMs = DriverFiles.read(directoryName, DriverFiles::startMs);
    }

    private ErrorHandler explainingPaths(final String name, final ErrorHandler errors)
    {
        return error ->
        {
            final String problem = DriverPath.explain(error, name);
            if (null == problem)
            {
                errors.onError(error);
            }
            else if (null == pathProblem)
            {
                pathProblem = problem;
                errors.onError(new IllegalStateException(problem));
            }
        };
    }

    /** Any thread: why no stream opens, if the driver has its directory at another path; otherwise null. */
    String pathProblem()
    {
        return pathProblem;
    }

    private Thread newConductor(final Runnable task)
    {
        conductor = Thread.ofPlatform().daemon().unstarted(task);
        return conductor;
    }

    /** Whether Aeron's client no longer works. An {@link Error} ends its thread without closing it. */
    boolean hasAeronEnded()
    {
        return aeron.isClosed() || null != conductor && !conductor.isAlive();
    }

    /** The directory of the driver whose guest the client is; null if it uses its own. */
    private String hostDirectoryName()
    {
        return null == driver ? ctx.aeronDirectoryName() : borrowed;
    }

    /**
     * Lets the driver of another process stand in for the client's own, from the next {@link #tryConnect()} on.
     *
     * @param name of its directory; null to return to the client's own driver.
     * @return whether that is a change. Then this link counts as lost.
     */
    boolean borrow(final String name)
    {
        final boolean isChange = !Objects.equals(name, borrowed);
        isDriverChanged |= isChange;
        borrowed = name;
        return isChange;
    }

    /**
     * Adds what is wrong with a client's security directory.
     *
     * @param isOfMember whether it must have the certificate of a member.
     */
    public static void checkSecurity(
        final String property, final String directory, final boolean isOfMember, final List<String> problems)
    {
        DriverSecurity.check(property, directory, isOfMember, problems);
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
     */
    boolean isLost()
    {
        if (!isOwn)
        {
            return false;
        }
        return null == aeron || isDriverChanged || hasAeronEnded() || null != driver && driver.hasEnded() ||
            isReplaced();
    }

    /** To read the driver's files allocates. */
    private boolean isReplaced()
    {
        isDriverChanged =
            stamp.mayHaveChanged() && driverStartMs != DriverFiles.read(directoryName, DriverFiles::startMs);
        return isDriverChanged;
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
            if (null != hostDirectoryName() && !NamedDirectory.isActive(hostDirectoryName()))
            {
                return false;
            }
            connect();
            return true;
        }
        catch (final RuntimeException ignore)
        {
            // A driver that is starting or stopping counts as none; the next call tries again.
            drop();
            return false;
        }
    }

    /**
     * If the driver belongs to a node that sleeps, this link wakes it from now on. It does not do so with an Aeron
     * client of the application, or the node would rely on it for all that this client is used for.
     */
    void openRinger()
    {
        files = null == files && isOwn && null != hostDirectoryName() ? DriverFiles.map(directoryName) : files;
        final int bell = null == files || null != ringer ?
            DriverCounters.NONE : DriverCounters.find(files.counters(), Doorbell.TYPE_ID);
        if (DriverCounters.NONE != bell)
        {
            ringer = new Ringer(files.counters(), bell, aeron.clientId());
        }
    }

    /** The sleep of the client's thread in {@link #idleStrategy()}, if the client can have a driver of its own. */
    Sleeper sleeper()
    {
        return driver.clientSleeper;
    }

    /** How the waiting calls wait, unless the application has said so. */
    public IdleStrategy idleStrategy()
    {
        return idleStrategy;
    }

    /** Any thread, also after the end: ends the sleep of the client's thread in {@link #idleStrategy()}. */
    public void wake()
    {
        if (null != driver)
        {
            driver.wakeClient();
        }
    }

    /** Runs a media driver that has no thread. Returns work done. */
    int invokeDriver()
    {
        return null == driver ? 0 : driver.doWork();
    }

    /** Whether other clients of this process may use the same media driver now. */
    boolean isDriverShared()
    {
        return null != driver && null == borrowed && driver.isShared();
    }

    /** As {@link ClientDriver#waitForDriver}. */
    void waitForDriver(final boolean isWaiting)
    {
        if (null != driver)
        {
            driver.waitForDriver(isWaiting);
        }
    }

    /** Something was handed to the media driver. */
    void onWork()
    {
        if (null != driver)
        {
            driver.onWork();
        }
        if (null != ringer)
        {
            ringer.onWork();
        }
    }

    /** As {@link ClientPort#onHeld}. */
    void onHeld(final long ns)
    {
        if (null != driver)
        {
            driver.onHeld(ns);
        }
    }

    /** Something was read that the media driver has received. */
    void onRead(final int fragments)
    {
        if (!hasLookedForBell)
        {
            hasLookedForBell = true;
            openRinger();
        }
        if (null != ringer)
        {
            ringer.onRead(fragments);
        }
    }

    /** Closes what belonged to a driver. */
    private void drop()
    {
        if (isOwn)
        {
            // An interrupted thread could not wait for Aeron's threads to end, and Agrona would print that.
            final boolean isInterrupted = Thread.interrupted();
            CloseHelper.quietCloseAll(ringer, files, null == driver ? null : driver::beforeClose, aeron,
                null == driver ? null : driver::stop);
            if (isInterrupted)
            {
                Thread.currentThread().interrupt();
            }
            ringer = null;
            files = null;
            hasLookedForBell = false;
            aeron = null;
        }
    }

    @Override
    public void close()
    {
        drop();
        CloseHelper.closeAll(driver, hold);
    }
}
