package io.ukehi.sim;

import io.ukehi.codecs.client.AdminCode;
import io.ukehi.internal.aeron.DropReason;
import io.ukehi.internal.aeron.Outlet;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.RaftListener;
import io.ukehi.internal.replica.Replica;
import io.ukehi.internal.service.ClientService;
import io.ukehi.internal.transport.ClientGateway;
import io.ukehi.internal.transport.ClientGatewayConfig;
import io.ukehi.internal.transport.DropCounters;
import io.ukehi.internal.transport.GatewayPort;

/** A member's side of its clients for one life: the production classes, on a port of the {@link ClientNetwork}. */
final class SimGateway implements GatewayPort
{
    static final long CLUSTER_ID = 0x756B656869L;
    static final int GROUP_ID = 1;

    final ClientGateway gateway;
    private final DropCounters drops = new DropCounters();
    private final ClientNetwork network;
    private final Station station;
    private ClientService service;

    SimGateway(final World world, final int memberId, final Station station, final SimRandom random)
    {
        this.network = world.clientNetwork();
        this.station = station;
        final ClientGatewayConfig config = new ClientGatewayConfig(CLUSTER_ID, GROUP_ID, memberId);
        config.sessionLimit = 32;
        config.sessionTimeoutNs = world.settings().sessionLimits.timeoutNs();
        config.maxCommandLength = world.dialect().maxCommandLength();
        config.maxReplyLength = SimApplication.MAX_LENGTH;
        // The shortest queue holds one longest reply.
        config.replyQueueLength = random.between(1, 8 * SimApplication.MAX_LENGTH);
        gateway = new ClientGateway(this, config, drops, null);
        gateway.onLeader(0, RaftListener.NO_LEADER, false, true);
    }

    /** Begins to take clients. */
    void serve(final Replica replica)
    {
        final ClientService.Admin nobody = (operation, id, member, answer) -> answer.accept(AdminCode.UNSUPPORTED, "");
        service = new ClientService(replica, () -> gateway, nobody, () -> 0);
        onConfiguration(replica.raft().configuration(), replica.raft().configurationIndex());
        network.listen(station);
    }

    void onConfiguration(final Configuration configuration, final long index)
    {
        gateway.onMembers(index, ClientNetwork.endpoints(configuration.members()));
    }

    /** The part of a cycle before the replica's work. Returns work done. */
    int poll(final long nowNs)
    {
        final int workCount = service.poll(nowNs) + service.keepSessions(nowNs);
        final long harmless = drops.get(DropReason.UNKNOWN_SESSION) + drops.get(DropReason.NO_ROOM_TO_ANSWER);
        Violation.check(drops.total() == harmless && 0 == service.refusedCount(),
            "a member understands every message of a client", station.nodeId, drops.total());
        return workCount;
    }

    /** The part of a cycle after the replica's work. Returns work done. */
    int send(final long nowNs)
    {
        return service.doWork(nowNs);
    }

    @Override
    public Outlet open(final String channel, final int streamId)
    {
        return network.open(station, channel, streamId);
    }

    @Override
    public int poll(final Receiver receiver, final int fragmentLimit)
    {
        return station.poll((image, buffer, length) -> receiver.onMessage(null, buffer, 0, length), fragmentLimit);
    }

    @Override
    public int doWork()
    {
        return 0;
    }

    /** The process ends. It has told its clients only if the gateway was closed. */
    @Override
    public void close()
    {
        network.end(station);
    }
}
