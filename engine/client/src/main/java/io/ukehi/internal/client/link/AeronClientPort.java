package io.ukehi.internal.client.link;

import io.aeron.Aeron;
import io.aeron.ChannelUri;
import io.aeron.CommonContext;
import io.aeron.exceptions.AeronException;
import io.ukehi.internal.aeron.driver.ClientDriver;
import io.ukehi.internal.aeron.driver.NamedDirectory;
import io.ukehi.internal.aeron.stream.AsyncPublication;
import io.ukehi.internal.aeron.stream.ClientStreams;
import io.ukehi.internal.aeron.stream.GroupStreams;
import io.ukehi.internal.connection.FragmentReceiver;
import io.ukehi.internal.connection.Outlet;
import io.ukehi.internal.os.ThisProcess;
import io.ukehi.internal.thread.Sleeper;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.StandardProtocolFamily;
import java.nio.channels.DatagramChannel;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.agrona.CloseHelper;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.IdleStrategy;

/**
 * Reaches members through one media driver: a publication to each member, and a subscription for each of IPv4, IPv6,
 * loopback and IPC, as far as they are needed. It opens them again after the media driver was lost. Owned by the thread
 * that uses the client.
 */
public final class AeronClientPort implements ClientPort
{
    /** Interval between checks of the driver while no node is heard. */
    private static final long DRIVER_CHECK_NS = TimeUnit.MILLISECONDS.toNanos(250);

    /** Interval between checks of the routes while no node is heard. */
    private static final long ROUTE_CHECK_NS = TimeUnit.SECONDS.toNanos(1);

    /** By the member's id. Members that are reached by IPC have none. */
    private final Int2ObjectHashMap<Route> routes = new Int2ObjectHashMap<>();
    private final RouteThreads routeThreads = new RouteThreads();
    private final AeronLink link;
    private final FragmentReceiver receiver;
    private final Listener listener;
    private final ResponseAddress responseAddress;
    private final int responseStreamId;
    private final int fragmentLimit;
    private final boolean hasIpc;
    private boolean hasWork;
    /** Whether a stream has lacked room since the last {@link #doWork}. */
    private boolean isBackPressured;
    private final AsyncPublication.Observer observer = this::onOffer;
    /** Includes {@link #ipc}. */
    private ReplyStream[] streams;
    private ReplyStream ipc;
    private AgentInvoker conductorInvoker;
    private boolean hasChecked;
    private long checkedNs;
    private long routesCheckedNs;
    private boolean isLost;
    /** Whether {@link #checkRoutes} keeps the routes up to date, because no node is heard. */
    private boolean isCheckingRoutes;

    /**
     * @param borrowed as in {@link #borrow}.
     * @throws RuntimeException if there is no media driver.
     */
    AeronClientPort(
        final LinkSettings settings, final String borrowed, final FragmentReceiver receiver, final Listener listener)
    {
        this.receiver = receiver;
        this.listener = listener;
        fragmentLimit = settings.fragmentLimit();
        responseStreamId = settings.responseStreamId() > 0 ?
            settings.responseStreamId() : GroupStreams.chooseForClient(ThreadLocalRandom.current());
        responseAddress = ResponseAddress.of(settings.responseChannel(), findRoutes(settings));
        hasIpc = null == settings.ipcSearch() && settings.members().stream().anyMatch(ClientEndpoint::isIpc);
        link = new AeronLink(settings, borrowed, sharing(settings));
        try
        {
            listen();
        }
        catch (final Throwable ex)
        {
            link.close();
            throw ex;
        }
    }

    /** A {@link ClientPort.Factory} for Aeron. */
    public static ClientPort open(final LinkSettings settings, final FragmentReceiver receiver, final Listener listener)
    {
        return null == settings.ipcSearch() ?
            new AeronClientPort(settings, null, receiver, listener) : new IpcClientPort(settings, receiver, listener);
    }

    /** Whether Aeron's own property names a directory, or a driver runs in the default one. */
    public static boolean hasStandardDriver()
    {
        return NamedDirectory.isChosen(CommonContext.getAeronDirectoryName()) ||
            NamedDirectory.isActive(CommonContext.getAeronDirectoryName());
    }

    /** Looks for the configured members. Returns whether the first subscription must take IPv6. */
    private boolean findRoutes(final LinkSettings settings)
    {
        boolean isV6 = false;
        for (final ClientEndpoint member : settings.members())
        {
            if (!member.isIpc())
            {
                final Route route = routeTo(member);
                route.lookUp();
                isV6 |= route.check() instanceof Inet6Address;
            }
        }
        // Members may find either family under the client's name, and its port may be fixed. The sockets of a driver in
        // this process are known to take both.
        return isV6 || ResponseAddress.isName(settings.responseChannel()) && settings.embeddedDriver() && hasIpv6();
    }

    /**
     * Only clients of the same members share a driver, because a name that is slow to resolve holds up all its new
     * streams. With security they share their keys, and the handler that gets the warnings about those.
     *
     * @return null for a client with a fixed port, which must be free when the client has closed.
     */
    private ClientDriver.Sharing sharing(final LinkSettings settings)
    {
        final String certificate = settings.securityDirectoryName();
        final List<Object> kind = Arrays.asList(
            routes.values().stream().map(Route::way).collect(Collectors.toSet()), responseAddress,
            certificate, null == certificate ? null : settings.errorHandler());
        return responseAddress.hasFixedPort() ?
            null : new ClientDriver.Sharing(kind, settings.members().size(), responseStreamId);
    }

    private static boolean hasIpv6()
    {
        try (DatagramChannel probe = DatagramChannel.open(StandardProtocolFamily.INET6))
        {
            probe.bind(null);
            return true;
        }
        catch (final IOException | UnsupportedOperationException ignore)
        {
            return false;
        }
    }

    private Route routeTo(final ClientEndpoint member)
    {
        Route route = routes.get(member.memberId());
        if (null == route || !route.member.equals(member))
        {
            route = new Route(member, InetAddress::getByName, routeThreads, Route::probe);
            routes.put(member.memberId(), route);
        }
        return route;
    }

    private void listen()
    {
        final Aeron aeron = link.aeron();
        ipc = ReplyStream.overIpc(aeron, receiver);
        streams = new ReplyStream[]{ipc};
        if (responseAddress.isByRoute())
        {
            routes.values().stream().map(Route::check).filter(Objects::nonNull).forEach(at -> streamAt(at).open());
        }
        else
        {
            streamAt(null).open();
        }
        if (hasIpc)
        {
            ipc.open();
        }
        conductorInvoker = aeron.conductorAgentInvoker();
    }

    /** The stream for replies to an address of this machine. It may not be open yet. */
    private ReplyStream streamAt(final InetAddress local)
    {
        final String channel = responseAddress.listenChannelAt(local);
        for (final ReplyStream stream : streams)
        {
            if (stream.channel.equals(channel))
            {
                return stream;
            }
        }
        streams = Arrays.copyOf(streams, streams.length + 1);
        streams[streams.length - 1] =
            new ReplyStream(link.aeron(), channel, link.isDriverShared(), responseStreamId, receiver);
        return streams[streams.length - 1];
    }

    @Override
    public boolean hasImage(final int image)
    {
        for (final ReplyStream stream : streams)
        {
            if (stream.hasImage(image))
            {
                return true;
            }
        }
        return false;
    }

    @Override
    public Outlet open(final ClientEndpoint member, final int termLength, final boolean isGrowth)
    {
        final ChannelUri uri = member.channelWith(termLength);
        hasWork = true;
        if (member.isIpc())
        {
            return new AsyncPublication(link.aeron(), uri.toString(), member.streamId(), observer);
        }
        if (isGrowth)
        {
            ClientStreams.markAsGrowth(uri);
        }
        final Route route = routeTo(member);
        route.beforeOpen(uri);
        final Outlet outlet = new AsyncPublication(link.aeron(), uri.toString(), member.streamId(), observer);
        route.onOpen(outlet);
        return outlet;
    }

    private void onOffer(final int result)
    {
        hasWork = true;
        if (Outlet.LATER == result)
        {
            isBackPressured = true;
            link.waitForDriver(true);
        }
    }

    @Override
    public String responseChannel(final ClientEndpoint member)
    {
        if (member.isIpc())
        {
            return CommonContext.IPC_CHANNEL;
        }
        final Route route = responseAddress.isByRoute() ? routeTo(member) : null;
        final InetAddress local = null == route ? null : isCheckingRoutes ? route.recall() : route.check();
        if (null != route && null == local && !route.isKnownOnlyToDriver())
        {
            return null;
        }
        final ReplyStream listening = streamAt(local);
        if (!listening.tryOpen())
        {
            link.onWork();
            return null;
        }
        return listening.channelFor(local, responseAddress);
    }

    @Override
    public int responseStreamId(final ClientEndpoint member)
    {
        return member.isIpc() ? ipc.streamId : responseStreamId;
    }

    @Override
    public long randomId()
    {
        return ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
    }

    @Override
    public long epochNs()
    {
        return TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis());
    }

    @Override
    public String processName()
    {
        return ThisProcess.name();
    }

    @Override
    public int poll()
    {
        if (isLost)
        {
            return 0;
        }
        final int work = link.invokeDriver() + (null == conductorInvoker ? 0 : conductorInvoker.invoke());
        int count = 0;
        for (final ReplyStream stream : streams)
        {
            count += stream.poll(fragmentLimit);
        }
        if (count > 0)
        {
            link.onRead(count);
        }
        return work + count;
    }

    @Override
    public void doWork(final boolean isSilent, final long nowNs)
    {
        link.waitForDriver(isSilent || isBackPressured);
        isBackPressured = false;
        isCheckingRoutes &= isSilent;
        if (isSilent && (!hasChecked || nowNs - checkedNs >= DRIVER_CHECK_NS))
        {
            routesCheckedNs = hasChecked ? routesCheckedNs : nowNs;
            hasChecked = true;
            checkedNs = nowNs;
            if (renew())
            {
                listener.onPortRenewed(nowNs);
            }
            checkRoutes(nowNs);
        }
        if (!isLost)
        {
            for (final ReplyStream stream : streams)
            {
                stream.reportLost();
            }
        }
    }

    /**
     * Uses the driver of another process from now on, instead of the client's own.
     *
     * @param directoryName null to return to the client's own driver.
     */
    void borrow(final String directoryName, final long nowNs)
    {
        if (link.borrow(directoryName) && renew())
        {
            listener.onPortRenewed(nowNs);
        }
    }

    /** The sleep of the client's thread in {@link #idleStrategy()}, if the client can have a driver of its own. */
    Sleeper sleeper()
    {
        return link.sleeper();
    }

    /** A member that was never reached, or is told a fixed address, also needs a socket with the present address. */
    private void checkRoutes(final long nowNs)
    {
        if (isLost)
        {
            return;
        }
        final boolean isDue = nowNs - routesCheckedNs >= ROUTE_CHECK_NS;
        for (final Route route : routes.values())
        {
            if (isDue && !isCheckingRoutes)
            {
                // The latest look-up may be hours old.
                route.check();
            }
            route.recall();
            if (isDue)
            {
                route.refresh();
            }
        }
        routesCheckedNs = isDue ? nowNs : routesCheckedNs;
        isCheckingRoutes |= isDue;
    }

    /** Checks the media driver. Returns whether it has just connected to a new one. */
    private boolean renew()
    {
        if (!isLost && !link.isLost())
        {
            return false;
        }
        if (!isLost)
        {
            isLost = true;
            closeParts();
        }
        if (!link.tryConnect())
        {
            return false;
        }
        try
        {
            listen();
            isLost = false;
        }
        catch (final AeronException ignore)
        {
            // The driver has stopped again already: the next check notices it.
        }
        return !isLost;
    }

    @Override
    public void onWork()
    {
        if (hasWork)
        {
            hasWork = false;
            link.onWork();
        }
    }

    @Override
    public void onHeld(final long ns)
    {
        link.onHeld(ns);
    }

    @Override
    public void send()
    {
        if (!isLost)
        {
            link.invokeDriver();
        }
    }

    @Override
    public void pause()
    {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
    }

    @Override
    public IdleStrategy idleStrategy()
    {
        return link.idleStrategy();
    }

    @Override
    public void wake()
    {
        link.wake();
    }

    @Override
    public boolean isReadOnly()
    {
        return null != link.security() && link.security().isReadOnly();
    }

    @Override
    public String refusal()
    {
        return null == link.security() ? null : link.security().refusal();
    }

    @Override
    public String keyProblems()
    {
        return null == link.security() ? null : link.security().problems();
    }

    @Override
    public String driverProblem()
    {
        return link.pathProblem();
    }

    @Override
    public boolean isClosed()
    {
        return link.isClosed();
    }

    private void closeParts()
    {
        listener.onPortLost();
        CloseHelper.quietCloseAll(streams);
    }

    @Override
    public void close()
    {
        if (!isLost && !link.aeron().isClosed())
        {
            closeParts();
        }
        isLost = true;
        routeThreads.close();
        link.close();
    }
}
