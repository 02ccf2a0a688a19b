package io.ukehi.internal.aeron.member;

import io.aeron.Aeron;
import io.aeron.Counter;
import io.aeron.exceptions.ClientTimeoutException;
import io.aeron.exceptions.ConductorServiceTimeoutException;
import io.aeron.exceptions.DriverTimeoutException;
import io.ukehi.internal.aeron.DriverOwner;
import io.ukehi.internal.aeron.DriverSettings;
import io.ukehi.internal.aeron.NetworkException;
import io.ukehi.internal.aeron.driver.DriverFiles;
import io.ukehi.internal.aeron.driver.DriverPath;
import io.ukehi.internal.aeron.driver.DriverThreads;
import io.ukehi.internal.aeron.driver.EmbeddedDriver;
import io.ukehi.internal.aeron.driver.NamedDirectory;
import io.ukehi.internal.aeron.driver.SteadyInvoker;
import io.ukehi.internal.aeron.driver.WaitForWork;
import io.ukehi.internal.aeron.encryption.DriverSecurity;
import io.ukehi.internal.aeron.offload.OffloadLoss;
import io.ukehi.internal.aeron.socket.DriverSockets;
import io.ukehi.internal.aeron.stream.ClientStreams;
import io.ukehi.internal.report.ErrorLog;
import io.ukehi.internal.shm.Bell;
import io.ukehi.internal.shm.Doorbell;
import io.ukehi.internal.shm.DriverCounters;
import io.ukehi.internal.thread.Sleeper;
import java.io.UncheckedIOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.agrona.CloseHelper;
import org.agrona.LangUtil;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.AgentTerminationException;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.NoOpLock;

/**
 * A node's Aeron client and its media driver, which is the node's own, that of several groups, or an external one.
 * A relay runs the driver of its programs with this class too.
 * <p>
 * If the driver has stopped or has given up this node, this class closes both and opens them again. This happens when
 * an external driver restarts, or when the process was paused for longer than Aeron's timeouts, as on a suspended
 * machine.
 * <p>
 * Opened by the thread that launches the node, and owned by the duty cycle from then on.
 */
public final class NodeDriver implements AutoCloseable
{
    /** Time between two attempts to open a driver again, in nanoseconds. */
    static final long ATTEMPT_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(500);

    /** A number of attempts instead of a time, because a paused process makes none. They take at least a minute. */
    static final int MAX_ATTEMPTS = 120;

    /** Aeron would wait for ten seconds; a driver that was started together with the node needs less. */
    private static final long EXTERNAL_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(3);
    private static final long EXTERNAL_POLL_NS = TimeUnit.MILLISECONDS.toNanos(20);

    /** For the errors of driver and links alike, so that each is reported once. */
    public final LinkErrors linkErrors;
    private final DriverSettings settings;
    private final DriverOwner owner;
    private final long lengthPerPeer;
    private final SharedDriver shared;
    private final int groupId;
    private final Sleeper sleeper;
    private final ErrorLog errors;
    private final NanoClock clock;
    private final DriverThreads threads;
    private Consumer<Aeron> onConnected;
    private AutoCloseable links;
    private DriverSecurity security;
    private ClientStreams clientStreams;
    private IpcClaim claim;
    /** Null unless the driver is external. */
    private Counter claimed;
    private String directoryName;
    /** Null unless the driver is the node's own. */
    private EmbeddedDriver own;
    /** Null for the driver of several groups, which looks for itself. */
    private DriverFiles files;
    private Aeron aeron;
    private AgentInvoker conductor;
    /** Null unless the node sleeps and runs its own driver. */
    private DriverGuests guests;
    private Bell bell;
    private boolean isOpen;
    /** Why the Aeron client has closed itself; null while it works. */
    private Throwable fatal;
    private int sharedLosses;
    private long heartbeatMs;
    /** Whether another external driver had started already when the node noticed the loss of its own. */
    private boolean isReplaced;
    private int attempts;
    private long nextAttemptNs;

    /**
     * @param lengthPerPeer greatest length of the streams to and from a peer.
     * @param shared        driver of all groups in this process; null if the node is its only one.
     * @param sleeper       on which the duty cycle sleeps; null if it does not.
     */
    public NodeDriver(
        final DriverSettings settings,
        final long lengthPerPeer,
        final SharedDriver shared,
        final int groupId,
        final Sleeper sleeper,
        final ErrorLog errors,
        final NanoClock clock)
    {
        this.settings = settings;
        owner = settings.owner();
        this.lengthPerPeer = lengthPerPeer;
        this.shared = shared;
        this.groupId = groupId;
        this.sleeper = sleeper;
        this.errors = errors;
        this.clock = clock;
        linkErrors = new LinkErrors(errors, clock);
        threads = null == shared ? new DriverThreads(true) : shared.threads;
        directoryName = settings.directoryName();
    }

    /** Before {@link #open}: the security of the node's own driver; null for none. */
    public void securedBy(final DriverSecurity driverSecurity)
    {
        security = driverSecurity;
    }

    /** Before {@link #open}: limits the streams that the node's own driver accepts from clients. */
    public void limitedBy(final ClientStreams streams)
    {
        clientStreams = streams;
    }

    /** Before {@link #open}: the node refuses an external driver on which another member has its ids. */
    public void claims(final long clusterId, final boolean takesIpc, final int ipcStreamId)
    {
        claim = new IpcClaim(clusterId, groupId, settings.memberId(), takesIpc, ipcStreamId);
    }

    /**
     * Launches or finds the driver, and connects to it.
     *
     * @param listener  gets each new Aeron client.
     * @param nodeLinks are closed each time an Aeron client is lost, before its memory is unmapped.
     * @throws NetworkException if the external driver is missing or unusable, or another driver uses the directory.
     */
    public void open(final Consumer<Aeron> listener, final AutoCloseable nodeLinks)
    {
        onConnected = listener;
        links = nodeLinks;
        connect();
    }

    private void connect()
    {
        fatal = null;
        final Aeron.Context context = findDriver();
        try
        {
            aeron = Aeron.connect(context
                .useConductorAgentInvoker(true)
                .clientLock(NoOpLock.INSTANCE)
                // Only the conductor's thread uses the streams, so their memory need not outlive them for seconds.
                .resourceLingerDurationNs(0)
                .errorHandler(this::onClientError)
                // An exception in the consensus algorithm must stop the agent. Aeron would only log it.
                .subscriberErrorHandler(LangUtil::rethrowUnchecked));
            files = null == shared ? DriverFiles.map(directoryName) : null;
        }
        catch (final Exception ex)
        {
            throw new NetworkException("cannot use the media driver in " + directoryName + " (" +
                owner.directorySetting() + "): " + ex.getMessage(), ex);
        }
        conductor = new SteadyInvoker(aeron.conductorAgentInvoker(), this::onClientError, () -> {});
        if (settings.isExternal())
        {
            DriverPath.check(aeron, owner.directorySetting());
            claimed = null == claim ? null : claim.take(aeron, conductor);
        }
        // A client looks for these counters as soon as the member listens.
        if (!settings.isExternal() && owner.isMember())
        {
            aeron.addCounter(DriverCounters.OWN_DRIVER_TYPE_ID, "ukehi driver - 1 with security - member " +
                settings.memberId()).set(null == (null == shared ? security : shared.security) ? 0 : 1);
        }
        if (null == shared && null != sleeper)
        {
            openBell();
        }
        onConnected.accept(aeron);
        if (null != shared)
        {
            shared.join(aeron.clientId(), groupId, sleeper);
        }
        isOpen = true;
    }

    private Aeron.Context findDriver()
    {
        if (null != shared)
        {
            sharedLosses = shared.lossCount();
            final EmbeddedDriver latest = shared.latest();
            directoryName = latest.directoryName();
            return latest.clientContext();
        }
        if (!settings.isExternal())
        {
            own = EmbeddedDriver.ofNode(settings, directoryName, lengthPerPeer,
                new DriverSockets(sleeper).securedBy(security).limitedBy(clientStreams)
                    .knownAs(settings.knownHost()),
                threads, linkErrors, clock);
            directoryName = own.directoryName();
            return own.clientContext().driverAgentInvoker(own.invoker());
        }
        final AwakeTimeout timeout = new AwakeTimeout(EXTERNAL_TIMEOUT_NS, clock);
        for (String noDriver; null != (noDriver = NamedDirectory.whyNoDriver(directoryName));)
        {
            if (timeout.isOver())
            {
                throw new NetworkException(
                    noDriver + ". Start the external driver first, or " + owner.toOwn(), null);
            }
            LockSupport.parkNanos(EXTERNAL_POLL_NS);
        }
        return new Aeron.Context().aeronDirectoryName(directoryName).awaitingIdleStrategy(threads.awaiting());
    }

    /** If the node gets no port for its bell, it keeps looking for the work of other clients. */
    private void openBell()
    {
        guests = new DriverGuests(files.counters(), files::commandPosition, id -> id == aeron.clientId());
        try
        {
            bell = new Bell(sleeper, guests::onRing, files.counters(), aeron.addCounter(
                Doorbell.TYPE_ID, "ukehi bell - port, below 0 while asleep - member " + settings.memberId()).id());
        }
        catch (final UncheckedIOException ex)
        {
            errors.onError(ex);
        }
    }

    /** After a timeout the Aeron client closes itself, and soon unmaps memory that the node writes to. */
    private void onClientError(final Throwable thrown)
    {
        if (thrown instanceof DriverTimeoutException || thrown instanceof ConductorServiceTimeoutException ||
            thrown instanceof ClientTimeoutException)
        {
            fatal = thrown;
        }
        else if (!(thrown instanceof AgentTerminationException))
        {
            linkErrors.onError(thrown);
        }
    }

    /**
     * Runs the Aeron client, and also the driver if that has no thread. If they are lost, opens them again.
     *
     * @param nowNs monotonic.
     * @return work done, 0 if there was none.
     * @throws NetworkException if there was no driver for a minute, or a thread of the driver has failed.
     */
    public int doWork(final long nowNs)
    {
        if (hasFailed())
        {
            throw new NetworkException("the media driver has failed. Check that there is room in " + directoryName +
                ", and start the " + owner.kind() + " again: " + threads.failure(), threads.failure());
        }
        if (isOpen)
        {
            final int workCount = conductor.invoke() + (null == own ? 0 : own.invoke());
            final Throwable loss = loss(nowNs);
            if (null == loss && !aeron.isClosed())
            {
                return workCount;
            }
            errors.onError(new IllegalStateException("the media driver is gone, or has given " +
                owner.name() + " up. The " + owner.kind() + " opens all links again" +
                (null == loss ? "" : ": " + loss.getMessage()), loss));
            isReplaced = settings.isExternal() && null != files && files.isReplaced();
            drop();
            heartbeatMs = DriverFiles.NONE;
            attempts = 0;
            nextAttemptNs = nowNs;
        }
        return nowNs - nextAttemptNs < 0 ? 0 : reconnect(nowNs);
    }

    /** The next {@link #doWork} treats the driver as lost. */
    public void giveUp(final Throwable reason)
    {
        fatal = reason;
    }

    /** Whether a thread of the driver in this process has ended with an error. */
    public boolean hasFailed()
    {
        return null != threads.failure() || null != shared && threads.hasEnded();
    }

    /** Why the driver cannot be used any more; null if it can. */
    private Throwable loss(final long nowNs)
    {
        if (null != shared && sharedLosses != shared.lossCount())
        {
            return shared.loss();
        }
        if (null != fatal || null == files)
        {
            return fatal;
        }
        if (settings.isExternal() && files.isReplaced(nowNs))
        {
            return new IllegalStateException("another driver has started in " + directoryName);
        }
        final Exception loss = files.loss(nowNs);
        return null != loss && settings.isExternal() ?
            new IllegalStateException(loss.getMessage() + ". Start the driver again") : loss;
    }

    private int reconnect(final long nowNs)
    {
        nextAttemptNs = nowNs + ATTEMPT_INTERVAL_NS;
        NetworkException failure = null;
        if (null == shared ? !settings.isExternal() || isExternalBack() : shared.isLaunched())
        {
            try
            {
                connect();
                return 1;
            }
            catch (final RuntimeException ex)
            {
                failure = ex instanceof final NetworkException known ? known : new NetworkException(
                    "the media driver in " + directoryName + " does not answer: " + ex.getMessage(), ex);
            }
            drop();
        }
        if (++attempts >= MAX_ATTEMPTS)
        {
            throw null != failure ? failure : new NetworkException("no media driver runs in " + directoryName +
                ". Start the " + owner.kind() + " again, and first its driver if that is external", null);
        }
        return 0;
    }

    private boolean isExternalBack()
    {
        final boolean isFresh = isReplaced && 0 == attempts && NamedDirectory.isActive(directoryName);
        return hasHeartbeatChanged() || isFresh;
    }

    /** Only the change counts, not the value. So wall clocks do not matter, and a killed driver does not seem alive. */
    private boolean hasHeartbeatChanged()
    {
        final long beforeMs = heartbeatMs;
        heartbeatMs = DriverFiles.read(directoryName, DriverFiles::heartbeatMs);
        return DriverFiles.NONE != beforeMs && heartbeatMs > DriverFiles.NONE && heartbeatMs != beforeMs;
    }

    /** The media driver's directory, which may be another one than that in the settings. */
    public String directoryName()
    {
        return directoryName;
    }

    /** Whether the driver sends datagrams one by one for this cause. Any thread; the answer may be a little old. */
    public boolean hasLost(final OffloadLoss cause)
    {
        if (OffloadLoss.SYSTEM == cause)
        {
            return null != OffloadLoss.OF_SYSTEM;
        }
        final EmbeddedDriver driver = null == shared ? own : shared.latest();
        return null == driver ? settings.isExternal() && OffloadLoss.DRIVER_MODE == cause : driver.hasLost(cause);
    }

    /** Whether there is a driver. Without one the node receives no messages. */
    public boolean isOpen()
    {
        return isOpen;
    }

    /**
     * Creates the idle strategy for a duty cycle that sleeps.
     *
     * @param maxSleepNs        longest sleep.
     * @param sleepLimitNs      asked before each sleep: the time until the node's next deadline, greater than 0, or
     *                          {@link WaitForWork#LOOK}.
     * @param areRepliesWaiting whether a client has no room for its replies. One that shares the driver makes room
     *                          without waking the node.
     * @param looking           waits between two polls while work may come that wakes no thread.
     */
    public IdleStrategy newIdle(
        final long maxSleepNs,
        final LongSupplier sleepLimitNs,
        final BooleanSupplier areRepliesWaiting,
        final IdleStrategy looking)
    {
        return new WaitForWork(sleeper, maxSleepNs, () ->
        {
            if (isOpen && (null == shared ?
                guests.areSilent(clock.nanoTime()) || guests.areRinging() && areRepliesWaiting.getAsBoolean() :
                shared.hasToLook()))
            {
                onWork();
                return WaitForWork.LOOK;
            }
            if (isOpen && null != shared)
            {
                shared.onSleep(aeron.context().toDriverBuffer().producerPosition());
            }
            return null != bell && guests.areRinging() && bell.onSleep() ?
                WaitForWork.LOOK_ONCE_MORE : sleepLimitNs.getAsLong();
        }, looking);
    }

    /** The node has work, and looks for more without being woken. */
    public void onWork()
    {
        if (null != shared)
        {
            shared.wake();
        }
        if (null != bell)
        {
            bell.onWork();
        }
    }

    /** Sends waiting messages if the driver has no thread. Returns work done. */
    public int flush()
    {
        return null == own ? 0 : own.flush();
    }

    private void drop()
    {
        isOpen = false;
        CloseHelper.quietCloseAll(links, this);
        bell = null;
        files = null;
        own = null;
    }

    /** The node no longer listens. The driver would keep its claim for a second even after the Aeron client's close. */
    public void endClaim()
    {
        CloseHelper.quietClose(claimed);
    }

    /** Closes the Aeron client, and the driver if it belongs to the node. Links and counters must be closed before. */
    @Override
    public void close()
    {
        if (null != shared)
        {
            shared.leave(groupId);
        }
        endClaim();
        CloseHelper.closeAll(isOpen ? errors : error -> {}, bell, aeron, files, own);
    }

    /** Removes the files of the node's own driver if the process exits without {@link #close()}. Any thread. */
    public void deleteDirectory()
    {
        final EmbeddedDriver driver = own;
        if (null != driver)
        {
            driver.deleteDirectory();
        }
    }
}
