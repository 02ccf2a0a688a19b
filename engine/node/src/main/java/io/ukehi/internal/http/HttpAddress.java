package io.ukehi.internal.http;

import io.ukehi.internal.settings.NodeAddress;
import java.net.InetSocketAddress;

/** The address in {@code ukehi.http.endpoint}. */
public final class HttpAddress
{
    public static final String OFF = "off";

    private static final int MAX_PORT = 65_535;

    private HttpAddress()
    {
    }

    /**
     * Reads {@code HOST} or {@code HOST:PORT}.
     *
     * @param text        to read.
     * @param defaultPort if the text has none.
     * @return null if the text is neither.
     */
    public static InetSocketAddress parse(final String text, final int defaultPort)
    {
        if (NodeAddress.isHost(text))
        {
            return addressOf(text, defaultPort);
        }
        final int colon = text.lastIndexOf(':');
        final String host = text.substring(0, Math.max(0, colon));
        final String port = text.substring(colon + 1);
        final boolean isAddress = NodeAddress.isHost(host) && port.matches("[0-9]{1,5}") &&
            Integer.parseInt(port) >= 1 && Integer.parseInt(port) <= MAX_PORT;
        return isAddress ? addressOf(host, Integer.parseInt(port)) : null;
    }

    /** Null for a host with colons that is no IPv6 address. */
    private static InetSocketAddress addressOf(final String host, final int port)
    {
        final InetSocketAddress address = new InetSocketAddress(host, port);
        return address.isUnresolved() && host.indexOf(':') >= 0 ? null : address;
    }
}
