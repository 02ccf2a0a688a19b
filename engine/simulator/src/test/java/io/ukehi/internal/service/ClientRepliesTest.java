package io.ukehi.internal.service;

import io.ukehi.internal.consensus.RaftConfig;
import io.ukehi.internal.raft.DoubtStore;
import io.ukehi.internal.raft.InMemoryHardState;
import io.ukehi.internal.raft.InMemoryLog;
import io.ukehi.internal.raft.RecordingSender;
import io.ukehi.internal.replica.Replica;
import io.ukehi.internal.replica.ReplicaLimits;
import io.ukehi.internal.replica.SessionLimits;
import io.ukehi.internal.replica.SnapshotPolicy;
import io.ukehi.internal.snapshot.SnapshotStore;
import io.ukehi.internal.transport.ClientFrontend;
import io.ukehi.internal.transport.ClientFrontendConfig;
import io.ukehi.internal.transport.DropCounters;
import io.ukehi.internal.transport.FrontendPort;
import org.junit.jupiter.api.Test;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

/** What a cluster of one tells a client about its sessions. */
class ClientRepliesTest
{
    private static final long MS = 1_000_000;
    private static final long TIMEOUT_MS = 2_000;
    private static final long CLIENT = 5;

    private final InMemoryLog log = new InMemoryLog();
    private final InMemoryHardState hardState = new InMemoryHardState();
    private final FrontendPort unusedPort = (FrontendPort)Proxy.newProxyInstance(
        getClass().getClassLoader(), new Class<?>[]{FrontendPort.class}, (proxy, method, arguments) -> fail());
    private final ClientFrontend frontend =
        new ClientFrontend(unusedPort, new ClientFrontendConfig(1, 0, 1), new DropCounters(), null);

    /** The applied index at each time that the listener has turned to the clients. */
    private final List<Long> toldAt = new ArrayList<>();
    private Replica replica;
    private long nowNs;

    private ClientFrontend tell()
    {
        toldAt.add(replica.appliedIndex());
        return frontend;
    }

    /** The replica knows of no commit, so it applies the whole log as the leader of a new term. */
    private void lead()
    {
        final RaftConfig config = new RaftConfig(1, 1);
        config.newIdentity = 7;
        final ReplicaLimits limits = new ReplicaLimits(1000).withApplyLimit(1000).withPendingLimit(1000)
            .withSessions(new SessionLimits(100, TIMEOUT_MS * MS, 100, 100_000, 100_000, 0, 1_000_000))
            .withPendingLength(1000);
        replica = new Replica(config, log, hardState, DoubtStore.NONE,
            SnapshotStore.inMemory(), SnapshotPolicy.BY_HAND,
            new RecordingSender(1),
            (header, buffer, offset, length, reply) -> {}, limits, new ClientReplies(this::tell)
            {
                @Override
                protected Replica replica()
                {
                    return replica;
                }

                @Override
                public void onRefused(final int fromId, final String reason)
                {
                    throw new AssertionError(reason);
                }
            });
        replica.start();
        pass(1_000);
    }

    private void pass(final long ms)
    {
        for (int i = 0; i < ms; i++)
        {
            nowNs += MS;
            replica.onCycle(nowNs, nowNs);
            replica.gate().doWork(nowNs, client -> false);
            replica.doWork();
        }
    }

    /** The client would take the end of its first session for that of its second, whose commands can still come. */
    @Test
    void shouldSayNothingAboutSessionsWhileItAppliesEntriesOfEarlierTerms()
    {
        lead();
        toldAt.clear();
        assertTrue(replica.gate().open(CLIENT) > 0);
        pass(2 * TIMEOUT_MS);
        assertNull(replica.sessions().ofClient(CLIENT));
        assertTrue(replica.gate().open(CLIENT) > 0);
        pass(1);
        assertEquals(3, toldAt.size(), "two sessions have begun, and one has ended");

        toldAt.clear();
        lead();
        assertNotNull(replica.sessions().ofClient(CLIENT));
        assertEquals(List.of(0L), toldAt.stream().distinct().toList(), "it has only told who leads");

        toldAt.clear();
        replica.gate().open(CLIENT);
        assertEquals(1, toldAt.size(), "the client learns of its session when it asks");
    }
}
