package io.ukehi.node;

import static io.ukehi.Await.await;

import io.aeron.Aeron;
import io.aeron.RethrowingErrorHandler;
import io.aeron.driver.MediaDriver;
import io.ukehi.client.ClientContext;
import io.ukehi.internal.aeron.TestDrivers;
import io.ukehi.internal.relay.Relay;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.StateMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A relay between programs and a member, all in this process. */
abstract class RelayFixture
{
    static final int WINDOW = 64;
    static final Duration TIMEOUT = Duration.ofSeconds(3);

    final AtomicLong applied = new AtomicLong();
    /** Where each applied command lay in its buffer. */
    final List<Integer> offsets = Collections.synchronizedList(new ArrayList<>());
    final List<AutoCloseable> open = new ArrayList<>();
    TestCluster cluster;
    String driverName;
    Aeron aeron;
    Running relay;
    volatile Duration timeout = TIMEOUT;

    /** Answers with the command. The command "fail" fails. */
    final class Echo implements StateMachine
    {
        @Override
        public void onCommand(
            final CommandHeader header, final DirectBuffer buffer, final int offset, final int length,
            final Reply reply)
        {
            if (4 == length && 'f' == buffer.getByte(offset))
            {
                throw new IllegalStateException("a bug");
            }
            offsets.add(offset);
            applied.incrementAndGet();
            onQuery(0, buffer, offset, length, reply);
        }

        @Override
        public boolean onQuery(
            final long index, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
        {
            reply.put(buffer, offset, length);
            return true;
        }

        @Override
        public boolean undoCallback()
        {
            return true;
        }
    }

    final class Running implements AutoCloseable
    {
        final CompletableFuture<Void> end = new CompletableFuture<>();
        final Thread thread;
        final List<String> log = new CopyOnWriteArrayList<>();
        /** A test holds this lock to pause the relay. */
        final ReentrantLock cycle = new ReentrantLock(true);
        volatile boolean isStopAsked;
        volatile Error error;

        Running(final int streamId)
        {
            this(streamId, driverName, true, cluster.endpoints());
        }

        Running(final int streamId, final String directory, final boolean isExternal, final String endpoints)
        {
            final Relay.Settings settings = new Relay.Settings(
                idle -> new ClientContext().aeronDirectoryName(driverName).endpoints(endpoints).sender("a")
                    .idleStrategy(idle).maxOutstanding(WINDOW).messageTimeoutNs(timeout.toNanos()),
                directory, isExternal, streamId, 64 * 1024, new BackoffIdleStrategy(), log::add);
            final Relay running = new Relay(settings, this::awaitTurn);
            thread = Thread.ofPlatform().start(() ->
            {
                try (running)
                {
                    running.run();
                    end.complete(null);
                }
                catch (final RuntimeException | Error ex)
                {
                    end.completeExceptionally(ex);
                }
            });
            open.add(this);
        }

        private boolean awaitTurn()
        {
            cycle.lock();
            cycle.unlock();
            if (null != error)
            {
                throw error;
            }
            return isStopAsked;
        }

        @Override
        public void close()
        {
            isStopAsked = true;
            await(() -> !thread.isAlive());
        }
    }

    NodeContext settings(final NodeContext context)
    {
        return context.stateMachine(new Echo()).maxCommandLength(16 * 1024);
    }

    @BeforeEach
    void start(@TempDir final Path directory) throws IOException
    {
        cluster = new TestCluster(directory, 1).settings(this::settings).start();
        driverName = directory.resolve("driver").toString();
        open.addAll(List.of(
            cluster, MediaDriver.launch(TestDrivers.context(driverName).ipcTermBufferLength(256 * 1024))));
        aeron = connect(driverName);
        relay = new Running(RelayProgram.STREAM_ID);
    }

    /** Aeron's own error handler would end the process with the driver. */
    Aeron connect(final String directory)
    {
        final Aeron client = Aeron.connect(new Aeron.Context().aeronDirectoryName(directory)
            .errorHandler(error -> {}).subscriberErrorHandler(RethrowingErrorHandler.INSTANCE));
        open.add(client);
        return client;
    }

    @AfterEach
    void stop()
    {
        CloseHelper.closeAll(open.reversed());
    }

    RelayProgram attach(final long handledNumber, final String... expected)
    {
        final RelayProgram program = new RelayProgram(aeron).resume(handledNumber);
        program.expect(expected);
        return program;
    }

    void restartRelay()
    {
        relay.close();
        relay = new Running(RelayProgram.STREAM_ID);
    }

    static void awaitHeartbeat(final RelayProgram program, final boolean hasCluster)
    {
        await(60, () -> null == program.poll() && Objects.equals(hasCluster, program.hasCluster));
    }
}
