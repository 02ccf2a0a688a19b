package io.ukehi.internal.node.resources;

import io.ukehi.internal.aeron.NetworkException;
import io.ukehi.internal.aeron.encryption.DriverSecurity;
import io.ukehi.internal.aeron.member.OwnHost;
import io.ukehi.internal.http.HttpAddress;
import io.ukehi.internal.node.PartSettings;
import io.ukehi.internal.os.FileOwners;
import io.ukehi.internal.report.ErrorLog;
import io.ukehi.internal.security.Credentials;
import io.ukehi.internal.settings.NodeAddress;
import io.ukehi.node.NodeContext;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import org.agrona.concurrent.SystemNanoClock;

/** Opens a member's security, and decides whether its key exchanges share a TCP port with HTTP. */
public final class NodeSecurity
{
    /** Keys are kept for processes that have ended, too. */
    private static final int PARTNERS_FOR_EACH_SESSION = 4;
    private static final int MORE_PARTNERS = 64;

    private NodeSecurity()
    {
    }

    /**
     * @return null with security off.
     * @throws NetworkException if a port cannot be used.
     */
    public static DriverSecurity open(final NodeContext context, final ErrorLog errors)
    {
        final PartSettings parts = PartSettings.of(context);
        if (!parts.isSecured())
        {
            return null;
        }
        // This key grants the role of a member, and a copy under a usual umask leaves it readable for all.
        FileOwners.closeToOthers(Path.of(context.securityDirectoryName(), Credentials.KEY_FILE));
        final NodeAddress own = parts.listen();
        OwnHost.await(context.memberId(), own.host(), context.bootstrapTimeoutNs(), SystemNanoClock.INSTANCE, errors);
        final DriverSecurity security = new DriverSecurity(context.securityDirectoryName(),
            MORE_PARTNERS + PARTNERS_FOR_EACH_SESSION * context.sessionLimit() * context.groups(),
            context.securityPlain(), errors);
        final InetSocketAddress forClients = new InetSocketAddress(own.host(), own.clientPort());
        final InetSocketAddress http =
            parts.isHttpOn() ? HttpAddress.parse(context.httpEndpoint(), own.clientPort()) : null;
        try
        {
            security.listen(new InetSocketAddress(own.host(), own.peerPort()),
                null != http && isShared(http, forClients) && isWildcard(http) ? http : forClients);
            return security;
        }
        catch (final NetworkException ex)
        {
            security.close();
            throw ex;
        }
    }

    /** Whether only one socket can listen at two addresses. */
    public static boolean isShared(final InetSocketAddress one, final InetSocketAddress other)
    {
        return one.getPort() == other.getPort() && !one.isUnresolved() &&
            (one.equals(other) || isWildcard(one) || isWildcard(other));
    }

    private static boolean isWildcard(final InetSocketAddress address)
    {
        return !address.isUnresolved() && address.getAddress().isAnyLocalAddress();
    }
}
