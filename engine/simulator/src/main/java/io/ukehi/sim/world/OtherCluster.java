package io.ukehi.sim.world;

import io.ukehi.internal.consensus.RaftConfig;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.DoubtStore;
import io.ukehi.internal.raft.HardStateStore;
import io.ukehi.internal.raft.InMemoryDoubt;
import io.ukehi.internal.raft.InMemoryHardState;
import io.ukehi.internal.raft.InMemoryLog;
import io.ukehi.internal.raft.RecordingSender;
import io.ukehi.internal.replica.Replica;
import io.ukehi.internal.replica.ReplicaLimits;
import io.ukehi.internal.replica.SnapshotPolicy;
import io.ukehi.internal.service.ClientReplies;
import io.ukehi.internal.snapshot.SnapshotStore;
import io.ukehi.raft.Role;
import io.ukehi.sim.SimRandom;
import io.ukehi.sim.Violation;
import io.ukehi.sim.environment.Rule;
import io.ukehi.sim.environment.SimAddresses;
import io.ukehi.sim.environment.SimClock;
import io.ukehi.sim.environment.SimEvent;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.StateMachine;
import org.agrona.DirectBuffer;

/**
 * A second cluster of one member, with the same cluster id: the production classes on a log in memory, without faults.
 * It has the address of a member that was removed, or is the old site after a take-over. No client may use it.
 */
final class OtherCluster implements StateMachine
{
    private static final int CYCLES = 4;

    /** The member whose address it has. */
    final int placeId;
    /**
     * Whether a client has read that member's answer after the address changed hands. The client cannot know that yet,
     * and may open a session here. It never uses that session, but may send commands of its old one, which this cluster
     * must refuse.
     */
    boolean isMistakenForMember;
    private final SimWorld world;
    private final SimFrontend frontend;
    private final Replica replica;
    private long wakeNs = Station.NEVER;

    /**
     * @param memberId its own id, which need not be that of its place.
     * @param isBegun  whether it has an identity. If not, the first client would begin it.
     */
    OtherCluster(
        final SimWorld world, final int placeId, final int memberId, final boolean isBegun, final SimRandom random)
    {
        this.world = world;
        this.placeId = placeId;
        final String channel = SimAddresses.channelOf(SimAddresses.addressOf(placeId));
        frontend = new SimFrontend(world, memberId, new Station(channel, null, 0, this::wake), random);
        final RaftConfig config = new RaftConfig(memberId);
        config.configuration = Configuration.ofVoters(memberId);
        config.bootstrapTimeoutNs = isBegun ? 0 : Long.MAX_VALUE / 4;
        config.newIdentity = random.nextLong() | 1;
        config.maxCommandLength = world.dialect().maxCommandLength();
        final InMemoryHardState hardState = new InMemoryHardState();
        hardState.store(isBegun && random.nextBoolean() ? 1_000_000 : 0, HardStateStore.NO_VOTE);
        final ClientReplies replies = new ClientReplies(() -> frontend.frontend)
        {
            @Override
            protected Replica replica()
            {
                return replica;
            }

            @Override
            public void onRefused(final int fromId, final String reason)
            {
                throw new Violation("a member that is alone refuses nothing: " + reason);
            }
        };
        final DoubtStore doubt = isBegun ? DoubtStore.NONE : new InMemoryDoubt().raiseNew();
        replica = new Replica(config, new InMemoryLog(), hardState, doubt,
            SnapshotStore.inMemory(), SnapshotPolicy.BY_HAND,
            new RecordingSender(memberId), this,
            new ReplicaLimits(64), replies);
        replica.start();
        frontend.serve(replica);
        frontend.frontend.onMembers(1_000_000, memberId + "=" + SimAddresses.addressOf(placeId));
        // It has been running for long.
        for (long seconds = 100; seconds > 0; seconds--)
        {
            cycle(world.timeNs() - seconds * 1_000 * SimClock.MS);
        }
        Rule.check(Role.LEADER == replica.raft().role() && isBegun == (0 != replica.raft().clusterIdentity()),
            "another cluster is ready for clients", memberId, replica.raft().clusterIdentity());
    }

    private void wake(final long atNs)
    {
        if (atNs < wakeNs)
        {
            wakeNs = atNs;
            world.queue().put(SimEvent.Kind.OTHER_CLUSTER, atNs, 0, 0);
        }
    }

    void onWake()
    {
        wakeNs = Station.NEVER;
        for (int i = 0; i < CYCLES; i++)
        {
            cycle(world.timeNs());
        }
    }

    private void cycle(final long nowNs)
    {
        replica.onCycle(nowNs, 1_800_000_000_000_000_000L + nowNs);
        frontend.poll(nowNs, isMistakenForMember);
        replica.doWork();
        frontend.send(nowNs);
    }

    void end()
    {
        replica.stop();
        frontend.close();
    }

    @Override
    public void onSessionOpened(final long sessionId, final long clusterTimeNs)
    {
        if (!isMistakenForMember)
        {
            world.fail(new Violation("a client writes only to its own cluster: another one has opened a session"));
        }
    }

    @Override
    public void onCommand(
        final CommandHeader header, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        world.fail(new Violation("a client writes only to its own cluster: another one has applied a command"));
    }

    /** A query may follow a Connect to a process that has just taken the address. Its answer must not be believed. */
    @Override
    public boolean onQuery(
        final long index, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        reply.put(User.FOREIGN_ANSWER);
        return true;
    }
}
