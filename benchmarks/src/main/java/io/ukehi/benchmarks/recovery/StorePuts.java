package io.ukehi.benchmarks.recovery;

import io.ukehi.client.Outcome;
import io.ukehi.client.ReplyListener;
import io.ukehi.client.UkehiClient;
import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.internal.cli.load.EchoClient;
import io.ukehi.internal.cli.load.EchoListener;
import io.ukehi.internal.cli.load.LoadGenerator;
import io.ukehi.internal.cli.load.LoadObserver;
import io.ukehi.internal.cli.load.LoadResult;
import io.ukehi.kv.KvCodec;
import io.ukehi.kv.KvReplyDecoder;
import io.ukehi.kv.KvStatus;
import java.nio.ByteOrder;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.HdrHistogram.SingleWriterRecorder;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.SleepingIdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * One run of puts, with a client and a thread of its own. It writes the rows in turn, and their keys are scattered over
 * the store. A put allocates nothing.
 */
final class StorePuts implements AutoCloseable
{
    static final int KEY_LENGTH = Long.BYTES;

    /** It is odd, so different rows get different keys. */
    private static final long SCATTER = 0x9E3779B97F4A7C15L;
    private static final int IN_FLIGHT = 4096;
    private static final long PAUSE_NS = 200_000;
    private static final long ENDLESS = Long.MAX_VALUE / 4;

    private final RecoveryOptions options;
    private final SingleWriterRecorder latencies = new SingleWriterRecorder(LoadGenerator.LONGEST_NS, 3);
    private final Thread thread;
    private volatile boolean isFinishing;
    private volatile boolean isClosed;
    private volatile long acknowledgedIndex;
    private volatile long failedCount;
    private volatile RuntimeException failure;

    /** @param count of puts at the highest rate; 0 for the rate of the options, until {@link #finish()}. */
    StorePuts(final RecoveryOptions options, final Supplier<UkehiClient> connector, final long count)
    {
        this.options = options;
        thread = Thread.ofPlatform().name("puts").daemon().start(() -> run(connector, count));
    }

    private void run(final Supplier<UkehiClient> connector, final long count)
    {
        try (Sender sender = new Sender(connector.get(), 0 == count ? ENDLESS : count))
        {
            // The client's own strategy does not wake up when a put is due.
            final IdleStrategy idle = 0 == count ? new SleepingIdleStrategy(PAUSE_NS) : sender.client.idleStrategy();
            final LoadGenerator generator =
                new LoadGenerator(sender, options.valueLength(), idle, sender).drainNs(options.timeout().toNanos());
            final LoadResult result =
                0 == count ? generator.openLoop(options.rate, 0, ENDLESS) : generator.closedLoop(IN_FLIGHT, 0, ENDLESS);
            failedCount = Math.max(failedCount, result.unanswered());
        }
        catch (final RuntimeException ex)
        {
            failure = ex;
        }
    }

    /** The index of the newest put that the cluster has acknowledged. */
    long acknowledgedIndex()
    {
        return acknowledgedIndex;
    }

    /** After the end, this includes the puts that were due and got no reply. */
    long failedCount()
    {
        return failedCount;
    }

    /** Returns the latencies of the puts that have ended since the last call. */
    Latency takeLatency()
    {
        return Latency.of(latencies.getIntervalHistogram());
    }

    /** Lets the run end when the puts that are due have ended. */
    void finish()
    {
        isFinishing = true;
    }

    boolean hasEnded()
    {
        return !thread.isAlive();
    }

    void checkFailure()
    {
        if (null != failure)
        {
            throw failure;
        }
    }

    @Override
    public void close()
    {
        isClosed = true;
        try
        {
            thread.join();
        }
        catch (final InterruptedException ignore)
        {
            Thread.currentThread().interrupt();
        }
    }

    private final class Sender implements EchoClient, ReplyListener, LoadObserver
    {
        private final UkehiClient client;
        private final long count;
        private final long rows = options.rows();
        private final UnsafeBuffer key = new UnsafeBuffer(new byte[KEY_LENGTH]);
        private final UnsafeBuffer command = new UnsafeBuffer(new byte[options.putLength()]);
        private final KvReplyDecoder reply = new KvReplyDecoder();
        private final Long2LongHashMap stampsNs = new Long2LongHashMap(Long.MIN_VALUE);
        private EchoListener listener;
        private long sentCount;
        private long progressNs = System.nanoTime();

        Sender(final UkehiClient client, final long count)
        {
            this.client = client;
            this.count = count;
        }

        @Override
        public boolean offer(final DirectBuffer value, final int offset, final int length)
        {
            if (sentCount == count)
            {
                return false;
            }
            key.putLong(0, sentCount % rows * SCATTER, ByteOrder.BIG_ENDIAN);
            final long id =
                client.offer(command, 0, KvCodec.encodePut(command, 0, key, 0, KEY_LENGTH, value, offset, length));
            if (id > 0)
            {
                stampsNs.put(id, value.getLong(offset, ByteOrder.LITTLE_ENDIAN));
                sentCount++;
            }
            return id > 0;
        }

        @Override
        public int poll(final EchoListener echoListener)
        {
            if (isClosed)
            {
                throw new CancellationException("the load was closed");
            }
            listener = echoListener;
            return client.poll(this);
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
            final long stampNs = stampsNs.remove(correlationId);
            final boolean isCommitted = Outcome.COMMITTED == outcome;
            final int status = isCommitted && reply.wrap(buffer, offset, length) ? reply.status() : KvStatus.MALFORMED;
            if (KvStatus.OK == status)
            {
                listener.onEcho(stampNs, index);
                return;
            }
            if (0 == failedCount++)
            {
                System.out.println("the first put that has failed: " +
                    (isCommitted ? KvStatus.name(status) : outcome + " with " + code));
            }
            listener.onLost(stampNs);
        }

        @Override
        public void onEcho(final long index, final long dueNs, final long nowNs, final boolean isMeasured)
        {
            latencies.recordValue(Math.clamp(nowNs - dueNs, 0, LoadGenerator.LONGEST_NS));
            acknowledgedIndex = Math.max(acknowledgedIndex, index);
            progressNs = nowNs;
        }

        @Override
        public boolean onTick(final long nowNs)
        {
            if (nowNs - progressNs > TimeUnit.SECONDS.toNanos(options.timeoutS))
            {
                throw new IllegalStateException("the cluster has stored no put for " + options.timeoutS +
                    " s: check the room on the disk, or raise --timeout");
            }
            return !isFinishing && sentCount < count;
        }

        @Override
        public int leaderId()
        {
            return client.leaderId();
        }

        @Override
        public void close()
        {
            client.close();
        }
    }
}
