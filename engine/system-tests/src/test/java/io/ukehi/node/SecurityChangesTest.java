package io.ukehi.node;

import static io.ukehi.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ukehi.client.ClientContext;
import io.ukehi.client.ClientTimeoutException;
import io.ukehi.client.Outcome;
import io.ukehi.client.ReplyListener;
import io.ukehi.client.UkehiClient;
import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.internal.security.Pki;
import io.ukehi.statemachine.ClientIdentity.Role;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The steps of the manual's page on security, in a cluster under load. */
@Tag("long")
class SecurityChangesTest
{
    private static final String RENEWAL_PROP_NAME = "ukehi.key.renewal.ms";
    private static final List<String> NAMES = List.of("host1", "host2", "host3", "shop");
    private static final long RATE = 20_000;

    @TempDir
    Path directory;
    private final AtomicLong applied = new AtomicLong();
    private TestCluster cluster;
    private Pki pki;
    private Load load;
    private long committed;

    /** One client that sends at a steady rate. It fails if a command is not committed. */
    private final class Load implements ReplyListener
    {
        private final AtomicLong replies = new AtomicLong();
        private final CompletableFuture<Void> end;
        private volatile boolean isStopping;

        Load(final Path files)
        {
            final UkehiClient client = UkehiClient.connect(context(files));
            end = CompletableFuture.runAsync(() -> run(client), task -> new Thread(task).start());
        }

        private void run(final UkehiClient client)
        {
            final UnsafeBuffer command = new UnsafeBuffer(new byte[100]);
            final long beganNs = System.nanoTime();
            try (client)
            {
                for (long sent = 0; !isStopping || replies.get() < sent; LockSupport.parkNanos(500_000))
                {
                    while (!isStopping && sent < (System.nanoTime() - beganNs) * RATE / 1_000_000_000L &&
                        client.offer(command, 0, command.capacity()) > 0)
                    {
                        sent++;
                    }
                    client.poll(this);
                }
            }
        }

        @Override
        public void onReply(
            final long correlationId,
            final Outcome outcome,
            final ReplyCode code,
            final long index,
            final long token,
            final DirectBuffer buffer,
            final int offset,
            final int length)
        {
            assertEquals(Outcome.COMMITTED, outcome, code::name);
            replies.incrementAndGet();
        }

        /** Goes on for so long at the full rate, or longer. */
        void awaitSeconds(final double seconds) throws InterruptedException
        {
            final long target = replies.get() + (long)(seconds * RATE);
            Thread.sleep((long)(seconds * 1000));
            await(() -> end.isDone() || replies.get() >= target);
        }

        void stop() throws Exception
        {
            isStopping = true;
            end.get(20, TimeUnit.SECONDS);
            committed += replies.get();
        }
    }

    private ClientContext context(final Path files)
    {
        return new ClientContext().embeddedDriver(true).securityDirectoryName(null == files ? null : files.toString())
            .endpoints(cluster.endpoints());
    }

    /** Member 1 counts the commands that it has applied since its start, from the beginning of the log. */
    private NodeContext counting(final NodeContext context)
    {
        final AtomicLong count = 1 == context.memberId() ? applied : new AtomicLong();
        count.set(0);
        return context.stateMachine((header, buffer, offset, length, reply) -> count.incrementAndGet());
    }

    private NodeContext secure(final NodeContext context)
    {
        return context.securityDirectoryName(pki.of("host" + context.memberId()).toString());
    }

    private void restartEach(final UnaryOperator<NodeContext> settings) throws Exception
    {
        cluster.settings(context -> settings.apply(counting(context)));
        for (int id = 1; id <= 3; id++)
        {
            cluster.stop(id);
            cluster.start(id);
            final long index = cluster.awaitLeader().counter(NodeCounters.Kind.COMMIT_INDEX);
            await(() -> cluster.allHave(NodeCounters.Kind.APPLIED_INDEX, index));
            load.awaitSeconds(0.1);
        }
    }

    private void issueAll(final Pki authority) throws Exception
    {
        for (final String name : NAMES)
        {
            authority.issue(name, name.startsWith("host") ? Role.MEMBER : Role.WRITE);
        }
    }

    /** Waits until all have read the new files, which takes two seconds. */
    private void replace(final Pki source, final String authorities, final String... files) throws Exception
    {
        for (final String name : NAMES)
        {
            for (final String file : files)
            {
                Pki.put(pki.of(name).resolve(file), Files.readString(source.of(name).resolve(file)));
            }
            Pki.put(pki.of(name).resolve("ca.crt"), authorities);
        }
        load.awaitSeconds(3.5);
    }

    private void renewAndChangeTheAuthority() throws Exception
    {
        final long term = cluster.awaitLeader().term();
        final Path left = pki.issue("left", Role.WRITE);
        issueAll(pki);
        load.awaitSeconds(3.5);
        final Pki next = new Pki(directory.resolve("next"));
        issueAll(next);
        replace(next, pki.certificate() + next.certificate());
        replace(next, pki.certificate() + next.certificate(), "tls.crt", "tls.key");
        replace(next, next.certificate());
        assertEquals(term, cluster.awaitLeader().term(), "no election");
        Pki.put(left.resolve("ca.crt"), pki.certificate() + next.certificate());
        assertThrows(ClientTimeoutException.class,
            () -> UkehiClient.connect(context(left).connectTimeout(Duration.ofSeconds(1))).close());
    }

    @Test
    void shouldLoseNoCommandWhenSwitchedOnRenewedAndSwitchedOff() throws Exception
    {
        pki = new Pki(directory.resolve("pki"));
        issueAll(pki);
        cluster = new TestCluster(directory, 3).settings(this::counting);
        try
        {
            cluster.start().awaitLeader();
            load = new Load(null);
            restartEach(context -> secure(context).securityPlain(true));
            load.stop();
            System.setProperty(RENEWAL_PROP_NAME, "100");
            load = new Load(pki.of("shop"));
            System.clearProperty(RENEWAL_PROP_NAME);
            restartEach(this::secure);
            renewAndChangeTheAuthority();
            restartEach(context -> secure(context).securityPlain(true));
            load.stop();
            load = new Load(null);
            restartEach(context -> context);
            load.stop();
            await(() -> applied.get() >= committed);
            assertEquals(committed, applied.get());
        }
        finally
        {
            System.clearProperty(RENEWAL_PROP_NAME);
            if (null != load)
            {
                load.isStopping = true;
            }
            cluster.close();
        }
    }
}
