package io.ukehi.internal.cli;

import io.ukehi.internal.aeron.offload.DatagramLength;
import io.ukehi.internal.aeron.offload.OffloadLoss;
import io.ukehi.internal.aeron.offload.UdpOffload;
import io.ukehi.internal.aeron.socket.DriverSockets;
import io.ukehi.internal.settings.SecuritySetting;
import io.ukehi.node.DriverMode;
import io.ukehi.node.MemberAddress;
import io.ukehi.node.NodeContext;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.List;
import java.util.Objects;

/** Checks that a member can send many datagrams with one system call to each other member. It sends nothing. */
final class OffloadChecks
{
    private static final String WHAT = "UDP offload";

    private OffloadChecks()
    {
    }

    static List<Finding> check(final NodeContext context)
    {
        if (DriverMode.EXTERNAL != context.driverMode() && null != DatagramLength.refusal())
        {
            return List.of(Finding.problem("datagrams", DatagramLength.refusal()));
        }
        final List<String> losses = losses(context);
        return losses.isEmpty() ?
            List.of(Finding.ok(WHAT, "one system call sends many datagrams of " + DatagramLength.chosen() + " bytes")) :
            losses.stream().map(loss -> Finding.warning(WHAT, loss)).toList();
    }

    private static List<String> losses(final NodeContext context)
    {
        if (null != OffloadLoss.OF_SYSTEM)
        {
            return List.of("each datagram takes a system call of its own, because " + OffloadLoss.OF_SYSTEM);
        }
        final DriverMode mode = context.driverMode();
        // Ukehi runs the driver of several groups as it runs an invoked one.
        if (DriverMode.EXTERNAL == mode || DriverMode.EMBEDDED == mode && 1 == context.groups())
        {
            return List.of("Ukehi does not use it while " + NodeContext.DRIVER_MODE_PROP_NAME + " is " + mode +
                ". Set that to INVOKER for the highest throughput");
        }
        if (DriverSockets.hasOtherSockets())
        {
            return List.of("Ukehi does not use it while Aeron's properties name other suppliers of channel endpoints");
        }
        final String shortage = DatagramLength.shortage(SecuritySetting.isOn(context.securityDirectoryName()));
        if (null != shortage)
        {
            return List.of(shortage);
        }
        return context.memberAddresses().stream().filter(member -> member.id() != context.memberId())
            .map(OffloadChecks::misfit).filter(Objects::nonNull).distinct().toList();
    }

    /** The kernel knows the MTU of its own route, and that of a narrow hop once a router has refused a datagram. */
    private static String misfit(final MemberAddress member)
    {
        final InetSocketAddress address = new InetSocketAddress(member.host(), member.peerPort());
        if (address.isUnresolved())
        {
            return null;
        }
        try (DatagramChannel channel = DatagramChannel.open())
        {
            final int pathMtu = UdpOffload.pathMtu(channel.connect(address), address.getAddress());
            return DatagramLength.misfit(DatagramLength.chosen(), address.getAddress(), pathMtu);
        }
        catch (final IOException | UnsupportedAddressTypeException ignore)
        {
            // Without a route there is no MTU to check.
            return null;
        }
    }
}
