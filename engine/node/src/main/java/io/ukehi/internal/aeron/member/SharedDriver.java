package io.ukehi.internal.aeron.member;

import io.ukehi.internal.aeron.DriverSettings;
import io.ukehi.internal.aeron.NetworkException;
import io.ukehi.internal.aeron.driver.DriverThreads;
import io.ukehi.internal.aeron.driver.EmbeddedDriver;
import io.ukehi.internal.aeron.driver.WaitForWork;
import io.ukehi.internal.aeron.encryption.DriverSecurity;
import io.ukehi.internal.aeron.socket.DriverSockets;
import io.ukehi.internal.aeron.stream.ClientStreams;
import io.ukehi.internal.report.ErrorLog;
import io.ukehi.internal.thread.Sleeper;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.agrona.CloseHelper;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;

/**
 * The media driver of several groups in one process. It has a thread of its own. If the groups sleep until there is
 * work, so does this thread: a datagram or a group that has handed something over wakes it, and it wakes the groups
 * for which it has something.
 * <p>
 * Clients in other processes that use this driver, as by IPC, wake nobody. As long as there are any, all threads keep
 * looking for work.
 */
public final class SharedDriver implements AutoCloseable
{
    private static final long MAX_SLEEP_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** A group: its Aeron client, and where its thread sleeps. */
    private record Group(long clientId, int id, Sleeper sleeper)
    {
    }

    /** Null with security off. The owner of this driver closes it. */
    public final DriverSecurity security;
    public final ClientStreams clientStreams;
    /** When a member of any group was last busy. */
    public final AtomicLong busyNs = new AtomicLong();
    final DriverThreads threads = new DriverThreads(true);
    private final NanoClock clock;
    private final Sleeper sleeper = new Sleeper();
    private final Supplier<EmbeddedDriver> launcher;
    private final LinkErrors errors;
    /** Null while another one cannot be launched. Only for the driver's thread. */
    private EmbeddedDriver launched;
    private DriverGuests guests;
    private long retryNs;
    private volatile EmbeddedDriver latest;
    private volatile boolean isLaunched;
    private volatile int lossCount;
    private volatile Exception loss;
    private final ReadyGroups readyGroups = new ReadyGroups();
    /** Replaced as a whole when a group comes or goes. */
    private volatile Group[] groups = {};
    private volatile boolean hasToLook;
    /** Up to where the driver was woken for commands. Any value is right if two groups write at once. */
    private volatile long toldPosition;

    /**
     * Launches the driver.
     *
     * @param settings      of the first group.
     * @param groupCount    all groups.
     * @param lengthPerPeer greatest length of a group's streams to and from a peer.
     * @param isWaiting     whether the groups sleep until there is work.
     * @throws NetworkException if there cannot be a driver in the directory of the settings.
     */
    public SharedDriver(
        final DriverSettings settings,
        final int groupCount,
        final long lengthPerPeer,
        final boolean isWaiting,
        final DriverSecurity security,
        final ClientStreams clientStreams,
        final ErrorLog errors,
        final NanoClock clock)
    {
        this.clock = clock;
        this.security = security;
        this.clientStreams = clientStreams;
        final DriverSettings all = new DriverSettings(
            settings.memberId(), settings.peerCount(), settings.isJoining(), groupCount * settings.sessionLimit(),
            false, true, settings.directoryName(), settings.isDirectoryOwn(), settings.idleStrategy(),
            settings.knownHost(), settings.ipcGroup());
        this.errors = new LinkErrors(errors, clock);
        retryNs = clock.nanoTime();
        launcher = () -> EmbeddedDriver.ofNode(all, all.directoryName(), groupCount * lengthPerPeer,
            new DriverSockets(isWaiting ? sleeper : null).securedBy(security).limitedBy(clientStreams)
                .knownAs(all.knownHost()).onStream(readyGroups::onDatagram),
            threads, this.errors, clock);
        try
        {
            launch();
        }
        catch (final NetworkException ex)
        {
            CloseHelper.quietClose(sleeper);
            throw ex;
        }
        final IdleStrategy idle = isWaiting ?
            new WaitForWork(sleeper, WaitForWork.SHORT_SLEEP_NS, this::sleepLimitNs, new BackoffIdleStrategy()) :
            settings.idleStrategy().get();
        threads.start("ukehi-node-" + settings.memberId() + "-driver", this::cycle, idle, sleeper, errors);
    }

    private void launch()
    {
        launched = launcher.get();
        guests = new DriverGuests(launched.files.counters(), launched.files::commandPosition, this::isGroup);
        latest = launched;
        isLaunched = true;
    }

    private int cycle()
    {
        final long nowNs = clock.nanoTime();
        final Exception reason = null == launched ? null : launched.files.loss(nowNs);
        if (null != reason)
        {
            // The driver cannot open links any more. The groups connect to the next one.
            loss = reason;
            isLaunched = false;
            lossCount++;
            wakeGroups(ReadyGroups.ALL);
            CloseHelper.quietClose(launched);
            launched = null;
        }
        if (null != launched)
        {
            final int workCount = launched.invoke();
            wakeGroups(readyGroups.onCycle(workCount, launched.files.newsPosition()));
            return workCount;
        }
        if (nowNs - retryNs >= 0)
        {
            retryNs = nowNs + NodeDriver.ATTEMPT_INTERVAL_NS;
            try
            {
                launch();
            }
            catch (final NetworkException ex)
            {
                errors.onError(ex);
            }
        }
        return 0;
    }

    private long sleepLimitNs()
    {
        hasToLook = null != launched && guests.areSilent(clock.nanoTime());
        return hasToLook ? WaitForWork.LOOK : MAX_SLEEP_NS;
    }

    private boolean isGroup(final long clientId)
    {
        for (final Group group : groups)
        {
            if (group.clientId == clientId)
            {
                return true;
            }
        }
        return false;
    }

    /** Whether groups can connect. Any thread. */
    boolean isLaunched()
    {
        return isLaunched;
    }

    /** How often the driver could not go on. Groups that were connected must connect to the next one. Any thread. */
    int lossCount()
    {
        return lossCount;
    }

    /** Why the driver could not go on. Any thread. */
    Exception loss()
    {
        return loss;
    }

    /** The driver that was launched last, for its directory and its clients. It may have ended. Any thread. */
    EmbeddedDriver latest()
    {
        return latest;
    }

    /**
     * A group has connected to the driver. Any thread.
     *
     * @param clientId     of its Aeron client.
     * @param groupId      whose streams it uses.
     * @param groupSleeper on which its thread sleeps; null if it does not.
     */
    synchronized void join(final long clientId, final int groupId, final Sleeper groupSleeper)
    {
        final Group[] more = Arrays.copyOf(groups, groups.length + 1);
        more[groups.length] = new Group(clientId, groupId, groupSleeper);
        groups = more;
    }

    /** A group has given up its connection. Any thread. */
    synchronized void leave(final int groupId)
    {
        groups = Arrays.stream(groups).filter(group -> group.id != groupId).toArray(Group[]::new);
    }

    /** Any thread, after it has handed something over. */
    void wake()
    {
        sleeper.wake();
    }

    /**
     * A group's thread is about to sleep. Wakes the driver if there are commands for it.
     *
     * @param position to which commands were written.
     */
    void onSleep(final long position)
    {
        if (position != toldPosition)
        {
            toldPosition = position;
            sleeper.wake();
        }
    }

    /** Any thread: whether work may come that wakes no thread. */
    boolean hasToLook()
    {
        return hasToLook;
    }

    private void wakeGroups(final long woken)
    {
        for (final Group group : groups)
        {
            if (null != group.sleeper && 0 != (woken & ReadyGroups.bit(group.id)))
            {
                group.sleeper.wake();
            }
        }
    }

    /** After all groups. */
    @Override
    public void close()
    {
        threads.stop();
        CloseHelper.quietCloseAll(launched, sleeper);
    }
}
