package io.ukehi.internal.client;

import io.aeron.Aeron;
import io.aeron.CommonContext;
import io.aeron.exceptions.TimeoutException;
import io.ukehi.internal.aeron.ClientDriver;
import io.ukehi.internal.aeron.DriverFiles;
import io.ukehi.internal.aeron.DriverSecurity;
import io.ukehi.internal.aeron.NamedDirectory;
import io.ukehi.internal.shm.Doorbell;
import io.ukehi.internal.shm.MemberDriver;
import io.ukehi.internal.thread.ProcessHold;
import java.util.List;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.AgentTerminationException;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.status.CountersReader;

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
    /** Null with security off. */
    final DriverSecurity security;
    private final LinkSettings ctx;
    private final boolean isOwn;
    /** Null if the client uses another driver than its own. */
    private final ClientDriver driver;
    private final IdleStrategy idleStrategy;
    private ProcessHold hold = ProcessHold.NONE;
    private String directoryName;
    private Aeron aeron;
    private long driverStartMs;
    private boolean hasLookedForBell;
    private Ringer ringer;
    /** For the ringer. Aeron unmaps its own when the driver is gone. */
    private DriverFiles files;

    /** @throws RuntimeException if there is no media driver. */
    public AeronLink(final LinkSettings ctx)
    {
        this.ctx = ctx;
        isOwn = null == ctx.aeron();
        security = null == ctx.securityDirectoryName() ? null :
            new DriverSecurity(ctx.securityDirectoryName(), 0, false, errorHandler());
        driver = isOwn && ctx.embeddedDriver() ?
            new ClientDriver(ctx.aeronDirectoryName(), ctx.isDriverInvoked()).securedBy(security) : null;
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

    private void connect()
    {
        final Aeron.Context context =
            null == driver ? new Aeron.Context().aeronDirectoryName(ctx.aeronDirectoryName()) : driver.launch();
        directoryName = context.aeronDirectoryName();
        aeron = Aeron.connect(
            context.errorHandler(errorHandler()).threadFactory(Thread.ofPlatform().daemon().factory()));
        driverStartMs = DriverFiles.read(directoryName, DriverFiles::startMs);
    }

    /** Adds what is wrong with a client's security directory. */
    public static void checkSecurity(final String property, final String directory, final List<String> problems)
    {
        DriverSecurity.check(property, directory, false, problems);
    }

    private ErrorHandler errorHandler()
    {
        return null == ctx.errorHandler() ? AeronLink::onError : ctx.errorHandler();
    }

    /** Aeron's default handler ends the program when the driver is gone; the client waits for the next one instead. */
    private static void onError(final Throwable error)
    {
        if (!(error instanceof TimeoutException || error instanceof AgentTerminationException))
        {
            System.err.println("ukehi: " + error);
        }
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
        return null == aeron || aeron.isClosed() || null != driver && driver.hasEnded() ||
            isSilent && driverStartMs != DriverFiles.read(directoryName, DriverFiles::startMs);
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
            drop();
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
        files = isOwn && null == driver ? DriverFiles.map(directoryName) : null;
        if (null != files)
        {
            final CountersReader counters = files.counters();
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

    /** Closes what belonged to a driver. */
    private void drop()
    {
        if (isOwn)
        {
            CloseHelper.quietCloseAll(ringer, files, aeron, null == driver ? null : driver::stop);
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
        CloseHelper.closeAll(driver, security, hold);
    }
}
