package io.ukehi.internal.aeron;

import io.ukehi.internal.ErrorLog;
import io.ukehi.internal.LinkErrors;
import io.ukehi.internal.Sleeper;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.agrona.CloseHelper;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentRunner;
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
    /** Aeron's timers are shorter while something is under way: the sleep grows from here. */
    private static final long MIN_SLEEP_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long MAX_SLEEP_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** How long a group's thread sleeps between two looks for the driver's answer. */
    private static final long ANSWER_POLL_NS = TimeUnit.MICROSECONDS.toNanos(50);
    private static final int WAKE_INTERVAL_MS = 1;

    /** A group: its Aeron client, and where its thread sleeps. */
    private record Group(long clientId, int id, Sleeper sleeper)
    {
    }

    public final DriverThreads threads = NodeDriver.newThreads();
    private final NanoClock clock;
    private final Sleeper sleeper = new Sleeper();
    private final ExecutorSleep executor = new ExecutorSleep(sleeper::wake);
    private final Supplier<LaunchedDriver> launcher;
    private final LinkErrors errors;
    /** Null while another one cannot be launched. Only for the driver's thread. */
    private LaunchedDriver launched;
    private long retryNs;
    private volatile String directoryName;
    private volatile boolean isLaunched;
    private volatile int lossCount;
    private volatile Exception loss;
    private final GroupNews groupNews = new GroupNews();
    private final AgentRunner runner;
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
        final ErrorLog errors,
        final NanoClock clock)
    {
        this.clock = clock;
        final DriverSettings all = new DriverSettings(
            settings.memberId(), settings.peerCount(), settings.isJoining(), groupCount * settings.sessionLimit(),
            false, true, settings.directoryName(), settings.isDirectoryOwn(), settings.idleStrategy());
        this.errors = new LinkErrors(errors, clock);
        retryNs = clock.nanoTime();
        launcher = () -> new LaunchedDriver(all, groupCount * lengthPerPeer,
            new DriverSockets(isWaiting ? sleeper : null).onStream(groupNews::onDatagram),
            threads, executor.idle(), errors, clock);
        try
        {
            launch();
        }
        catch (final NetworkException ex)
        {
            CloseHelper.quietClose(sleeper);
            throw ex;
        }
        runner = new AgentRunner(isWaiting ? new Idle() : settings.idleStrategy().get(), errors, null, new Cycle());
        final Thread thread = threads.newThread(runner);
        thread.setName("ukehi-node-" + settings.memberId() + "-driver");
        thread.start();
    }

    private void launch()
    {
        executor.settled(false);
        launched = launcher.get();
        directoryName = launched.directoryName;
        isLaunched = true;
        // From now on this class wakes the executor.
        executor.settled(true);
    }

    /** The driver cannot open links any more. The groups connect to the next one. */
    private void relaunch(final long nowNs)
    {
        if (null != launched)
        {
            loss = launched.files.loss();
            isLaunched = false;
            lossCount++;
            wakeGroups(GroupNews.ALL);
            executor.settled(false);
            launched.close();
            launched = null;
        }
        if (nowNs - retryNs < 0)
        {
            return;
        }
        retryNs = nowNs + DriverSettings.ATTEMPT_INTERVAL_NS;
        try
        {
            launch();
        }
        catch (final NetworkException ex)
        {
            errors.onError(ex);
        }
    }

    /** Whether groups can connect. Any thread. */
    public boolean isLaunched()
    {
        return isLaunched;
    }

    /** How often the driver could not go on. Groups that were connected must connect to the next one. Any thread. */
    public int lossCount()
    {
        return lossCount;
    }

    /** Why the driver could not go on. Any thread. */
    public Exception loss()
    {
        return loss;
    }

    /** Where the driver has its files. */
    public String directoryName()
    {
        return directoryName;
    }

    /**
     * A group has connected to the driver. Any thread.
     *
     * @param clientId     of its Aeron client.
     * @param groupId      whose streams it uses.
     * @param groupSleeper on which its thread sleeps; null if it does not.
     */
    public synchronized void join(final long clientId, final int groupId, final Sleeper groupSleeper)
    {
        final Group[] more = Arrays.copyOf(groups, groups.length + 1);
        more[groups.length] = new Group(clientId, groupId, groupSleeper);
        groups = more;
    }

    /** A group has given up its connection. Any thread. */
    public synchronized void leave(final int groupId)
    {
        groups = Arrays.stream(groups).filter(group -> group.id != groupId).toArray(Group[]::new);
    }

    /** Any thread, after it has handed something over. */
    public void wake()
    {
        sleeper.wake();
    }

    /**
     * A group's thread is about to sleep. Wakes the driver if there are commands for it.
     *
     * @param position to which commands were written.
     */
    public void onSleep(final long position)
    {
        if (position != toldPosition)
        {
            toldPosition = position;
            sleeper.wake();
        }
    }

    /** Any thread: whether work may come that wakes no thread. */
    public boolean hasToLook()
    {
        return hasToLook;
    }

    /** For a thread that waits for the driver's answer to a command. */
    IdleStrategy awaiting()
    {
        return threads.awaiting(() ->
        {
            wake();
            LockSupport.parkNanos(ANSWER_POLL_NS);
        });
    }

    private void wakeGroups(final long woken)
    {
        for (final Group group : groups)
        {
            if (null != group.sleeper && 0 != (woken & GroupNews.bit(group.id)))
            {
                group.sleeper.wake();
            }
        }
    }

    private final class Cycle implements Agent
    {
        @Override
        public int doWork()
        {
            final long nowNs = clock.nanoTime();
            if (null == launched || launched.files.areGone(nowNs))
            {
                relaunch(nowNs);
                return 0;
            }
            final int workCount = launched.invoke();
            if (workCount > 0 && executor.onPosition(launched.commandPosition()))
            {
                launched.guests().onCommand(nowNs);
            }
            wakeGroups(groupNews.onCycle(workCount, launched.newsPosition()));
            return workCount;
        }

        /** Sends what the groups have said last. */
        @Override
        public void onClose()
        {
            if (null != launched)
            {
                launched.invoke();
            }
        }

        @Override
        public String roleName()
        {
            return "ukehi-driver";
        }
    }

    private final class Idle implements IdleStrategy
    {
        private final IdleStrategy looking = new BackoffIdleStrategy();
        private long sleepNs = MIN_SLEEP_NS;

        @Override
        public void idle(final int workCount)
        {
            if (workCount > 0)
            {
                reset();
            }
            else
            {
                idle();
            }
        }

        @Override
        public void idle()
        {
            hasToLook = null != launched && hasSilentGuests(launched.guests());
            if (hasToLook)
            {
                looking.idle();
            }
            else
            {
                sleeper.sleep(sleepNs);
                sleepNs = Math.min(2 * sleepNs, MAX_SLEEP_NS);
            }
        }

        private boolean hasSilentGuests(final DriverGuests guests)
        {
            for (final Group group : groups)
            {
                guests.onRing(group.clientId);
            }
            return guests.areSilent(clock.nanoTime());
        }

        @Override
        public void reset()
        {
            looking.reset();
            sleepNs = MIN_SLEEP_NS;
        }
    }

    /** After all groups. */
    @Override
    public void close()
    {
        runner.close(WAKE_INTERVAL_MS, thread -> sleeper.wake());
        executor.onClose();
        CloseHelper.quietCloseAll(launched, sleeper);
    }
}
