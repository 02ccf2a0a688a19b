package io.ukehi.internal.node;

import io.ukehi.internal.aeron.NetworkException;
import io.ukehi.internal.assertion.Invariant;
import io.ukehi.internal.log.RecoveryReport;
import io.ukehi.internal.settings.NodeAddress;
import io.ukehi.internal.settings.SettingList;
import io.ukehi.node.ClusterException;
import io.ukehi.node.ConfigurationException;
import io.ukehi.node.DoubtException;
import io.ukehi.node.LaunchException;
import io.ukehi.node.MemberAddress;
import io.ukehi.node.NodeContext;
import io.ukehi.node.RefusedCommandException;
import io.ukehi.node.SlowCommandException;
import io.ukehi.node.UkehiNode;
import java.lang.invoke.MethodHandles;
import java.util.List;

/**
 * Lets the parts of a node use those members of {@code io.ukehi.node} that are no API. {@link NodeContext} sets the one
 * instance when it is initialized.
 */
public abstract class NodeAccess
{
    private static volatile NodeAccess instance;

    public static void set(final NodeAccess access)
    {
        Invariant.check(null == instance, "the access to nodes is set once");
        instance = access;
    }

    public static NodeAccess get()
    {
        if (null == instance)
        {
            try
            {
                MethodHandles.lookup().ensureInitialized(NodeContext.class);
            }
            catch (final IllegalAccessException ex)
            {
                throw new IllegalStateException(ex);
            }
        }
        return instance;
    }

    public abstract PartSettings partSettings(NodeContext context);

    public abstract SettingList allSettings();

    /** The member's id as it was given, also if that is too large for an {@code int}. */
    public abstract long longMemberId(NodeContext context);

    public abstract boolean isIdleStrategySet(NodeContext context);

    public abstract boolean hasOwnErrorHandler(NodeContext context);

    public abstract boolean hasOwnLogger(NodeContext context);

    /** Throws a {@link ConfigurationException} if a member of a larger cluster cannot be reached at its address. */
    public abstract void checkReachable(NodeContext context);

    /** Repeats the checks of a member that other hosts can reach, now that the names of the hosts are known. */
    public abstract void refuseExposure(NodeContext context);

    /** The node with these {@code NodeParts}, which are launched. This package cannot name their class. */
    public abstract UkehiNode node(NodeContext context, AutoCloseable parts);

    public abstract MemberAddress memberAddress(NodeAddress address);

    public abstract ClusterException clusterException(String message);

    public abstract ConfigurationException configurationException(List<String> problems);

    public abstract DoubtException doubtException(int memberId, RecoveryReport recovery);

    public abstract LaunchException launchException(NetworkException problem);

    public abstract RefusedCommandException refusedCommandException(long code);

    public abstract SlowCommandException slowCommandException(String message, long index);
}
