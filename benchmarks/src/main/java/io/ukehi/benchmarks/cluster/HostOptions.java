package io.ukehi.benchmarks.cluster;

import io.ukehi.log.Durability;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** Where the members of an Aeron Cluster on several hosts are. Members and clients get the same options. */
final class HostOptions
{
    private static final int MAX_MEMBERS = 9;
    private static final int MAX_PORT = 65_535 - 100;

    @Option(names = "--hosts", split = ",", required = true, paramLabel = "HOST",
        description = "Names or addresses of the members' hosts, in the order of their ids.")
    private List<String> hosts;

    @Option(names = "--port", defaultValue = "23000", description = "First of 100 UDP ports.")
    private int basePort;

    ClusterSettings settings(final Durability durability, final Path directory, final int electionTimeoutMs)
    {
        if (hosts.isEmpty() || hosts.size() > MAX_MEMBERS || basePort < 1 || basePort > MAX_PORT)
        {
            throw new IllegalArgumentException(
                "--hosts must name 1 to " + MAX_MEMBERS + " hosts, and --port must be 1 to " + MAX_PORT);
        }
        return new ClusterSettings(hosts.size(), ClusterSettings.Layout.PER_NODE, durability, null, false,
            List.of(directory), Drivers.directory(), basePort, electionTimeoutMs, null);
    }

    InetAddress addressOf(final int memberId)
    {
        final String host = hosts.get(memberId - 1).strip();
        try
        {
            // Java takes no name at all for the loopback address.
            return InetAddress.getByName(host.isEmpty() ? "?" : host);
        }
        catch (final UnknownHostException ex)
        {
            throw new IllegalArgumentException(
                "the host '" + host + "' is not known: give --hosts names or addresses, without ids and ports", ex);
        }
    }

    /** The addresses for Aeron's channels: that of this machine as the members see it, then those of the members. */
    List<String> addresses() throws IOException
    {
        final List<String> addresses = new ArrayList<>();
        try (DatagramSocket socket = new DatagramSocket())
        {
            // This chooses a route, and sends nothing.
            socket.connect(addressOf(1), basePort);
            addresses.add(textOf(socket.getLocalAddress()));
        }
        for (int id = 1; id <= hosts.size(); id++)
        {
            addresses.add(textOf(addressOf(id)));
        }
        return addresses;
    }

    private static String textOf(final InetAddress address)
    {
        return address instanceof Inet6Address ? "[" + address.getHostAddress() + "]" : address.getHostAddress();
    }
}
