package io.ukehi.node;

import io.ukehi.internal.aeron.NetworkException;
import io.ukehi.internal.log.RecoveryReport;
import io.ukehi.internal.node.NodeAccess;
import io.ukehi.internal.node.PartSettings;
import io.ukehi.internal.node.assembly.NodeParts;
import io.ukehi.internal.settings.NodeAddress;
import io.ukehi.internal.settings.SettingList;
import java.util.List;

/** Passes the calls of a node's parts to the methods of this package. */
final class PackageAccess extends NodeAccess
{
    @Override
    public PartSettings partSettings(final NodeContext context)
    {
        return context.parts;
    }

    @Override
    public SettingList allSettings()
    {
        return NodeContext.ALL;
    }

    @Override
    public long longMemberId(final NodeContext context)
    {
        return context.settings.get(NodeContext.MEMBER_ID);
    }

    @Override
    public boolean isIdleStrategySet(final NodeContext context)
    {
        return context.isIdleStrategySet();
    }

    @Override
    public boolean hasOwnErrorHandler(final NodeContext context)
    {
        return context.hasOwnErrorHandler();
    }

    @Override
    public boolean hasOwnLogger(final NodeContext context)
    {
        return context.hasOwnLogger();
    }

    @Override
    public void checkReachable(final NodeContext context)
    {
        SettingsCheck.checkReachable(context);
    }

    @Override
    public void refuseExposure(final NodeContext context)
    {
        SettingsCheck.refuseExposure(context);
    }

    @Override
    public UkehiNode node(final NodeContext context, final AutoCloseable parts)
    {
        return new UkehiNode(context, (NodeParts)parts);
    }

    @Override
    public MemberAddress memberAddress(final NodeAddress address)
    {
        return MemberAddress.of(address);
    }

    @Override
    public ClusterException clusterException(final String message)
    {
        return new ClusterException(message);
    }

    @Override
    public ConfigurationException configurationException(final List<String> problems)
    {
        return new ConfigurationException(problems);
    }

    @Override
    public DoubtException doubtException(final int memberId, final RecoveryReport recovery)
    {
        return new DoubtException(memberId, recovery);
    }

    @Override
    public LaunchException launchException(final NetworkException problem)
    {
        return new LaunchException(problem);
    }

    @Override
    public RefusedCommandException refusedCommandException(final long code)
    {
        return new RefusedCommandException(code);
    }

    @Override
    public SlowCommandException slowCommandException(final String message, final long index)
    {
        return new SlowCommandException(message, index);
    }
}
