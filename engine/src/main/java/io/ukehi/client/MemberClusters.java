package io.ukehi.client;

import io.ukehi.internal.Invariant;
import io.ukehi.internal.client.ClientTransport;
import java.util.Arrays;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;

/**
 * Which cluster each member belongs to, by the identity in its latest answer.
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
    private final IntPredicate asker;
    private final long connectNs;
    private final long answerNs;
    /** 0 for a member that has sent none. */
    private long[] identities;
    private boolean[] isHeard;
    private boolean[] isAsked;
    private boolean hasIdentity;
    private boolean isSettled;
    private boolean isSplit;
    private boolean isWaiting;
    private long waitingSinceNs;
    private long retryNs;

    /**
     * @param asker sends a status request to a member, by its number; false if that is not possible now.
     */
    MemberClusters(final ClientContext ctx, final ClientTransport transport, final IntPredicate asker)
    {
        this.transport = transport;
        this.asker = asker;
        connectNs = ctx.keepAliveIntervalNs();
        answerNs = ctx.keepAliveTimeoutNs();
        identities = new long[transport.memberCount()];
        isHeard = new boolean[transport.memberCount()];
        isAsked = new boolean[transport.memberCount()];
    }

    /** There are more members than before, or others. */
    void onMembers()
    {
        final int memberCount = transport.memberCount();
        identities = Arrays.copyOf(identities, memberCount);
        isHeard = Arrays.copyOf(isHeard, memberCount);
        isAsked = Arrays.copyOf(isAsked, memberCount);
        isSplit = findSplit();
    }

    /** A member has sent the identity of its cluster; 0 if it has none, or is too old to send one. */
    void onTold(final int member, final long identity)
    {
        isHeard[member] = true;
        if (identity != identities[member])
        {
            identities[member] = identity;
            hasIdentity |= 0 != identity;
            isSplit = findSplit();
        }
    }

    /** The identity that a member has sent last. */
    long identityOf(final int member)
    {
        return identities[member];
    }

    private boolean findSplit()
    {
        long first = 0;
        for (int i = 0; i < identities.length; i++)
        {
            // A removed member may belong to another cluster by now, which does no harm.
            final long identity = transport.isExpected(i) ? identities[i] : 0;
            if (0 != identity && 0 != first && identity != first)
            {
                return true;
            }
            first = 0 == first ? identity : first;
        }
        return false;
    }

    /** Whether members belong to different clusters. Then the client sends no commands. */
    boolean isSplit()
    {
        return isSplit;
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
        if (isSplit)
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
        final long waitedNs = nowNs - waitingSinceNs;
        boolean isSomebodyMissing = false;
        for (int i = 0; i < identities.length; i++)
        {
            if (!isHeard[i])
            {
                isAsked[i] = isAsked[i] || asker.test(i);
                isSomebodyMissing |= waitedNs < (isAsked[i] ? answerNs : connectNs);
            }
        }
        isSettled = !isSomebodyMissing;
        return isSettled ? 1 : 0;
    }

    private int askAgain(final long nowNs)
    {
        if (nowNs - retryNs < 0)
        {
            return 0;
        }
        retryNs = nowNs + RETRY_NS;
        for (int i = 0; i < identities.length; i++)
        {
            asker.test(i);
        }
        return 1;
    }

    /** Which endpoints belong to which cluster, for people. Only while they belong to different ones. */
    String describe()
    {
        Invariant.check(isSplit, "there are several clusters to tell of");
        final SortedMap<Long, StringJoiner> clusters = new TreeMap<>(Long::compareUnsigned);
        final StringJoiner unknown = new StringJoiner(", ", "; not known yet: ", "").setEmptyValue("");
        for (int i = 0; i < identities.length; i++)
        {
            if (transport.isExpected(i))
            {
                final StringJoiner members = 0 == identities[i] ? unknown :
                    clusters.computeIfAbsent(identities[i], ignored -> new StringJoiner(", "));
                members.add(transport.member(i).endpoint().toString());
            }
        }
        final StringJoiner text = new StringJoiner("; ", "the endpoints lead to " + clusters.size() + " clusters: ",
            unknown + ". Data directories were swapped, or a second cluster has begun on the same addresses. The" +
            " client sends nothing until all members belong to one cluster");
        clusters.forEach((identity, members) -> text.add(String.format("%016x has %s", identity, members)));
        return text.toString();
    }
}
