package io.ukehi.internal.client.link;

import io.ukehi.internal.aeron.driver.NamedDirectory;
import io.ukehi.internal.connection.FragmentReceiver;
import io.ukehi.internal.shm.MemberDriver;
import io.ukehi.internal.thread.ThreadGuard;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.agrona.CloseHelper;

/**
 * The thread that looks for the media driver of a member on this machine, opens an {@link IpcLink} to it, and notices
 * when the member leaves it. That takes system calls and may wait, which the thread that uses the client must not.
 */
final class IpcWatcher implements AutoCloseable
{
    /** Interval between two looks. */
    static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(50);

    /** A search lists the temporary files, which may be many. */
    private static final int LOOKS_PER_SEARCH = 5;

    /** After a change the watcher looks for the member so often, which includes two searches. */
    private static final int LOOKS_PER_CHANGE = 2 * LOOKS_PER_SEARCH;

    /** The member's answer to a new link takes milliseconds, and a new client waits for it. */
    private static final long ANSWER_POLL_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final int ANSWER_POLLS = 200;

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

    private final ClientEndpoint member;
    private final LinkSettings settings;
    private final DriverSearch search;
    private final FragmentReceiver receiver;
    private final Thread thread;
    private final CountDownLatch firstLook = new CountDownLatch(1);
    /** A link that the client's thread has not taken yet. */
    private final AtomicReference<IpcLink> offered = new AtomicReference<>();
    private volatile String problem = "the client still looks for its media driver";
    private volatile boolean isDenied;
    private volatile boolean isClosed;
    private volatile Runnable onChange = () -> {};
    /** Null until a driver has answered. While the member is down, that of another cluster must not take its place. */
    private volatile LocalDriver driver;
    /** Null while there is no link. */
    private IpcProbe probe;
    private boolean isHandedOver;
    private int looksUntilSearch;
    private int looksLeft = LOOKS_PER_CHANGE;
    /** Null while the member is reached, and during the first looks. */
    private DriverSigns signs;

    /** Starts the thread. */
    IpcWatcher(final LinkSettings settings, final ClientEndpoint member, final FragmentReceiver receiver)
    {
        this.settings = settings;
        this.member = member;
        search = settings.ipcSearch();
        this.receiver = receiver;
        final ThreadGuard guard = new ThreadGuard(ClientErrors.ofLink(settings));
        final Runnable loop = this::run;
        thread = Thread.ofPlatform().name("ukehi-client-ipc").daemon().unstarted(() -> guard.keepRunning(loop));
        thread.start();
    }

    /** @param listener runs on the watcher's thread when the link or the {@link #driver()} has changed. */
    void onChange(final Runnable listener)
    {
        onChange = listener;
    }

    /** Waits until the member was reached, or has turned out to be absent. A stuck driver does not hold this up. */
    void awaitFirstLook()
    {
        try
        {
            firstLook.await(1, TimeUnit.SECONDS);
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();
        }
    }

    /** A link on which the member listens, or null. The caller closes it when it {@link IpcLink#hasEnded()}. */
    IpcLink take()
    {
        return null == offered.get() ? null : offered.getAndSet(null);
    }

    /** The member's latest driver; null if none has answered yet. Each change makes another object. */
    LocalDriver driver()
    {
        return driver;
    }

    /** Why there is no link, for people. */
    String problem()
    {
        return problem;
    }

    /** Whether the problem is that of file permissions, and will last. */
    boolean isDenied()
    {
        return isDenied;
    }

    private void run()
    {
        while (!isClosed)
        {
            try
            {
                look();
            }
            catch (final Throwable ex)
            {
                // A later link may work after any failure, so the client must not wait for this one.
                problem = "its media driver does not answer: " + ex;
                dropLink(false);
            }
            firstLook.countDown();
            // Only close ends this thread, and an interrupt would end each sleep and each call of Aeron.
            Thread.interrupted();
            LockSupport.parkNanos(isClosed ? 0 : INTERVAL_NS);
        }
        Thread.interrupted();
        dropLink(false);
        closeSigns();
    }

    private void look()
    {
        if (null != probe)
        {
            final boolean isDriverRunning = probe.watchDriver();
            if (!isDriverRunning || isHandedOver && !probe.isMemberListening())
            {
                problem = "it has left the media driver in " + probe.link.directoryName;
                dropLink(isDriverRunning);
            }
        }
        if (!isHandedOver && mayHaveNews())
        {
            approach(findDirectory());
        }
        if (isHandedOver)
        {
            closeSigns();
        }
    }

    /** To look for the member allocates. So while it is down, the watcher does that only after a sign of change. */
    private boolean mayHaveNews()
    {
        if (null == signs && 0 == looksLeft)
        {
            signs = new DriverSigns(search, member.memberId(), null == driver ? null : driver.directoryName());
        }
        if (null != signs && signs.hasChanged() || null != probe && (!probe.hasAnswered() || probe.hasFoundMember()))
        {
            looksLeft = LOOKS_PER_CHANGE;
        }
        final boolean isDue = looksLeft > 0;
        looksLeft -= isDue ? 1 : 0;
        return isDue;
    }

    private void closeSigns()
    {
        CloseHelper.close(signs);
        signs = null;
    }

    /** @param name of the directory in which the member may be; null if there is none. */
    private void approach(final String name)
    {
        if (null != probe && null != name && !name.equals(probe.link.directoryName))
        {
            dropLink(false);
        }
        if (null == probe && null != name)
        {
            openLink(name);
        }
        if (null == probe)
        {
            return;
        }
        final IpcLink link = probe.link;
        if (null != link.pathProblem())
        {
            problem = link.pathProblem();
            return;
        }
        if (probe.hasFoundMember() && link.tryOpen())
        {
            final LocalDriver found = LocalDriver.of(link.directoryName, link.files.counters());
            if (null != settings.securityDirectoryName() && (!found.isSecured() || found.isExternal()))
            {
                problem = "the client has a certificate, and the member in " + link.directoryName + " has no " +
                    "security. Check ukehi.client.aeron.dir, and the member's ukehi.security.dir";
                return;
            }
            driver = found;
            isHandedOver = true;
            offered.set(link);
            onChange.run();
            return;
        }
        problem = "it does not listen on the media driver in " + link.directoryName + ". Check that it runs, its " +
            "ukehi.ipc.ingress, and the client's cluster id and ukehi.client.aeron.dir";
        if (probe.hasAnswered() && (null == driver || !driver.isRunning()))
        {
            // A member that is starting has not yet said whose driver this is.
            driver = null == driver ? LocalDriver.of(link.directoryName, link.files.counters()) : driver.running(true);
            onChange.run();
        }
    }

    private void openLink(final String name)
    {
        final IpcLink link = new IpcLink(settings, name, receiver);
        try
        {
            probe = new IpcProbe(link, search, member);
        }
        catch (final Throwable ex)
        {
            link.close();
            throw ex;
        }
        for (int i = 0;
            i < ANSWER_POLLS && !(link.tryOpen() && probe.hasAnswered()) && null == link.pathProblem() && !isClosed;
            i++)
        {
            LockSupport.parkNanos(ANSWER_POLL_NS);
        }
    }

    private void dropLink(final boolean isDriverRunning)
    {
        looksLeft = LOOKS_PER_CHANGE;
        if (null == probe)
        {
            return;
        }
        final IpcLink link = probe.link;
        // This allocates, so it comes before all changes.
        driver = null == driver || isDriverRunning || !driver.isRunning() ? driver : driver.running(false);
        final boolean isUntaken = !isHandedOver || offered.compareAndSet(link, null);
        probe = null;
        isHandedOver = false;
        if (isUntaken)
        {
            link.close();
        }
        link.end();
        onChange.run();
    }

    /** The directory of a driver that has lately run, and may be the member's; null if none is known now. */
    private String findDirectory()
    {
        final String named = search.namedDirectory();
        final String known = null == driver ? null : driver.directoryName();
        if (null != named)
        {
            final String noDriver = NamedDirectory.whyNoDriver(named);
            problem = null == noDriver ? problem : noDriver;
            isDenied = NamedDirectory.isDeniedForGood(named);
            return null == noDriver ? named : null;
        }
        if (null != known && (null == probe && driver.isExternal() ?
            NamedDirectory.isActive(known) : search.hasMember(known, member.memberId())))
        {
            return known;
        }
        return --looksUntilSearch > 0 ? null : searchDirectory(known);
    }

    private String searchDirectory(final String known)
    {
        looksUntilSearch = LOOKS_PER_SEARCH;
        final List<String> found = search.find(member.memberId()).stream()
            .filter(name -> search.hasMember(name, member.memberId()))
            .filter(name -> null == known || MemberDriver.areOfOneMember(name, known)).toList();
        if (found.size() > 1)
        {
            problem = "several members on this machine have its id. Set ukehi.client.aeron.dir to one of " + found;
        }
        else if (found.isEmpty())
        {
            problem = null != known ? "it has left the media driver in " + known :
                "this user runs no such member on this machine. If it has a ukehi.aeron.dir, name that in " +
                "ukehi.client.aeron.dir. A member of another user must also give the permission, by ukehi.ipc.group";
        }
        return 1 == found.size() ? found.getFirst() : null;
    }

    /** Ends the thread. The caller then closes the link that it has taken. */
    @Override
    public void close()
    {
        isClosed = true;
        LockSupport.unpark(thread);
        if (!awaitEnd())
        {
            // Aeron waits for a driver that has ended just when it connected.
            thread.interrupt();
            awaitEnd();
        }
    }

    private boolean awaitEnd()
    {
        final boolean isInterrupted = Thread.interrupted();
        try
        {
            return thread.join(CLOSE_TIMEOUT);
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();
            return false;
        }
        finally
        {
            if (isInterrupted)
            {
                Thread.currentThread().interrupt();
            }
        }
    }
}
