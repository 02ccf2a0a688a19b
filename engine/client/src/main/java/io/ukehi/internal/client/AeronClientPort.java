package io.ukehi.internal.client;

import io.aeron.Aeron;
import io.aeron.ChannelUri;
import io.aeron.CommonContext;
import io.aeron.Image;
import io.aeron.Subscription;
import io.aeron.exceptions.AeronException;
import io.aeron.logbuffer.ControlledFragmentHandler;
import io.aeron.logbuffer.ControlledFragmentHandler.Action;
import io.aeron.logbuffer.Header;
import io.ukehi.internal.aeron.AsyncPublication;
import io.ukehi.internal.aeron.ClientStreams;
import io.ukehi.internal.aeron.GroupStreams;
import io.ukehi.internal.aeron.NamedDirectory;
import io.ukehi.internal.connection.FragmentReceiver;
import io.ukehi.internal.connection.MessageAssembler;
import io.ukehi.internal.connection.Outlet;
import io.ukehi.internal.os.ThisProcess;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.StandardProtocolFamily;
import java.nio.channels.DatagramChannel;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.ManyToOneConcurrentLinkedQueue;

/**
 * Reaches members through Aeron: one subscription, and a publication to each member. It opens the subscription again
 * after the media driver was lost. A client that began with IPv4 alone gets a second one for its first member with
 * IPv6. Owned by the thread that uses the client, except for one callback on Aeron's thread.
 */
public final class AeronClientPort implements ClientPort
{
    /** Interval between checks of the driver while no node is heard. */
    private static final long DRIVER_CHECK_NS = TimeUnit.MILLISECONDS.toNanos(250);

    /** Interval between checks of the routes while no node is heard. */
    private static final long ROUTE_CHECK_NS = TimeUnit.SECONDS.toNanos(1);

    /** By the member's id. Members that are reached by IPC have none. */
    private final Int2ObjectHashMap<Route> routes = new Int2ObjectHashMap<>();
    private final AeronLink link;
    private final FragmentReceiver receiver;
    private final Listener listener;
    private final ResponseAddress responseAddress;
    private final int responseStreamId;
    private final int fragmentLimit;
    /** Aeron's thread adds to it. */
    private final ManyToOneConcurrentLinkedQueue<Integer> lostImages = new ManyToOneConcurrentLinkedQueue<>();
    private final ControlledFragmentHandler fragments = this::onFragment;
    private Subscription subscription;
    /** Null until it is needed. */
    private Subscription v6Subscription;
    private long v6RegistrationId = Aeron.NULL_VALUE;
    private AgentInvoker conductorInvoker;
    private boolean hasChecked;
    private long checkedNs;
    private long routesCheckedNs;
    private boolean isLost;

    /** @throws RuntimeException if there is no media driver. */
    public AeronClientPort(final LinkSettings settings, final FragmentReceiver receiver, final Listener listener)
    {
        this.receiver = receiver;
        this.listener = listener;
        fragmentLimit = settings.fragmentLimit();
        responseStreamId = settings.responseStreamId() > 0 ?
            settings.responseStreamId() : GroupStreams.chooseForClient(ThreadLocalRandom.current());
        responseAddress = ResponseAddress.of(settings.responseChannel(), findRoutes(settings));
        link = new AeronLink(settings);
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
            route = new Route(member, InetAddress::getByName);
            routes.put(member.memberId(), route);
        }
        return route;
    }

    private void listen()
    {
        subscription = link.aeron().addSubscription(
            responseAddress.listenChannel(), responseStreamId, null, this::onImageLost);
        conductorInvoker = link.aeron().conductorAgentInvoker();
        while (!lostImages.isEmpty())
        {
            lostImages.poll();
        }
    }

    private Action onFragment(final DirectBuffer buffer, final int offset, final int length, final Header header)
    {
        final int flags = header.flags() & MessageAssembler.WHOLE;
        final int messageLength = MessageAssembler.FIRST == flags ? AsyncPublication.messageLengthOf(header) : 0;
        return receiver.onFragment(header.sessionId(), flags, messageLength, buffer, offset, length) ?
            Action.CONTINUE : Action.ABORT;
    }

    @Override
    public boolean hasImage(final int image)
    {
        return null != subscription.imageBySessionId(image) ||
            null != v6Subscription && null != v6Subscription.imageBySessionId(image);
    }

    /** Aeron's thread. */
    private void onImageLost(final Image image)
    {
        lostImages.offer(image.sessionId());
    }

    @Override
    public Outlet open(final ClientEndpoint member, final int termLength, final boolean isGrowth)
    {
        final ChannelUri uri = ChannelUri.parse(member.channel());
        if (null == uri.get(CommonContext.TERM_LENGTH_PARAM_NAME))
        {
            uri.put(CommonContext.TERM_LENGTH_PARAM_NAME, Integer.toString(termLength));
        }
        if (member.isIpc())
        {
            return new AsyncPublication(link.aeron(), uri.toString(), member.streamId());
        }
        if (isGrowth)
        {
            ClientStreams.markAsGrowth(uri);
        }
        final Route route = routeTo(member);
        route.beforeOpen(uri);
        final Outlet outlet = new AsyncPublication(link.aeron(), uri.toString(), member.streamId());
        route.onOpen(outlet);
        return outlet;
    }

    @Override
    public String responseChannel(final ClientEndpoint member)
    {
        final Route route = member.isIpc() || !responseAddress.isByRoute() ? null : routeTo(member);
        final InetAddress local = null == route ? null : route.check();
        if (null != route && null == local && !route.isKnownOnlyToDriver())
        {
            return null;
        }
        final Subscription listening = responseAddress.isDeafAt(local) ? listenForV6() : subscription;
        final String resolved = null == listening ? null : listening.tryResolveChannelEndpointPort();
        return null == resolved ? null : responseAddress.channelFor(local, resolved);
    }

    /** Returns null until it is open. It does not wait, since the driver may be asking for a member's name. */
    private Subscription listenForV6()
    {
        try
        {
            if (Aeron.NULL_VALUE == v6RegistrationId)
            {
                v6RegistrationId = link.aeron().asyncAddSubscription(
                    ResponseAddress.V6_CHANNEL, responseStreamId, null, this::onImageLost);
                link.onWork();
            }
            v6Subscription = null == v6Subscription ? link.aeron().getSubscription(v6RegistrationId) : v6Subscription;
        }
        catch (final AeronException ignore)
        {
            // The driver has ended, which the next check notices, or it has no socket to spare now.
            v6RegistrationId = Aeron.NULL_VALUE;
        }
        return v6Subscription;
    }

    @Override
    public int responseStreamId()
    {
        return responseStreamId;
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
        final int count = subscription.controlledPoll(fragments, fragmentLimit) +
            (null == v6Subscription ? 0 : v6Subscription.controlledPoll(fragments, fragmentLimit));
        if (count > 0)
        {
            link.onRead(count);
        }
        return work + count;
    }

    @Override
    public void doWork(final boolean isSilent, final long nowNs)
    {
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
        for (Integer image = lostImages.poll(); null != image; image = lostImages.poll())
        {
            receiver.onImageLost(image);
        }
    }

    /** A member that was never reached, or is told a fixed address, also needs a socket with the present address. */
    private void checkRoutes(final long nowNs)
    {
        if (!isLost && nowNs - routesCheckedNs >= ROUTE_CHECK_NS)
        {
            routesCheckedNs = nowNs;
            for (final Route route : routes.values())
            {
                route.refresh();
                route.check();
            }
        }
    }

    /** Checks the media driver. Returns whether it has just connected to a new one. */
    private boolean renew()
    {
        if (!isLost && !link.isLost(true))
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
        link.onWork();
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
        return null != link.security && link.security.isReadOnly();
    }

    @Override
    public String refusal()
    {
        return null == link.security ? null : link.security.refusal();
    }

    @Override
    public String keyProblems()
    {
        return null == link.security ? null : link.security.problems();
    }

    @Override
    public boolean isClosed()
    {
        return link.isClosed();
    }

    private void closeParts()
    {
        listener.onPortLost();
        CloseHelper.quietCloseAll(subscription, v6Subscription);
        if (null == v6Subscription && Aeron.NULL_VALUE != v6RegistrationId)
        {
            // The application's own Aeron client outlives this port.
            CloseHelper.quietClose(() -> link.aeron().asyncRemoveSubscription(v6RegistrationId));
        }
        v6RegistrationId = Aeron.NULL_VALUE;
        v6Subscription = null;
    }

    @Override
    public void close()
    {
        if (!isLost && !link.aeron().isClosed())
        {
            closeParts();
        }
        isLost = true;
        link.close();
    }
}
