package io.ukehi.internal.aeron.socket;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.PortManager;
import io.aeron.driver.media.UdpChannel;
import io.aeron.driver.media.WildcardPortManager;
import java.net.BindException;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;

/**
 * Binds a sending socket for IPv4 to the wildcard of IPv4. Aeron takes the JVM's wildcard, which is that of IPv6 with
 * {@code java.net.preferIPv6Addresses}, and the socket refuses it.
 */
record FamilyPorts(PortManager next) implements PortManager
{
    /** Wraps the manager that a driver would use, before the driver is launched. */
    static void applyTo(final MediaDriver.Context context)
    {
        context.senderPortManager(new FamilyPorts(null != context.senderPortManager() ? context.senderPortManager() :
            new WildcardPortManager(WildcardPortManager.parsePortRange(context.senderWildcardPortRange()), true)));
    }

    @Override
    public InetSocketAddress getManagedPort(final UdpChannel channel, final InetSocketAddress address)
        throws BindException
    {
        final boolean isOtherFamily = StandardProtocolFamily.INET == channel.protocolFamily() &&
            address.getAddress() instanceof Inet6Address && address.getAddress().isAnyLocalAddress();
        return next.getManagedPort(
            channel, isOtherFamily ? new InetSocketAddress("0.0.0.0", address.getPort()) : address);
    }

    @Override
    public void freeManagedPort(final InetSocketAddress address)
    {
        next.freeManagedPort(address);
    }
}
