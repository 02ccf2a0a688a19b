package io.ukehi.node;

import static io.ukehi.Await.await;
import static io.ukehi.Await.polling;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.LocalMembers;
import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.kv.KvClient;
import io.ukehi.kv.KvLock;
import io.ukehi.kv.KvStateMachine;
import io.ukehi.kv.LeaderLease;
import io.ukehi.statemachine.ForwardingStateMachine;
import io.ukehi.statemachine.SessionEnd;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A lock outlives each end of its session that the holder's program has not asked for. */
@Tag("long")
@Timeout(120)
class LongLeaseTest
{
    private static final long HOUR_NS = TimeUnit.HOURS.toNanos(1);

    private final Set<Long> ended = ConcurrentHashMap.newKeySet();
    private final Deque<AutoCloseable> owned = new ArrayDeque<>();

    @TempDir
    private Path directory;
    private String endpoints;

    private void start(final Duration sessionTimeout) throws Exception
    {
        final LocalMembers local = new LocalMembers(1);
        endpoints = local.endpoints();
        owned.push(LocalMembers.lead(local.context(1, directory).sessionTimeout(sessionTimeout)
            .stateMachine(new ForwardingStateMachine(new KvStateMachine())
            {
                @Override
                public void onSessionClosed(final long sessionId, final long clusterTimeNs, final SessionEnd reason)
                {
                    super.onSessionClosed(sessionId, clusterTimeNs, reason);
                    ended.add(sessionId);
                }
            })));
    }

    @AfterEach
    void stop()
    {
        CloseHelper.closeAll(owned);
    }

    private UkehiClient connect(final ClientContext context)
    {
        final UkehiClient client = UkehiClient.connect(context.embeddedDriver(true).endpoints(endpoints));
        owned.push(client);
        return client;
    }

    @Test
    void shouldKeepTheLocksOfASilentHolderUntilItReleasesThemOrCloses() throws Exception
    {
        start(Duration.ofSeconds(3));
        final UkehiClient holder = connect(new ClientContext());
        final KvClient store = new KvClient(holder);
        final KvLock lock = store.acquire("lock", HOUR_NS);
        final LeaderLease lease = new LeaderLease(store, "lease", HOUR_NS);
        assertTrue(lease.doWork(System.nanoTime()));
        final long token = lease.token();
        final long session = holder.sessionId();
        await(() -> ended.contains(session));

        final KvClient rival = new KvClient(connect(new ClientContext()));
        assertNull(rival.acquire("lock", HOUR_NS));
        assertNull(rival.acquire("lease", HOUR_NS));
        assertTrue(store.release(lock));
        assertNotNull(rival.acquire("lock", HOUR_NS));
        assertTrue(lease.isHeld(System.nanoTime()));
        assertTrue(lease.doWork(System.nanoTime()));
        assertEquals(token, lease.token());

        holder.close();
        assertFalse(lease.isHeld(System.nanoTime()));
        await(() -> null != rival.acquire("lease", HOUR_NS));
    }

    @Test
    void shouldKeepTheLockOfASenderWhoseClientAbandonsItsSession() throws Exception
    {
        start(Duration.ofMinutes(10));
        final UkehiClient first = connect(new ClientContext().sender("gateway"));
        assertNotNull(new KvClient(first).acquire("lock", HOUR_NS));
        final long session = first.sessionId();

        final KvClient successor = new KvClient(connect(new ClientContext().sender("gateway")));
        await(polling(() -> first.poll((id, outcome, code, index, token, buffer, offset, length) -> {}),
            () -> ended.contains(session)));
        assertNull(successor.acquire("lock", HOUR_NS));
    }
}
