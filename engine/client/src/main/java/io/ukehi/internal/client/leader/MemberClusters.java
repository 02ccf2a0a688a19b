package io.ukehi.internal.client.leader;

import io.ukehi.internal.client.ClientSettings;
import io.ukehi.internal.client.link.ClientTransport;
import io.ukehi.internal.client.link.ClusterIdentities;
import io.ukehi.internal.client.link.Member;
import io.ukehi.internal.client.link.Members;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Binds a client to one cluster, by the identity in the members' answers. The client follows, asks and believes only
 * members of its own cluster.
 * <pre>
 *  the expected members, which the settings or the cluster name     the client
 *  all have one identity, or have not answered                      is bound to it
 *  have several identities                                          sends nothing, and keeps asking them
 *  most have another identity, and none has the old one             follows if that cluster was restored from its own
 * </pre>
 * The first identity must come from an endpoint of the settings, or from most of the expected members. An address that
 * is not expected may belong to another cluster by now, and is passed over. If the settings name the identity, the
 * client is bound to that for good, and passes over every member that has another one. A member's own client takes no
 * other identity than that member's, because another cluster may take the member's place when it has failed.
 * <p>
 * Otherwise a new client must not follow the first leader that answers, because the endpoints may lead to two clusters.
 * {@link FirstCheck} decides how long it waits for the other members. Owned by the thread that uses the client; times
 * in nanoseconds.
 */
public final class MemberClusters
{
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(1);

    /** Learns when the members split into clusters, and when the cluster is replaced. */
    public interface Listener
    {
        /** The members begin or cease to belong to different clusters. */
        void onSplitChanged();

        /** Another cluster has replaced the client's own. */
        void onSuccessor();
    }

    private final ClientTransport transport;
    private final Members members;
    private final Listener listener;
    private final ClusterIdentities named;
    private final FirstCheck firstCheck;
    /** Null unless the client is a member's own. */
    private final LongSupplier memberIdentity;
    /** Identity of the client's cluster; 0 while it knows none. */
    private long own;
    /** The cluster from which that one was restored; 0 if the client knows none. */
    private long parent;
    /** Whether any address has sent an identity, even one that the client could not take. */
    private boolean mayHaveBegun;
    private String split;
    private boolean isChecked;
    private boolean hasAskedAgain;
    private long askedAgainNs;

    public MemberClusters(final ClientSettings settings, final ClientTransport transport, final Listener listener)
    {
        this.transport = transport;
        this.listener = listener;
        members = transport.members();
        named = ClusterIdentities.parse(settings.clusterIdentity());
        memberIdentity = settings.memberIdentity();
        firstCheck = new FirstCheck(settings, transport);
        isChecked = named.isNamed();
    }

    /** A member has sent the identity of its cluster, and that of the cluster from which it was restored. */
    public void onIdentity(final Member member, final long identity, final long ofParent)
    {
        member.parent = ofParent;
        final boolean isNews = !member.hasSentIdentity || identity != member.identity;
        member.hasSentIdentity = true;
        mayHaveBegun |= 0 != identity;
        member.identity = identity;
        if (isNews)
        {
            compare();
        }
        parent = 0 == parent && 0 != own && own == identity ? ofParent : parent;
    }

    /** Whether an address has last answered for the client's cluster. False for null. */
    public boolean isOwn(final Member member)
    {
        return null != member && own == member.identity && (0 != own || isOwnWithoutIdentity(member));
    }

    /** Once the cluster may have begun, a reported address without an identity may be a new cluster's. */
    private boolean isOwnWithoutIdentity(final Member member)
    {
        return !named.isNamed() && mayTake(0) && (!mayHaveBegun || members.isConfigured(member));
    }

    /** While the client's own member has no identity, one that comes from its address is another cluster's. */
    private boolean mayTake(final long identity)
    {
        if (null == memberIdentity)
        {
            return true;
        }
        final long ofMember = memberIdentity.getAsLong();
        return ofMember == identity || 0 == ofMember && members.all()[0].identity != identity;
    }

    /** Whether an address has answered, but not for the client's cluster. */
    public boolean isForeign(final Member member)
    {
        return member.hasSentIdentity && !isOwn(member);
    }

    /** Whether neither the settings nor the members have given the client an identity. */
    public boolean isUnbound()
    {
        return 0 == own && !named.isNamed();
    }

    /** Names the client's cluster in messages. */
    String describeOwn()
    {
        return 0 == own && named.isNamed() ? named.toString() : ClusterIdentities.text(own);
    }

    /** To be called when the members or their identities have changed. */
    public void compare()
    {
        final boolean wasSplit = isSplit();
        if (named.isNamed())
        {
            bindToNamed();
        }
        else
        {
            bindToExpected();
        }
        if (isSplit() != wasSplit)
        {
            listener.onSplitChanged();
        }
    }

    private void bindToNamed()
    {
        boolean isAnyOpen = false;
        for (final Member member : members.all())
        {
            own = 0 == own && named.allows(member.identity) ? member.identity : own;
            isAnyOpen |= member.isExpected && (0 == member.identity || own == member.identity);
        }
        split = isAnyOpen ? null : "no endpoint leads to cluster " + describeOwn() +
            " (ukehi.client.cluster.identity). Correct the endpoints, or the setting if the cluster was " +
            "restored:" + members.describe(member -> "belongs to cluster " + ClusterIdentities.text(member.identity));
    }

    private void bindToExpected()
    {
        if (!isChecked)
        {
            members.forgetStrayReport();
        }
        split = members.describeClusters();
        if (0 == own)
        {
            bindToFirst();
        }
        else if (!isSplit())
        {
            bindToSuccessor();
        }
    }

    /** Binds during a split too, because only a list of members from the client's own cluster can end the split. */
    private void bindToFirst()
    {
        for (final Member member : members.all())
        {
            // A list from before the cluster had an identity may name an address that has changed hands since.
            final boolean isUndisputed = !isSplit() && isOfMost(member.identity);
            if (0 == own && member.isExpected && mayTake(member.identity) &&
                (members.isConfiguredIn(member.identity) || isUndisputed))
            {
                own = member.identity;
            }
        }
        if (0 != own)
        {
            for (final Member member : members.all())
            {
                // It has answered before the cluster began, which does not mean that it has lost its data.
                member.hasSentIdentity &= 0 != member.identity;
            }
        }
    }

    private void bindToSuccessor()
    {
        long common = 0;
        for (final Member member : members.all())
        {
            common = member.isExpected && 0 != member.identity ? member.identity : common;
        }
        final boolean isFirstChoice = !isChecked && members.isConfiguredIn(common);
        if (common == own || !mayTake(common) || !isFirstChoice && !isOfMost(common))
        {
            return;
        }
        final long related = relatedParent(common);
        if (isFirstChoice || 0 != related || null != memberIdentity)
        {
            own = common;
            parent = related;
            mayHaveBegun = 0 != own;
            listener.onSuccessor();
        }
        else if (0 != common)
        {
            split = "the members belong to cluster " + ClusterIdentities.text(common) + " now, which was not " +
                "restored from this client's cluster " + describeOwn() + ", and so lacks its data. Start them on " +
                "their data directories, or restart the client if you mean the new cluster";
        }
    }

    /** The parent of a cluster, if that is the client's cluster, or also its parent, as after a second restore. */
    private long relatedParent(final long identity)
    {
        for (final Member member : members.all())
        {
            if (0 != identity && identity == member.identity && 0 != member.parent &&
                (own == member.parent || parent == member.parent))
            {
                return member.parent;
            }
        }
        return 0;
    }

    private boolean isOfMost(final long identity)
    {
        int lead = 0;
        for (final Member member : members.all())
        {
            if (member.isExpected)
            {
                lead += member.hasSentIdentity && identity == member.identity ? 1 : -1;
            }
        }
        return lead > 0;
    }

    /** Whether members belong to different clusters. Then the client follows no leader and sends no commands. */
    public boolean isSplit()
    {
        return null != split;
    }

    /** Which endpoints belong to which cluster, for people; null if only one cluster is known. */
    public String split()
    {
        return split;
    }

    /** Whether all members that can be expected to answer have done so. */
    public boolean isSettled()
    {
        // A cluster has no identity before its first entry.
        return isChecked || 0 == own;
    }

    /** Asks the members that have not sent their identity yet. */
    public int doWork(final long nowNs)
    {
        if (isSplit())
        {
            return askAgain(nowNs);
        }
        if (isSettled())
        {
            return 0;
        }
        isChecked = firstCheck.isOver(nowNs);
        return isChecked ? 1 : 0;
    }

    /** A Connect also brings the list of members, which may no longer have the one that belongs to another cluster. */
    private int askAgain(final long nowNs)
    {
        if (hasAskedAgain && nowNs - askedAgainNs < RETRY_NS)
        {
            return 0;
        }
        hasAskedAgain = true;
        askedAgainNs = nowNs;
        for (final Member member : members.all())
        {
            if (member.isExpected)
            {
                transport.requests().connect(member, 0);
            }
        }
        return 1;
    }
}
