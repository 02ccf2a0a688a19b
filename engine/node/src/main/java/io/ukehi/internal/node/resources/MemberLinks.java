package io.ukehi.internal.node.resources;

import io.ukehi.internal.consensus.Raft;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.replica.AddressOverrides;
import io.ukehi.internal.report.ErrorLog;
import io.ukehi.internal.settings.NodeAddress;
import io.ukehi.internal.transport.PeerEndpoint;
import io.ukehi.raft.Role;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Opens and closes links to the members of the newest configuration in the log, committed or not, and sends the list of
 * members to clients. The endpoints of a configuration are {@link NodeAddress#endpoint()}. An operator may override
 * them; then the leader writes the new endpoints into the log, and the overrides end when that entry is committed.
 */
public final class MemberLinks
{
    private static final long CORRECTION_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final NodeAeron aeron;
    private final ErrorLog errors;
    private final Runnable onCorrected;
    private AddressOverrides overrides;
    /** Any thread: where clients reach the members, as {@code ID=HOST:PORT} with commas; empty if none is known. */
    public volatile String clientEndpoints = "";
    private long correctionDueNs;
    private boolean hasTime;

    /**
     * @param overrides   addresses that replace those in the log.
     * @param onCorrected called when an entry with the new addresses is committed.
     */
    public MemberLinks(
        final NodeAeron aeron,
        final ErrorLog errors,
        final AddressOverrides overrides,
        final Runnable onCorrected)
    {
        this.aeron = aeron;
        this.errors = errors;
        this.overrides = overrides;
        this.onCorrected = onCorrected;
    }

    /**
     * The addresses in the settings, if this member's own one differs from the log. Then the settings are newer than
     * the log. They apply only if they name exactly the members. If only other members have moved, the log applies,
     * since the settings may be outdated.
     */
    public static AddressOverrides overrides(
        final Configuration current, final long lastIndex, final NodeAddress own, final List<NodeAddress> listed)
    {
        final NodeAddress known = NodeAddress.of(own.id(), current.endpoint(own.id()));
        final int[] ids = listed.stream().mapToInt(NodeAddress::id).sorted().toArray();
        if (null == known || known.isSamePlace(own) || !Arrays.equals(ids, current.members()))
        {
            return AddressOverrides.NONE;
        }
        return AddressOverrides.of(current, lastIndex, listed.stream().collect(
            Collectors.toMap(NodeAddress::id, NodeAddress::endpoint)));
    }

    /** Reports that the cluster knows this member by another log id. */
    public void onReplaced(final int nodeId)
    {
        errors.onError(new IllegalStateException("the log of member " + nodeId + " is not the one that the cluster " +
            "knows. Acknowledged entries are lost here, so it does not vote. Remove it and add it again, or add " +
            "it as a learner and promote it"));
    }

    public void onConfiguration(final Configuration configuration, final long index)
    {
        final List<PeerEndpoint> endpoints = new ArrayList<>();
        final StringJoiner forClients = new StringJoiner(",");
        final Map<Integer, String> reached = overrides.endpoints(configuration, index);
        for (final int id : configuration.members())
        {
            final NodeAddress address = NodeAddress.of(id, reached.get(id));
            if (null == address)
            {
                errors.onError(new IllegalStateException("member " + id + " cannot be reached at '" +
                    reached.get(id) + "': that is not HOST:PEERPORT:CLIENTPORT"));
            }
            else
            {
                endpoints.add(new PeerEndpoint(id, address.host(), address.peerPort()));
                forClients.add(id + "=" + address.clientEndpoint());
            }
        }
        aeron.peers().members(endpoints);
        aeron.frontend().onMembers(index, forClients.toString());
        clientEndpoints = forClients.toString();
    }

    /** Writes changed addresses into the log, if this member leads. Returns the work done. */
    public int doWork(final Raft raft, final long nowNs)
    {
        if (overrides.isEmpty() || hasTime && nowNs - correctionDueNs < 0)
        {
            return 0;
        }
        hasTime = true;
        correctionDueNs = nowNs + CORRECTION_INTERVAL_NS;
        final Configuration current = raft.configuration();
        final long index = raft.configurationIndex();
        if (overrides.isKnownTo(current, index))
        {
            if (raft.commitIndex() >= index)
            {
                overrides = AddressOverrides.NONE;
                onCorrected.run();
            }
        }
        else if (Role.LEADER == raft.role() && !raft.isReconfiguring())
        {
            final Configuration corrected = overrides.correct(current, index);
            if (!corrected.equals(current))
            {
                // The leader refuses this while an earlier change is in progress. A later cycle tries again.
                raft.reconfigure(corrected);
            }
        }
        return 1;
    }
}
