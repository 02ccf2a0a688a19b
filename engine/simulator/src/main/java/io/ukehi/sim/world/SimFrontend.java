package io.ukehi.sim.world;

import io.aeron.ChannelUri;
import io.aeron.CommonContext;
import io.ukehi.codecs.client.AdminCode;
import io.ukehi.internal.aeron.encryption.Caller;
import io.ukehi.internal.aeron.stream.DropReason;
import io.ukehi.internal.bounded.BufferPool;
import io.ukehi.internal.connection.FragmentReceiver;
import io.ukehi.internal.connection.Outlet;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.RaftListener;
import io.ukehi.internal.replica.Replica;
import io.ukehi.internal.service.ClientService;
import io.ukehi.internal.transport.ClientFrontend;
import io.ukehi.internal.transport.ClientFrontendConfig;
import io.ukehi.internal.transport.DropCounters;
import io.ukehi.internal.transport.FrontendPort;
import io.ukehi.sim.SimRandom;
import io.ukehi.sim.environment.Rule;
import io.ukehi.sim.environment.SimAddresses;
import java.util.concurrent.atomic.AtomicLong;

/** A member's side of its clients for one run: the production classes, on a port of the {@link ClientNetwork}. */
final class SimFrontend implements FrontendPort
{
    static final int GROUP_ID = 1;

    final ClientFrontend frontend;
    private final DropCounters drops = new DropCounters();
    private final ClientNetwork network;
    private final Station station;
    private final CountedMemory memory;
    private final Fragments fragments;
    private ClientService service;

    SimFrontend(final SimWorld world, final int memberId, final Station station, final SimRandom random)
    {
        this.network = world.clientNetwork();
        this.station = station;
        fragments = new Fragments(world.blocks());
        final ClientFrontendConfig config = new ClientFrontendConfig(SimAddresses.CLUSTER_ID, GROUP_ID, memberId);
        config.sessionLimit = 32;
        config.sessionTimeoutNs = world.settings().sessionLimits.timeoutNs();
        config.maxCommandLength = world.dialect().maxCommandLength();
        config.maxReplyLength = world.maxReplyLength();
        memory = new CountedMemory(world, station, random);
        station.memory = memory;
        config.terms = network.terms;
        config.room = memory::take;
        config.requestPool = memory.requestPool;
        config.replyPool = memory.replyPool;
        frontend = new ClientFrontend(this, config, drops, null);
        frontend.onLeader(0, RaftListener.NO_LEADER, false, true);
    }

    /** Begins to take clients. */
    void serve(final Replica replica)
    {
        final ClientService.Admin nobody = (operation, id, member, answer) -> answer.accept(AdminCode.UNSUPPORTED, "");
        service = new ClientService(
            replica, () -> frontend, new BufferPool(Long.MAX_VALUE), new AtomicLong(), nobody, () -> 0);
        onConfiguration(replica.raft().configuration(), replica.raft().configurationIndex());
        network.listen(station);
    }

    void onConfiguration(final Configuration configuration, final long index)
    {
        frontend.onMembers(index, SimAddresses.endpoints(configuration.members()));
    }

    /**
     * The part of a cycle before the replica's work. Returns work done.
     *
     * @param mayGetForeignCommands whether a client may send commands of a session that another cluster has opened.
     */
    int poll(final long nowNs, final boolean mayGetForeignCommands)
    {
        final int workCount = service.poll(nowNs) + service.keepSessions(nowNs);
        final long harmless = drops.get(DropReason.UNKNOWN_SESSION) + drops.get(DropReason.NO_ROOM_TO_ANSWER);
        Rule.check(drops.total() == harmless && (mayGetForeignCommands || 0 == service.refusedCount()),
            "a member understands every message of a client", station.nodeId, drops.total());
        return workCount;
    }

    /** The part of a cycle after the replica's work. Returns work done. */
    int send(final long nowNs)
    {
        final int workCount = service.doWork(nowNs);
        memory.check(frontend.sessionCount());
        return workCount;
    }

    /** The last step of a member that stops cleanly. */
    void dismissSubscribers(final long nowNs)
    {
        if (!service.dismissSubscribers())
        {
            service.doWork(nowNs);
        }
    }

    @Override
    public Outlet open(final String channel, final int streamId)
    {
        return network.open(station, channel, streamId,
            Integer.parseInt(ChannelUri.parse(channel).get(CommonContext.TERM_LENGTH_PARAM_NAME)));
    }

    @Override
    public int poll(final FragmentReceiver remote, final FragmentReceiver local, final int fragmentLimit)
    {
        fragments.receiver = remote;
        return station.poll(fragments, fragmentLimit);
    }

    @Override
    public Caller caller()
    {
        return null;
    }

    @Override
    public boolean hasImage(final int image)
    {
        return station.hasImage(image);
    }

    /** Lost images are reported as they are read. */
    @Override
    public int doWork(final FragmentReceiver remote, final FragmentReceiver local)
    {
        return 0;
    }

    /** The process ends. It has told its clients only if the frontend was closed. */
    @Override
    public void close()
    {
        network.end(station);
    }

    private static final class Fragments implements Station.Reader
    {
        private final BlockEvents blocks;
        private FragmentReceiver receiver;

        Fragments(final BlockEvents blocks)
        {
            this.blocks = blocks;
        }

        @Override
        public boolean onFragment(final int image, final Pipe.Fragment fragment)
        {
            blocks.beforeMessage();
            final boolean isTaken = receiver.onFragment(
                image, fragment.flags(), fragment.messageLength(), fragment.bytes(), 0, fragment.bytes().capacity());
            if (blocks.hasTaken() && null != fragment.whole())
            {
                blocks.onTaken(
                    ClientWire.firstSequenceOf(fragment.whole()), ClientWire.lastSequenceOf(fragment.whole()));
            }
            return isTaken;
        }

        @Override
        public void onImageLost(final int image)
        {
            receiver.onImageLost(image);
        }
    }
}
