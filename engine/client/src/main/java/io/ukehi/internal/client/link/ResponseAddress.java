package io.ukehi.internal.client.link;

import io.aeron.ChannelUri;
import io.aeron.CommonContext;

import java.net.Inet6Address;
import java.net.InetAddress;

/**
 * The UDP address at which a client listens, and the one that it sends to each member. By default it sends this
 * machine's address on the route to the member, so that a client needs only the members' addresses.
 *
 * @param listenChannel of the client's subscription, unless {@link #listenChannelAt} needs another.
 * @param host          the address for all members, or {@link #BY_ROUTE}.
 */
public record ResponseAddress(String listenChannel, String host)
{
    /** Each member gets this machine's address on the route to it. */
    public static final String BY_ROUTE = "";

    private static final String UDP = "aeron:udp?endpoint=";
    private static final String AERON = "aeron:";
    private static final String LOOPBACK = "localhost";
    private static final String ANY_PORT = "0";
    private static final String ANY_V4 = "0.0.0.0";
    private static final String ANY_V6 = "[::]";
    private static final String V6_CHANNEL = UDP + ANY_V6 + ":" + ANY_PORT;
    private static final String LOOPBACK_V4_CHANNEL = UDP + "127.0.0.1:" + ANY_PORT;
    private static final String LOOPBACK_V6_CHANNEL = UDP + "[::1]:" + ANY_PORT;

    /**
     * Reads a setting that {@link #isRight}.
     *
     * @param setting {@link #BY_ROUTE}, a host or an address with a port or without, or an Aeron channel.
     * @param isV6    whether members may answer by IPv6, although the setting is no such address.
     */
    static ResponseAddress of(final String setting, final boolean isV6)
    {
        if (isIpc(setting))
        {
            // A member that is reached by IPC always answers that way, and no other member can.
            return of(BY_ROUTE, isV6);
        }
        if (setting.startsWith(AERON))
        {
            return new ResponseAddress(
                setting, hostOf(ChannelUri.parse(setting).get(CommonContext.ENDPOINT_PARAM_NAME)));
        }
        // Listens on all addresses of this machine. Members may be on different networks, and behind address
        // translation the sent address is not one of this machine.
        final String any = isV6 || hostOf(setting).startsWith("[") ? ANY_V6 : ANY_V4;
        return new ResponseAddress(UDP + any + ":" + portOf(setting), hostOf(setting));
    }

    /** Whether a setting, which may be null, asks for replies over IPC. */
    public static boolean isIpc(final String setting)
    {
        return null != setting && setting.startsWith(CommonContext.IPC_CHANNEL);
    }

    /** Whether the client's port is one that the user has chosen. */
    boolean hasFixedPort()
    {
        return !ANY_PORT.equals(portOf(ChannelUri.parse(listenChannel).get(CommonContext.ENDPOINT_PARAM_NAME)));
    }

    /** Whether a host, with a port or without, needs a name service. */
    static boolean isName(final String hostAndPort)
    {
        return !hostOf(hostAndPort).matches("|\\[.*]|[0-9]{1,3}(\\.[0-9]{1,3}){3}");
    }

    /** Whether what a member is told depends on the route to it. */
    boolean isByRoute()
    {
        return BY_ROUTE.equals(host);
    }

    /**
     * The channel that takes the replies of a member. By default those over loopback have a port there, so other hosts
     * cannot reach a client until it turns to a member on a network.
     *
     * @param local as in {@link #channelFor}.
     */
    String listenChannelAt(final InetAddress local)
    {
        final boolean isV6 = local instanceof Inet6Address;
        if (isByRoute() && null != local && local.isLoopbackAddress())
        {
            return isV6 ? LOOPBACK_V6_CHANNEL : LOOPBACK_V4_CHANNEL;
        }
        return isV6 && listenChannel.startsWith(UDP + ANY_V4) ? V6_CHANNEL : listenChannel;
    }

    /**
     * Lets all subscriptions of a driver to a channel use one socket, although its port is any free one. A member can
     * then answer several clients with one datagram, and needs only one socket for them.
     */
    static String onSharedSocket(final String channel)
    {
        final ChannelUri uri = ChannelUri.parse(channel);
        if (null == uri.channelTag())
        {
            uri.put(CommonContext.TAGS_PARAM_NAME, Integer.toUnsignedString(channel.hashCode()));
        }
        return uri.toString();
    }

    /** Whether a setting says where members reach this client. */
    public static boolean isRight(final String setting)
    {
        if (null == setting || setting.isEmpty())
        {
            return null != setting;
        }
        if (!setting.startsWith(AERON))
        {
            return !setting.matches(".*[\\s/|?=,].*") && isReachable(hostOf(setting)) && isPort(portOf(setting));
        }
        try
        {
            final ChannelUri uri = ChannelUri.parse(setting);
            final String endpoint = uri.get(CommonContext.ENDPOINT_PARAM_NAME);
            return uri.isIpc() || null != endpoint && endpoint.indexOf(':') > 0 && isReachable(hostOf(endpoint));
        }
        catch (final IllegalArgumentException ignore)
        {
            // The caller reports the error.
            return false;
        }
    }

    private static boolean isReachable(final String host)
    {
        return !host.isEmpty() && !ANY_V4.equals(host) && !ANY_V6.equals(host) && !"*".equals(host);
    }

    private static boolean isPort(final String port)
    {
        return port.matches("[0-9]{1,5}") && Integer.parseInt(port) <= 65535;
    }

    /** An IPv6 address contains colons, and has brackets if a port follows. */
    private static int portColon(final String hostAndPort)
    {
        final int colon = hostAndPort.lastIndexOf(':');
        final boolean isAddress = !hostAndPort.startsWith("[") && hostAndPort.indexOf(':') != colon;
        return isAddress || hostAndPort.endsWith("]") ? -1 : colon;
    }

    private static String hostOf(final String hostAndPort)
    {
        final int colon = portColon(hostAndPort);
        final String host = colon < 0 ? hostAndPort : hostAndPort.substring(0, colon);
        return host.indexOf(':') >= 0 && !host.startsWith("[") ? "[" + host + "]" : host;
    }

    private static String portOf(final String hostAndPort)
    {
        final int colon = portColon(hostAndPort);
        return colon < 0 ? ANY_PORT : hostAndPort.substring(colon + 1);
    }

    /**
     * The response channel for a member. It holds only the endpoint: interfaces and buffer lengths concern this host.
     *
     * @param local    this machine's address on the route to the member; null if the member is on this machine, or
     *                 the route does not matter.
     * @param resolved the channel that is listened on, with its port.
     */
    String channelFor(final InetAddress local, final String resolved)
    {
        final ChannelUri uri = ChannelUri.parse(resolved);
        final String endpoint = uri.get(CommonContext.ENDPOINT_PARAM_NAME);
        if (!isReachable(hostOf(endpoint)))
        {
            final String told = null == local ? host : hostOf(local.getHostAddress().replaceFirst("%.*", ""));
            return UDP + (told.isEmpty() ? LOOPBACK : told) + ":" + portOf(endpoint);
        }
        return UDP + endpoint;
    }
}
