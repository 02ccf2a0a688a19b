package io.ukehi.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.status.HeartbeatTimestamp;
import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.internal.HelperIdle;
import io.ukehi.internal.aeron.DriverGuests;
import io.ukehi.kv.KvClient;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.CountersManager;
import org.agrona.concurrent.status.CountersReader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that sleep until there is work, as they do by default. */
class WaitingNodeTest
{
    private static final int WINDOW_MS = 300;
    /** In each window. A node that looks around every 0.1 ms needs ten times as many. */
    static final int MAX_CYCLES = 200;
    private static final int COUNTERS_LENGTH = 64 * 1024;
    private static final long SECOND_NS = 1_000_000_000L;
    private static final long OWN_ID = 5;

    @TempDir
    private Path directory;

    @Test
    @Tag("cluster")
    @Timeout(120)
    void shouldSleepWhileThereIsNothingToDo() throws Exception
    {
        try (TestCluster cluster = new TestCluster(directory, 3).start())
        {
            assertTrue(TestCluster.put(cluster.awaitLeader(), "a", "1").isCommitted());
            for (int id = 1; id <= cluster.size(); id++)
            {
                final UkehiNode node = cluster.node(id);
                TestCluster.await(() -> cyclesOf(node) < MAX_CYCLES);
            }
            assertTrue(TestCluster.put(cluster.awaitLeader(), "a", "2").isCommitted());
            assertEquals(List.of(), cluster.errors());
        }
    }

    static long cyclesOf(final UkehiNode node)
    {
        final long before = node.cycleCount();
        try
        {
            Thread.sleep(WINDOW_MS);
        }
        catch (final InterruptedException ex)
        {
            throw new AssertionError(ex);
        }
        return node.cycleCount() - before;
    }

    /** What an idle client may want, it says by ringing. */
    @Test
    @Tag("cluster")
    @Timeout(120)
    void shouldSleepWhileAClientByIpcWantsNothing() throws Exception
    {
        try (TestCluster cluster = new TestCluster(directory, 1).start())
        {
            final UkehiNode node = cluster.awaitLeader();
            try (UkehiClient client = UkehiClient.connect(new ClientContext().endpoints("1=ipc")
                .responseChannel("aeron:ipc").aeronDirectoryName(node.context().aeronDirectoryName())))
            {
                final KvClient store = new KvClient(client);
                store.put("a", "0");
                for (int i = 1; i <= 3; i++)
                {
                    TestCluster.await(() -> cyclesOf(node) < MAX_CYCLES);
                    store.put("a", Integer.toString(i));
                    assertEquals(Integer.toString(i), store.get("a"));
                }
            }
            assertEquals(List.of(), cluster.errors());
        }
    }

    /** Of older clients, and of plain Aeron clients, a node hears nothing. */
    @Test
    void shouldKnowWhetherClientsUseItsMediaDriverThatDoNotRing()
    {
        final CountersManager counters = new CountersManager(
            new UnsafeBuffer(new byte[COUNTERS_LENGTH * 4]), new UnsafeBuffer(new byte[COUNTERS_LENGTH]));
        counters.allocate("something else", 1);
        addClient(counters, OWN_ID);
        final DriverGuests guests = new DriverGuests((CountersReader)counters, OWN_ID, 0);
        assertFalse(guests.areSilent(0));
        // A command to the driver may come from a client that is not in the list yet.
        guests.onCommand(1);
        assertTrue(guests.areSilent(2));
        assertFalse(guests.areSilent(SECOND_NS + 1));
        final int id = addClient(counters, 7);
        assertTrue(guests.areSilent(2 * SECOND_NS + 1));
        assertFalse(guests.areRinging());
        guests.onRing(7);
        assertTrue(guests.areRinging());
        assertTrue(guests.areSilent(2 * SECOND_NS + 2));
        assertFalse(guests.areSilent(3 * SECOND_NS + 1));
        assertTrue(guests.areRinging());
        addClient(counters, 8);
        assertTrue(guests.areSilent(4 * SECOND_NS + 1));
        counters.free(id);
        assertTrue(guests.areSilent(5 * SECOND_NS + 1));
        assertFalse(guests.areRinging());
    }

    private static int addClient(final CountersManager counters, final long clientId)
    {
        return HeartbeatTimestamp.allocateCounterId(
            new ExpandableArrayBuffer(), "client", HeartbeatTimestamp.HEARTBEAT_TYPE_ID, counters, clientId);
    }

    @Test
    void shouldTellTheDutyCycleWhenAHelperHasDoneSomething()
    {
        final AtomicInteger wakeCount = new AtomicInteger();
        final HelperIdle idle = new HelperIdle(() -> 1, () -> false, wakeCount::incrementAndGet);
        idle.idle(0);
        assertEquals(0, wakeCount.get());
        idle.idle(1);
        assertEquals(1, wakeCount.get());
    }
}
