package io.ukehi.benchmarks.survey;

import io.ukehi.benchmarks.cluster.ClosedLoop;
import io.ukehi.benchmarks.survey.Floor.Step;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.FileChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.agrona.CloseHelper;

/**
 * The steps of a {@link Floor} that need a cluster. Three threads move the bytes of all operations in flight as one
 * batch, with blocking calls of the JDK. Each batch begins with a head of two ints: the length that follows, and the
 * length that the answer must have or the batch's number.
 */
final class BareCluster implements AutoCloseable
{
    static final int MAX_BATCH_LENGTH = 1 << 20;

    private static final int HEAD_LENGTH = 2 * Integer.BYTES;
    private static final int LOG_LENGTH = 16 << 20;
    /** The writes that allocate a file decide the units of the page cache, and a sync writes whole units. */
    private static final int PAGE_LENGTH = 4096;
    private static final InetSocketAddress ANY_PORT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    private final List<AutoCloseable> open = new ArrayList<>();
    private final DatagramChannel acknowledgements = keep(DatagramChannel.open()).bind(ANY_PORT);
    private final ByteBuffer acknowledgement = ByteBuffer.allocateDirect(Integer.BYTES);
    private final ByteBuffer clientBatch = newBatch();
    private final List<SocketChannel> followers = new ArrayList<>();
    private final SocketChannel client;
    private final Log leaderLog;
    private volatile Floor floor;
    private int batchNumber;

    /** What a thread does with each batch that it receives. */
    private interface Server
    {
        void onBatch(SocketChannel from, ByteBuffer batch) throws IOException;
    }

    BareCluster(final Path directory, final Inputs inputs) throws IOException
    {
        clientBatch.put(HEAD_LENGTH, inputs.bytes(0, MAX_BATCH_LENGTH));
        leaderLog = new Log(directory.resolve("floor-1"));
        for (int id = 2; id <= 3; id++)
        {
            final Log log = new Log(directory.resolve("floor-" + id));
            final DatagramChannel leader = keep(DatagramChannel.open()).connect(acknowledgements.getLocalAddress());
            followers.add(serve((from, batch) ->
            {
                log.append(batch);
                leader.write(batch.limit(HEAD_LENGTH).position(Integer.BYTES));
            }));
        }
        client = serve((from, batch) ->
        {
            final int answerLength = batch.getInt(Integer.BYTES);
            lead(batch, Math.max(batch.getInt(0), answerLength));
            send(from, batch, answerLength, 0);
        });
    }

    /** Takes the floor's steps for one batch. */
    void exchange(final Floor steps, final int length)
    {
        floor = steps;
        try
        {
            if (steps.has(Step.IN) || steps.has(Step.OUT))
            {
                send(client, clientBatch, steps.has(Step.IN) ? length : 0, steps.has(Step.OUT) ? length : 0);
                receive(client, clientBatch);
            }
            else
            {
                lead(clientBatch, length);
            }
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException("the floor has failed", ex);
        }
    }

    /** A load whose operations have this length. */
    ClosedLoop loop(final Floor steps, final int length)
    {
        return new ClosedLoop()
        {
            @Override
            protected long offer()
            {
                return 1;
            }

            @Override
            protected void poll()
            {
                exchange(steps, (int)(sentCount - endedCount) * length);
                endedCount = sentCount;
            }
        };
    }

    private void lead(final ByteBuffer batch, final int batchLength) throws IOException
    {
        if (floor.has(Step.COMMIT) || floor.has(Step.CONFIRM))
        {
            final int length = floor.has(Step.COMMIT) ? batchLength : 0;
            batchNumber++;
            for (final SocketChannel follower : followers)
            {
                send(follower, batch, length, batchNumber);
            }
            leaderLog.append(batch);
            do
            {
                acknowledgements.receive(acknowledgement.clear());
            }
            while (batchNumber != acknowledgement.getInt(0));
        }
    }

    /** Starts a thread, and returns the connection to it. */
    private SocketChannel serve(final Server server) throws IOException
    {
        try (ServerSocketChannel listener = ServerSocketChannel.open().bind(ANY_PORT))
        {
            final SocketChannel near = keep(SocketChannel.open(listener.getLocalAddress()));
            final SocketChannel far = listener.accept().setOption(StandardSocketOptions.TCP_NODELAY, true);
            Thread.ofPlatform().daemon().name("floor").start(() ->
            {
                final ByteBuffer batch = newBatch();
                try (far)
                {
                    while (true)
                    {
                        receive(far, batch);
                        server.onBatch(far, batch);
                    }
                }
                catch (final IOException ignore)
                {
                    // The cluster is closed, or a disk has failed. Then the leader must not wait for this thread.
                    CloseHelper.quietClose(acknowledgements);
                }
            });
            return near.setOption(StandardSocketOptions.TCP_NODELAY, true);
        }
    }

    private static void send(final SocketChannel to, final ByteBuffer batch, final int length, final int second)
        throws IOException
    {
        batch.clear().putInt(0, length).putInt(Integer.BYTES, second).limit(HEAD_LENGTH + length);
        while (batch.hasRemaining())
        {
            to.write(batch);
        }
    }

    /** Reads the head alone first, because a follower that lags finds further batches behind this one. */
    private static void receive(final SocketChannel from, final ByteBuffer batch) throws IOException
    {
        fill(from, batch.clear().limit(HEAD_LENGTH));
        fill(from, batch.limit(HEAD_LENGTH + batch.getInt(0)));
    }

    private static void fill(final SocketChannel from, final ByteBuffer batch) throws IOException
    {
        while (batch.hasRemaining())
        {
            if (from.read(batch) < 0)
            {
                throw new EOFException();
            }
        }
    }

    private static ByteBuffer newBatch()
    {
        return ByteBuffer.allocateDirect(HEAD_LENGTH + MAX_BATCH_LENGTH);
    }

    private <T extends AutoCloseable> T keep(final T resource)
    {
        open.add(resource);
        return resource;
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(open);
    }

    /** A file that is written round and round, so that no sync has to allocate blocks. */
    private final class Log
    {
        private final CRC32C checksum = new CRC32C();
        private final FileChannel file;
        private long position;

        Log(final Path path) throws IOException
        {
            file = keep(FileChannel.open(
                path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE));
            final ByteBuffer page = ByteBuffer.allocateDirect(PAGE_LENGTH);
            while (file.position() < LOG_LENGTH)
            {
                file.write(page.clear());
            }
            file.force(true);
        }

        void append(final ByteBuffer batch) throws IOException
        {
            final int length = batch.getInt(0);
            if (length > 0)
            {
                checksum.update(batch.limit(HEAD_LENGTH + length).position(HEAD_LENGTH));
                position = position + length > LOG_LENGTH ? 0 : position;
                for (batch.position(HEAD_LENGTH); batch.hasRemaining();)
                {
                    position += file.write(batch, position);
                }
                file.force(false);
            }
        }
    }
}
