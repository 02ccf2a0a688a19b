package io.ukehi.internal.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.Await;
import io.ukehi.LocalMembers;
import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.fencing.FencingToken;
import io.ukehi.kv.KvClient;
import io.ukehi.kv.KvLock;
import io.ukehi.kv.KvStateMachine;
import io.ukehi.kv.LeaderLease;
import io.ukehi.node.UkehiNode;
import io.ukehi.statemachine.ForwardingStateMachine;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code ukehi lock} against a real node: the command has the token, and runs only while the lock is held. */
@Timeout(120)
class LockCommandTest
{
    private static final long HOUR_NS = TimeUnit.HOURS.toNanos(1);

    @TempDir
    private Path directory;

    private UkehiNode node;
    private String endpoints;

    @BeforeEach
    void start() throws Exception
    {
        final LocalMembers local = new LocalMembers(1);
        endpoints = local.endpoints();
        node = LocalMembers.lead(local.context(1, directory.resolve("node")));
    }

    @AfterEach
    void stop()
    {
        node.close();
    }

    private int lock(final int timeoutSeconds, final String script)
    {
        return RootCommand.run("lock", "-e", endpoints, "--timeout", Integer.toString(timeoutSeconds), "venue", "--",
            "sh", "-c", script);
    }

    @Test
    void shouldGiveEachCommandATokenGreaterThanTheOneBeforeAndItsExitCode() throws Exception
    {
        final Path file = directory.resolve("tokens");
        assertEquals(0, lock(10, "echo $" + LockCommand.TOKEN_VARIABLE + " >> " + file));
        assertEquals(7, lock(10, "echo $" + LockCommand.TOKEN_VARIABLE + " >> " + file + "; exit 7"));
        final long first = Long.parseUnsignedLong(Files.readAllLines(file).get(0));
        final long second = Long.parseUnsignedLong(Files.readAllLines(file).get(1));
        assertNotEquals(FencingToken.NONE, first);
        assertTrue(FencingToken.isBefore(first, second));
    }

    @Tag("long")
    @Test
    void shouldNotRunTheCommandWhileAnotherHoldsTheLock()
    {
        final Path file = directory.resolve("ran");
        try (UkehiClient client = UkehiClient.connect(new ClientContext().embeddedDriver(true).endpoints(endpoints)))
        {
            final KvLock held = new KvClient(client).acquire("venue", HOUR_NS);
            assertEquals(1, lock(5, "touch " + file));
            assertFalse(Files.exists(file));
            assertTrue(new KvClient(client).release(held));
        }
        assertEquals(0, lock(10, "touch " + file));
        assertTrue(Files.exists(file));
    }

    @Test
    void shouldRunTheCommandWithALongLeaseWhileTheStoreHasAnEarlierVersion() throws Exception
    {
        node.close();
        final LocalMembers local = new LocalMembers(1);
        node = LocalMembers.lead(local.context(1, directory.resolve("earlier"))
            .stateMachine(new ForwardingStateMachine(new KvStateMachine())
            {
                @Override
                public int rulesVersion()
                {
                    return 2;
                }
            }));
        assertEquals(7, RootCommand.run(
            "lock", "-e", local.endpoints(), "--timeout", "10", "--lease", "60", "venue", "--", "sh", "-c", "exit 7"));
    }

    /** The waiting program's clock stands still, so that its next attempt does not become due by itself. */
    @Test
    void shouldGiveAFreeLockToAWaitingClient()
    {
        final ClientContext first = new ClientContext().embeddedDriver(true).endpoints(endpoints);
        try (UkehiClient holder = UkehiClient.connect(first);
            UkehiClient waiter = UkehiClient.connect(new ClientContext().embeddedDriver(true).endpoints(endpoints)))
        {
            final KvClient store = new KvClient(holder);
            final KvLock held = store.acquire("venue", HOUR_NS);
            final LeaderLease lease = new LeaderLease(new KvClient(waiter), "venue", HOUR_NS);
            lease.doWork(0);
            lease.doWork(TimeUnit.MILLISECONDS.toNanos(100));
            assertEquals(LeaderLease.NO_TOKEN, lease.token());
            assertEquals(1, waiter.stats().accepted(), "a look at the lock is no command");
            store.release(held);
            lease.doWork(TimeUnit.MILLISECONDS.toNanos(200));
            assertTrue(FencingToken.isBefore(held.token(), lease.token()));
        }
    }

    /** Somebody breaks the lock: at the next renewal the command is ended. */
    @Tag("long")
    @Test
    void shouldEndTheCommandWhenTheLockIsLost()
    {
        final Thread breaker = new Thread(() ->
        {
            try (UkehiClient client = UkehiClient.connect(
                new ClientContext().embeddedDriver(true).endpoints(endpoints)))
            {
                final KvClient store = new KvClient(client);
                Await.await(120, () -> store.breakLock("venue".getBytes(StandardCharsets.UTF_8)));
            }
        });
        breaker.start();
        assertEquals(LockCommand.EXIT_LOST, RootCommand.run("lock", "-e", endpoints, "--timeout", "10", "--lease", "3",
            "venue", "--", "sleep", "100"));
    }

    @Tag("long")
    @Test
    void shouldKillTheCommandWhileARenewalStillWaits() throws Exception
    {
        final Path pid = directory.resolve("pid");
        final Thread holder = new Thread(() -> RootCommand.run(
            "lock", "-e", endpoints, "--timeout", "3600", "--lease", "3", "venue", "--", "sh", "-c",
            "trap '' TERM; echo $$ > " + pid + ".new; mv " + pid + ".new " + pid + "; exec sleep 100"));
        holder.start();
        Await.await(120, () -> Files.exists(pid));
        final ProcessHandle command = ProcessHandle.of(Long.parseLong(Files.readString(pid).trim())).orElseThrow();
        node.close();
        try
        {
            assertFalse(command.onExit().get(30, TimeUnit.SECONDS).isAlive());
        }
        finally
        {
            holder.interrupt();
            holder.join();
        }
    }
}
