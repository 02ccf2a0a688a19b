package io.ukehi.internal.client.leader;

import io.ukehi.codecs.client.ConnectCode;
import io.ukehi.internal.client.link.ClientTransport;
import io.ukehi.internal.client.link.ClusterIdentities;
import io.ukehi.internal.client.link.Member;
import io.ukehi.internal.client.link.Members;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Tells people what each member has answered, and what to do about it. Owned by the thread that uses the client. */
public final class MemberReport
{
    private final ClientTransport transport;
    private final Members members;
    private final MemberClusters clusters;

    public MemberReport(final ClientTransport transport, final MemberClusters clusters)
    {
        this.transport = transport;
        this.clusters = clusters;
        members = transport.members();
    }

    public boolean hasLeaderAnswered()
    {
        return Stream.of(members.all()).anyMatch(member -> ConnectCode.OK == member.answer);
    }

    /** Why a client cannot find a leader, if that is not the cluster's fault; empty otherwise. */
    public String obstacles()
    {
        return (clusters.isSplit() ? ": " + clusters.split() : "") +
            (members.haveOtherVersion() ? ": " + members.describeOtherVersion() : "") + keyProblems();
    }

    /** Why members give this client no keys, a line each; empty if there is no such problem. */
    public String keyProblems()
    {
        return Objects.requireNonNullElse(transport.port().keyProblems(), "");
    }

    /** What is known of each member, one line each. */
    public String describe()
    {
        final String ofDriver = transport.port().driverProblem();
        return null != ofDriver ? " " + ofDriver :
            members.describe(this::state) + members.versionRemedy() + remedy(members.all()) + keyProblems() +
            lackOfCertificate();
    }

    /** A member with security drops the datagrams of a client without it, and so seems not to be there. */
    private String lackOfCertificate()
    {
        final boolean hasCertificate = null != transport.port().keyProblems();
        return hasCertificate || Stream.of(members.all()).anyMatch(Member::isConnected) ?
            "" : "\nIf the members run and have security on, set ukehi.client.security.dir";
    }

    private String state(final Member member)
    {
        if (!member.isConnected())
        {
            return "not connected: " + member.disconnectedReason();
        }
        if (clusters.isForeign(member))
        {
            return (0 == member.identity ? "belongs to no cluster" :
                "belongs to cluster " + ClusterIdentities.text(member.identity)) + (clusters.isUnbound() ?
                ", but neither an endpoint nor a majority has confirmed this client's cluster" :
                ", and this client to cluster " + clusters.describeOwn() +
                (0 == member.identity ? ": check its data directory, or restart the client for a new cluster" : ""));
        }
        if (null != member.answer)
        {
            return member.id == member.answeredId ? explain(member.answer) :
                "member " + member.answeredId + " answers at this address: correct the endpoints";
        }
        final String channel = member.wasAsked ? transport.responseChannel(member) : null;
        return null == channel ? "connected, not asked" : 0 == member.maxCommandLength ? silence(channel) :
            "has answered before, and is silent now: it may be restarting or paused";
    }

    /**
     * A member that receives our messages but is not heard may be answering to a wrong address, or it may ignore them
     * because they name another cluster or group.
     */
    private static String silence(final String responseChannel)
    {
        if (responseChannel.startsWith("aeron:ipc"))
        {
            return "reached by IPC, but it has not answered: it may still be starting, so allow more time with " +
                "ukehi.client.connect.timeout";
        }
        return "reached, but no answer came back to " + responseChannel.replaceFirst(".*=", "") +
            ": it may still be starting. If this lasts, the client may be behind a firewall or an address " +
            "translation: set ukehi.client.response.channel (UKEHI_CLIENT_RESPONSE_CHANNEL) to the HOST:PORT at " +
            "which members reach this client. A member also ignores a client whose ukehi.client.cluster.id or " +
            "ukehi.client.group.id does not match the member's settings. If members have several groups, set " +
            "ukehi.client.groups too";
    }

    private static String explain(final ConnectCode code)
    {
        return switch (code)
        {
            case OK -> "leads, but could not act in time: it needs a majority of the members";
            case REDIRECT -> "runs, but does not lead";
            case RECOVERING -> "runs, but is still replaying its log";
            case SESSION_LIMIT ->
                "has as many clients as it may (ukehi.session.limit): close unused clients, or raise that limit";
            case NOT_BEGUN -> "runs, but belongs to no cluster yet";
            default -> "answered " + code;
        };
    }

    /** What an operator can do if members wait for others before they begin a cluster; empty if none does. */
    private static String remedy(final Member[] members)
    {
        final List<Integer> waiting = new ArrayList<>();
        final List<Integer> silent = new ArrayList<>();
        for (final Member member : members)
        {
            if (!member.isConnected() || null == member.answer)
            {
                silent.add(member.id);
            }
            else if (ConnectCode.NOT_BEGUN == member.answer)
            {
                waiting.add(member.id);
            }
        }
        if (waiting.isEmpty())
        {
            return "";
        }
        final String waits = "\nNo cluster has begun on " + people(waiting) + ", started with a list of fewer " +
            "members than this client names. ";
        return waits + (silent.isEmpty() ? "Give all of them the same ukehi.members" :
            "Start " + people(silent) + ", which may hold the cluster's data and did not answer") +
            ", or name only the members that are to be a cluster of their own.";
    }

    private static String people(final List<Integer> ids)
    {
        return (1 == ids.size() ? "member " : "members ") +
            ids.stream().map(String::valueOf).collect(Collectors.joining(", "));
    }
}
