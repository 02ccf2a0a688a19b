package io.ukehi.client;

import io.ukehi.internal.client.ClientTransport;
import io.ukehi.internal.client.Member;
import java.util.concurrent.TimeUnit;

/**
 * Checks that all members belong to one cluster, by the identity in their latest answers.
 * <p>
 * If one list of endpoints leads to two clusters, a client that follows the first leader may write to one and read from
 * the other. So the client asks all members before its first command. It waits for the answers of those that can be
 * reached; a member that is down costs a new client only the time to open a connection. The client also checks a member
 * that comes back later, by its answer to a Connect.
 * <p>
 * While the members belong to different clusters, the client keeps asking them, so that it can go on once an operator
 * has corrected the mistake. Owned by the thread that uses the client; times in nanoseconds.
 */
final class MemberClusters
{
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(1);

    private final ClientTransport transport;
    private final Runnable onChange;
    private final long connectNs;
    private final long answerNs;
    private String split;
    private boolean hasIdentity;
    private boolean isSettled;
    private boolean isWaiting;
    private long waitingSinceNs;
    private long retryNs;

    /** @param onChange called when the members begin or cease to belong to different clusters. */
    MemberClusters(final ClientContext ctx, final ClientTransport transport, final Runnable onChange)
    {
        this.transport = transport;
        this.onChange = onChange;
        connectNs = ctx.keepAliveIntervalNs();
        answerNs = ctx.keepAliveTimeoutNs();
    }

    /** A member has sent the identity of its cluster. */
    void onIdentity(final Member member, final long identity)
    {
        member.hasSentIdentity = true;
        if (identity != member.identity)
        {
            member.identity = identity;
            hasIdentity |= 0 != identity;
            compare();
        }
    }

    /** To be called when the members or their identities have changed. */
    void compare()
    {
        final boolean wasSplit = isSplit();
        split = transport.members.describeClusters();
        if (isSplit() != wasSplit)
        {
            onChange.run();
        }
    }

    /** Whether members belong to different clusters. Then the client follows no leader and sends no commands. */
    boolean isSplit()
    {
        return null != split;
    }

    /** Which endpoints belong to which cluster, for people; null if only one cluster is known. */
    String split()
    {
        return split;
    }

    /** Whether all members that can be expected to answer have done so. */
    boolean isSettled()
    {
        // Members of version 1 send no identity.
        return isSettled || !hasIdentity;
    }

    /** Asks the members that have not sent their identity yet. */
    int doWork(final long nowNs)
    {
        if (isSplit())
        {
            return askAgain(nowNs);
        }
        if (isSettled())
        {
            return 0;
        }
        if (!isWaiting)
        {
            isWaiting = true;
            waitingSinceNs = nowNs;
        }
        isSettled = true;
        for (final Member member : transport.members.all())
        {
            if (!member.hasSentIdentity)
            {
                member.isAskedForIdentity = member.isAskedForIdentity || transport.requests.status(member);
                isSettled &= nowNs - waitingSinceNs >= (member.isAskedForIdentity ? answerNs : connectNs);
            }
        }
        return isSettled ? 1 : 0;
    }

    private int askAgain(final long nowNs)
    {
        if (nowNs - retryNs < 0)
        {
            return 0;
        }
        retryNs = nowNs + RETRY_NS;
        for (final Member member : transport.members.all())
        {
            transport.requests.status(member);
        }
        return 1;
    }
}
