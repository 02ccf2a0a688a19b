package io.ukehi.internal.cli;

import io.ukehi.node.MemberAddress;
import io.ukehi.node.NodeContext;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.UnknownHostException;
import java.util.List;

/** Checks that the members' host names resolve to the right addresses, and that the member's own ports are free. */
final class Addresses
{
    private static final String NAMES = "addresses";

    private Addresses()
    {
    }

    static void check(final NodeContext context, final List<Finding> findings) throws IOException
    {
        boolean isAnotherMachineMember = false;
        for (final MemberAddress member : context.memberAddresses())
        {
            final InetAddress address = resolve(member.host());
            if (null == address)
            {
                findings.add(Finding.problem(NAMES, "this machine does not know " + member.host() +
                    ", the name of member " + member.id() + ": add it to the name service or to /etc/hosts"));
            }
            isAnotherMachineMember |= null != address && !isHere(address);
        }
        final InetAddress own = resolve(context.listenAddress().host());
        if (null == own)
        {
            return;
        }
        final String name = context.listenAddress().host() + " is " + own.getHostAddress();
        if (!own.isAnyLocalAddress() && !isHere(own))
        {
            findings.add(Finding.problem(NAMES, name + ", which is no address of this machine: correct " +
                NodeContext.MEMBER_ID_PROP_NAME + " or " + NodeContext.MEMBERS_PROP_NAME + ", or set " +
                NodeContext.LISTEN_HOST_PROP_NAME + " to an address of this machine"));
            return;
        }
        if (own.isLoopbackAddress() && isAnotherMachineMember)
        {
            findings.add(Finding.problem(NAMES, name + " on this machine, where other machines cannot reach it: " +
                "correct /etc/hosts, or set " + NodeContext.LISTEN_HOST_PROP_NAME + " to the machine's own address"));
        }
        final boolean areNamesRight = findings.stream().noneMatch(finding -> NAMES.equals(finding.what()));
        findings.add(port(own, context.listenAddress().peerPort()));
        findings.add(port(own, context.listenAddress().clientPort()));
        if (areNamesRight)
        {
            // A wrong name may be that of somebody else's machine.
            Distances.check(context, findings);
        }
    }

    private static InetAddress resolve(final String host)
    {
        try
        {
            return InetAddress.getByName(host);
        }
        catch (final UnknownHostException ignore)
        {
            return null;
        }
    }

    private static boolean isHere(final InetAddress address) throws IOException
    {
        return address.isLoopbackAddress() || null != NetworkInterface.getByInetAddress(address);
    }

    private static Finding port(final InetAddress address, final int port)
    {
        final String what = "UDP port " + port;
        try (DatagramSocket socket = new DatagramSocket(null))
        {
            socket.bind(new InetSocketAddress(address, port));
            return Finding.ok(what, "free");
        }
        catch (final IOException ex)
        {
            return Finding.problem(what, "cannot be used (" + ex.getMessage() + "): the member runs already, or " +
                "another program has it. \"ss -ulnp\" names the program");
        }
    }
}
