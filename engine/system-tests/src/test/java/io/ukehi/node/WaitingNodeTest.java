package io.ukehi.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.Await;
import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.internal.security.Pki;
import io.ukehi.internal.thread.HelperIdle;
import io.ukehi.kv.KvClient;
import io.ukehi.statemachine.ClientIdentity;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.StateMachine;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes that sleep until there is work, as they do by default. */
class WaitingNodeTest
{
    private static final int WINDOW_MS = 300;
    /** In each window. A node that looks around every 0.1 ms needs ten times as many. */
    static final int MAX_CYCLES = 200;

    @TempDir
    private Path directory;

    private TestCluster start(final int size, final boolean isSecured) throws Exception
    {
        final String certificates =
            isSecured ? new Pki(directory.resolve("pki")).issue("member", ClientIdentity.Role.MEMBER).toString() : null;
        return new TestCluster(directory, size)
            .settings(context -> context.securityDirectoryName(certificates)).start();
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Timeout(120)
    void shouldSleepWhileThereIsNothingToDo(final boolean isSecured) throws Exception
    {
        try (TestCluster cluster = start(3, isSecured))
        {
            assertTrue(TestCluster.put(cluster.awaitLeader(), "a", "1").isCommitted());
            for (int id = 1; id <= cluster.size(); id++)
            {
                final UkehiNode node = cluster.node(id);
                Await.await(() -> cyclesOf(node) < MAX_CYCLES);
            }
            assertTrue(TestCluster.put(cluster.awaitLeader(), "a", "2").isCommitted());
            assertEquals(List.of(), cluster.errors());
        }
    }

    @Tag("long")
    @Test
    @Timeout(120)
    void shouldWakeEveryMillisecondWhenTheStateMachineHasBackgroundWork() throws Exception
    {
        final StateMachine machine = new StateMachine()
        {
            @Override
            public void onCommand(
                final CommandHeader header, final DirectBuffer in, final int at, final int length, final Reply reply)
            {
                // There are no commands.
            }

            @Override
            public int doBackgroundWork(final long nowNs)
            {
                return 0;
            }
        };
        try (TestCluster cluster = new TestCluster(directory, 1))
        {
            cluster.settings(context -> context.stateMachine(machine)).start();
            final UkehiNode node = cluster.awaitLeader();
            // For its first second a node polls anyway.
            Await.await(() -> cyclesOf(node) < 2 * WINDOW_MS);
            Await.await(() -> cyclesOf(node) > WINDOW_MS / 3);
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
    @Tag("long")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Timeout(120)
    void shouldSleepWhileAClientByIpcWantsNothing(final boolean isSecured) throws Exception
    {
        try (TestCluster cluster = start(1, isSecured))
        {
            final UkehiNode node = cluster.awaitLeader();
            try (UkehiClient client = UkehiClient.connect(new ClientContext().endpoints("1=ipc")
                .responseChannel("aeron:ipc").aeronDirectoryName(node.context().aeronDirectoryName())))
            {
                final KvClient store = new KvClient(client);
                store.put("a", "0");
                for (int i = 1; i <= 3; i++)
                {
                    Await.await(() -> cyclesOf(node) < MAX_CYCLES);
                    store.put("a", Integer.toString(i));
                    assertEquals(Integer.toString(i), store.get("a"));
                }
            }
            assertEquals(List.of(), cluster.errors());
        }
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
