package io.ukehi.internal.client.link;

import io.aeron.ChannelUri;
import io.aeron.CommonContext;
import io.ukehi.internal.connection.Outlet;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executor;
import org.agrona.CloseHelper;

/**
 * The route from this machine to a member that is reached by UDP, and this machine's address on it.
 * <p>
 * A media driver's socket keeps the address with which it was connected, and all publications to one member share it,
 * also closed ones that linger. So when the address changes, this class closes the publication, and gives each later
 * one a local port of its own, for which the driver opens another socket. To name the address itself would fail in
 * tunnels, because Aeron finds only interfaces with multicast.
 * <p>
 * The thread that uses the client owns it. A name service may take many seconds, so another thread asks that. That
 * thread also makes the repeated checks of the address, because each one allocates.
 * <p>
 * Naming a port needs no change in the media driver, which may belong to another program. A client whose endpoint names
 * an {@code interface} keeps the old socket.
 */
final class Route
{
    /** Finds the address of a host. */
    interface Names
    {
        InetAddress addressOf(String host) throws UnknownHostException;
    }

    /** Finds this machine's address on the way to another one; null if there is none. */
    interface Kernel
    {
        InetAddress sourceFor(InetAddress to, int port);
    }

    final ClientEndpoint member;
    private final Names names;
    private final Executor threads;
    private final Kernel kernel;
    private final Runnable lookUp = this::lookUp;
    private final String host;
    private final boolean isName;
    private final int port;
    /** The member's latest address; null until its name was found. */
    private volatile InetAddress remote;
    /** This machine's latest address on the way; null until there was one. */
    private volatile InetAddress local;
    /** This machine's address at the latest probe of either thread; null if it had none. */
    private volatile InetAddress probed;
    private volatile boolean isLookingUp;
    private volatile int lookUpCount;
    /**
     * Once the count of look-ups reaches this value, one of them has started after the driver found the member. It is 0
     * until the driver has found the member.
     */
    private int decisiveCount;
    private boolean hasMoved;
    /** Those that may still be open: a stream that grows has two for a while. */
    private final List<Outlet> outlets = new ArrayList<>();

    Route(final ClientEndpoint member, final Names names, final Executor threads, final Kernel kernel)
    {
        this.member = member;
        this.names = names;
        this.threads = threads;
        this.kernel = kernel;
        final String endpoint = ChannelUri.parse(member.channel()).get(CommonContext.ENDPOINT_PARAM_NAME);
        final int colon = endpoint.lastIndexOf(':');
        host = endpoint.substring(0, colon);
        isName = ResponseAddress.isName(host);
        port = Integer.parseInt(endpoint.substring(colon + 1));
    }

    /** Asks the name service and the kernel on the calling thread, and waits for them. */
    void lookUp()
    {
        try
        {
            final InetAddress found = find();
            probed = null == found ? null : kernel.sourceFor(found, port);
            if (null == remote)
            {
                local = probed;
            }
            remote = found;
        }
        finally
        {
            lookUpCount++;
            isLookingUp = false;
        }
    }

    private InetAddress find()
    {
        try
        {
            return names.addressOf(host);
        }
        catch (final UnknownHostException ignore)
        {
            // The name may come later. If the name service is down, the earlier address is the best guess.
            return remote;
        }
    }

    /** Begins a {@link #lookUp()}, unless one is running. Does not wait for a name service. */
    void refresh()
    {
        if (!isName && null == remote)
        {
            lookUp();
        }
        else if (!isLookingUp)
        {
            isLookingUp = true;
            try
            {
                threads.execute(lookUp);
            }
            catch (final OutOfMemoryError ignore)
            {
                // The system has no thread to spare now, and the next call tries again.
                isLookingUp = false;
                check();
            }
        }
        else
        {
            // A name service hangs most often when this machine's network has changed.
            check();
        }
    }

    /** What a socket to the member keeps: its channel, and the addresses of both ends as far as they are known. */
    List<Object> way()
    {
        return Arrays.asList(member.channel(), remote, recall());
    }

    /** This machine's present address on the way; null if there is none. Closes the outlets if it has changed. */
    InetAddress check()
    {
        final InetAddress to = remote;
        if (null != to)
        {
            probed = kernel.sourceFor(to, port);
        }
        return recall();
    }

    /** As {@link #check()}, by the latest check or look-up. Allocates nothing. */
    InetAddress recall()
    {
        final InetAddress present = null == remote ? null : probed;
        if (null != present)
        {
            if (null != local && !local.equals(present))
            {
                hasMoved = true;
                CloseHelper.quietCloseAll(outlets);
                outlets.clear();
            }
            local = present;
        }
        return present;
    }

    /**
     * For a member that the driver has reached: whether only the driver knows its name, as one with its own resolver
     * does. False while that is being found out.
     */
    boolean isKnownOnlyToDriver()
    {
        if (null != remote)
        {
            return false;
        }
        // A running look-up may have started before the name service knew the name, so only the next one decides.
        decisiveCount = 0 == decisiveCount ? lookUpCount + 2 : decisiveCount;
        if (lookUpCount < decisiveCount)
        {
            refresh();
            return false;
        }
        return null == remote;
    }

    /** Prepares the channel of the next publication to the member. */
    void beforeOpen(final ChannelUri channel)
    {
        if (null == remote || isName && !outlets.isEmpty())
        {
            refresh();
        }
        check();
        if (hasMoved && !channel.containsKey(CommonContext.INTERFACE_PARAM_NAME))
        {
            channel.put(CommonContext.INTERFACE_PARAM_NAME,
                (remote instanceof Inet6Address ? "[::]:" : "0.0.0.0:") + freePort());
        }
    }

    /**
     * If another socket takes the port first, the driver refuses the publication, and the next one gets another port.
     */
    private static int freePort()
    {
        try (DatagramChannel probe = DatagramChannel.open())
        {
            return ((InetSocketAddress)probe.bind(null).getLocalAddress()).getPort();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    void onOpen(final Outlet opened)
    {
        outlets.removeIf(Outlet::isLost);
        outlets.add(opened);
    }

    /** Asks the kernel which address it would send from. Sends nothing. */
    static InetAddress probe(final InetAddress to, final int port)
    {
        try (DatagramChannel probe = DatagramChannel.open())
        {
            probe.connect(new InetSocketAddress(to, port));
            return ((InetSocketAddress)probe.getLocalAddress()).getAddress();
        }
        catch (final IOException | RuntimeException ignore)
        {
            // There is no network, or none of this family. Then the member cannot be reached either.
            return null;
        }
    }
}
