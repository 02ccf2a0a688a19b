package io.ukehi.node;

import io.ukehi.internal.aeron.NetworkException;
import io.ukehi.internal.aeron.encryption.DriverSecurity;
import io.ukehi.internal.aeron.member.OwnHost;
import io.ukehi.internal.http.HttpAddress;
import io.ukehi.internal.report.ErrorLog;
import io.ukehi.internal.security.SecuritySetting;
import io.ukehi.internal.settings.NodeAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.SystemNanoClock;

/** Decides whether a member needs security, opens it, and lets its key exchanges share a TCP port with HTTP. */
final class NodeSecurity
{
    /** Keys are kept for processes that have ended, too. */
    private static final int PARTNERS_FOR_EACH_SESSION = 4;
    private static final int MORE_PARTNERS = 64;

    private NodeSecurity()
    {
    }

    /**
     * Adds a problem if other hosts could reach a member without security, and its operator has not asked for that.
     * A name that is still unknown passes, so {@link #refuseExposure} has to follow before the member listens there.
     */
    static void checkExposure(final NodeContext context, final List<String> problems)
    {
        if (context.isSecured() || SecuritySetting.isOff(context.securityDirectoryName()))
        {
            return;
        }
        final InetSocketAddress own = new InetSocketAddress(context.listen().host(), 0);
        final InetSocketAddress http = context.isHttpOn() ? HttpAddress.parse(context.httpEndpoint(), 0) : null;
        if (isExposed(own))
        {
            problems.add(refusal(context, "this member at " + own.getHostString()));
        }
        else if (null != http && isExposed(http))
        {
            problems.add(refusal(context, "this member's HTTP endpoint at " + http.getHostString()));
        }
    }

    /** @throws ConfigurationException if {@link #checkExposure} finds a problem, now that the names are known. */
    static void refuseExposure(final NodeContext context)
    {
        final List<String> problems = new ArrayList<>();
        checkExposure(context, problems);
        if (!problems.isEmpty())
        {
            throw new ConfigurationException(problems);
        }
    }

    private static boolean isExposed(final InetSocketAddress address)
    {
        return !address.isUnresolved() && !address.getAddress().isLoopbackAddress();
    }

    private static String refusal(final NodeContext context, final String place)
    {
        final String name = NodeContext.SECURITY_DIR_PROP_NAME;
        final String remedy = DriverMode.EXTERNAL == context.driverMode() ?
            "An external media driver has no security, so leave " + NodeContext.DRIVER_MODE_PROP_NAME + " unset. " : "";
        return name + " is not set, and other hosts can reach " + place + ". " + remedy + SecuritySetting.REMEDY +
            ". Then name that directory in " + name + ". If every host that reaches the member may read and change " +
            "everything, set " + name + "=" + SecuritySetting.OFF + " instead";
    }

    /**
     * @return null with security off.
     * @throws NetworkException if a port cannot be used.
     */
    static DriverSecurity open(final NodeContext context, final ErrorLog errors)
    {
        if (!context.isSecured())
        {
            return null;
        }
        final NodeAddress own = context.listen();
        OwnHost.await(context.memberId(), own.host(), context.bootstrapTimeoutNs(), SystemNanoClock.INSTANCE, errors);
        final DriverSecurity security = new DriverSecurity(context.securityDirectoryName(),
            MORE_PARTNERS + PARTNERS_FOR_EACH_SESSION * context.sessionLimit() * context.groups(),
            context.securityPlain(), errors);
        final InetSocketAddress forClients = new InetSocketAddress(own.host(), own.clientPort());
        final InetSocketAddress http =
            context.isHttpOn() ? HttpAddress.parse(context.httpEndpoint(), own.clientPort()) : null;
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
    static boolean isShared(final InetSocketAddress one, final InetSocketAddress other)
    {
        return one.getPort() == other.getPort() && !one.isUnresolved() &&
            (one.equals(other) || isWildcard(one) || isWildcard(other));
    }

    private static boolean isWildcard(final InetSocketAddress address)
    {
        return !address.isUnresolved() && address.getAddress().isAnyLocalAddress();
    }
}
