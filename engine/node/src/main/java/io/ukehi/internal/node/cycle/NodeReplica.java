package io.ukehi.internal.node.cycle;

import io.aeron.logbuffer.Header;
import io.ukehi.internal.consensus.Raft;
import io.ukehi.internal.consensus.RaftConfig;
import io.ukehi.internal.node.NodeAccess;
import io.ukehi.internal.node.PartSettings;
import io.ukehi.internal.node.admin.NodeAdmin;
import io.ukehi.internal.node.monitoring.ClusterReporter;
import io.ukehi.internal.node.monitoring.NodeEvents;
import io.ukehi.internal.node.resources.MemberLinks;
import io.ukehi.internal.node.resources.NodeAeron;
import io.ukehi.internal.node.resources.NodeArchive;
import io.ukehi.internal.node.resources.NodeStorage;
import io.ukehi.internal.os.MachineLimits;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.replica.MemberDirectory;
import io.ukehi.internal.replica.Replica;
import io.ukehi.internal.replica.StageProbe;
import io.ukehi.internal.timing.CycleBudget;
import io.ukehi.internal.timing.Stage;
import io.ukehi.internal.transport.PeerAdapter;
import io.ukehi.internal.transport.PeerPublisher;
import io.ukehi.node.NodeContext;
import java.util.List;
import java.util.function.Function;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;

/**
 * A node's replica on its recovered log, with the parts that pass messages, events and operators' requests to and from
 * it. The launching thread constructs it, and the duty cycle owns it from then on.
 */
public final class NodeReplica
{
    /** A change of the members waits for an earlier one for this multiple of the longest election timeout. */
    private static final int CHANGE_TIMEOUT_FACTOR = 4;

    public final Replica replica;
    public final ReplicaEvents events;
    final NodeAdmin admin;
    public final MemberLinks links;
    private final PeerAdapter adapter;
    private final StageProbe probe;
    private volatile Configuration configuration;

    /** Opens the links to peers and clients too, because the configuration in the log decides who the peers are. */
    public NodeReplica(
        final NodeContext context,
        final NodeStorage storage,
        final NodeArchive archive,
        final NodeAeron aeron,
        final NodeEvents nodeEvents,
        final NanoClock clock,
        final Function<NodeReplica, ReplicaEvents> newEvents)
    {
        final int memberId = context.memberId();
        // The logs have a quarter of the descriptors. Clients and TCP ports may need the rest.
        storage.log.warnBeyond(MachineLimits.descriptors() / 4 / context.groups());
        events = newEvents.apply(this);
        final MemberDirectory directory = storage.start.directory();
        final RaftConfig config = storage.raftConfig();
        final PartSettings parts = PartSettings.of(context);
        replica = new Replica(
            config, storage.log, directory.hardState(), directory.doubt(),
            storage.start.snapshots(), parts.snapshotPolicy(),
            new PeerPublisher(storage.peerClusterId(), context.groupId(), memberId, aeron),
            context.stateMachine(), parts.replicaLimits().with(parts.checkPolicy(clock)), events)
            .timedBy(clock, CycleBudget.quantumNs(config.heartbeatIntervalNs, context.groups()))
            .forDecider(context.dataDirectoryName(), NodeContext.UNSET == context.snapshotEntries());
        replica.room().plan(parts.budget().plan);
        if (null != archive)
        {
            archive.feedFrom(replica, storage.start, config);
        }
        final Raft raft = replica.raft();
        final ClusterReporter reporter = new ClusterReporter(
            memberId, raft::clusterIdentity, text -> nodeEvents.errors.onError(NodeAccess.get().clusterException(text)),
            nodeEvents::warn, nodeEvents::info);
        replica.cluster(directory.cluster(), reporter);
        if (0 == raft.configurationIndex())
        {
            NodeAccess.get().checkReachable(context);
        }
        if (!context.joining() && 1 == parts.addresses.size())
        {
            reporter.onLoneSettings(raft.configuration());
        }
        adapter = new PeerAdapter(storage.peerClusterId(), context.groupId(), memberId, new int[0], raft, aeron.drops)
            .otherVersions(aeron.newVersionReports())
            .introductions((fromId, introduction) -> aeron.peers().onIntroduction(
                fromId, introduction, raft.onIntroduction(fromId, introduction),
                raft.isForeign(introduction.identity)));
        Stage.start(clock);
        probe = Stage.isOn() ? new StageProbe(memberId, replica) : null;
        aeron.listen(adapter, this::onPeerMessage, raft::introduce);
        links = new MemberLinks(aeron, nodeEvents.errors, storage.overrides(raft), storage::forgetAddresses);
        links.onConfiguration(raft.configuration(), raft.configurationIndex());
        admin = new NodeAdmin(
            memberId, replica, links, CHANGE_TIMEOUT_FACTOR * context.electionTimeoutMaxNs(), nodeEvents, clock);
        configuration = raft.configuration();
        nodeEvents.onConfiguration(configuration);
        // Last, because only a node that has got this replica releases the claim.
        claimMachine();
    }

    private void claimMachine()
    {
        try
        {
            replica.claimMachine();
        }
        catch (final IllegalArgumentException ex)
        {
            replica.free();
            throw NodeAccess.get().configurationException(List.of(ex.getMessage()));
        }
    }

    private void onPeerMessage(final DirectBuffer buffer, final int offset, final int length, final Header header)
    {
        // A replica that replays its log does not take part yet.
        if (!replica.isRecovering())
        {
            adapter.onFragment(buffer, offset, length, header);
            if (Stage.isOn())
            {
                probe.onPeerMessage();
            }
        }
    }

    void onConfiguration(final Configuration newConfiguration, final long index)
    {
        configuration = newConfiguration;
        admin.onConfiguration(newConfiguration, index);
    }

    /** Any thread: the newest members in the log, committed or not. */
    public Configuration configuration()
    {
        return configuration;
    }
}
