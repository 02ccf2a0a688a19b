package io.ukehi.benchmarks.cluster;

import io.ukehi.benchmarks.Turns;
import io.ukehi.client.Outcome;
import io.ukehi.client.ReplyListener;
import io.ukehi.client.UkehiClient;
import io.ukehi.codecs.client.ReplyCode;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;

/** A closed loop of commands through one client. */
abstract class ClosedLoop implements ReplyListener
{
    /** The commands in flight at the highest rate. */
    static final int MANY = 4096;

    final UkehiClient client;
    long sentCount;

    private long endedCount;

    ClosedLoop(final UkehiClient client)
    {
        this.client = client;
    }

    /** Offers the command that follows {@link #sentCount} others, and returns the client's result. */
    abstract long offer();

    /** Throws if a reply is wrong. The default accepts every reply. */
    void check(final DirectBuffer reply, final int offset, final int length)
    {
    }

    double rate(final long turnMs)
    {
        final long startNs = System.nanoTime();
        return run(MANY, Long.MAX_VALUE / 2, TimeUnit.MILLISECONDS.toNanos(turnMs)) * 1e9 /
            (System.nanoTime() - startNs);
    }

    double p50Us(final long turnMs)
    {
        final double[] latencies = new double[(int)turnMs * 100];
        final long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(turnMs);
        int count = 0;
        for (long startNs = System.nanoTime(); 0 == count || startNs - endNs < 0 && count < latencies.length;)
        {
            run(1, 1, Long.MAX_VALUE / 2);
            final long nowNs = System.nanoTime();
            latencies[count++] = (nowNs - startNs) / 1e3;
            startNs = nowNs;
        }
        return Turns.median(latencies, count);
    }

    /** Sends until a count or a time is reached, and waits for the replies. Returns the number of commands. */
    long run(final int inFlight, final long maxCount, final long durationNs)
    {
        final long first = sentCount;
        final long endNs = System.nanoTime() + durationNs;
        boolean isSending = true;
        while (isSending || endedCount < sentCount)
        {
            while (isSending && sentCount - endedCount < inFlight && sentCount - first < maxCount && offer() > 0)
            {
                sentCount++;
            }
            isSending = sentCount - first < maxCount && System.nanoTime() - endNs < 0;
            client.idleStrategy().idle(client.poll(this));
        }
        return sentCount - first;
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
        if (ReplyCode.COMMITTED != code)
        {
            throw new IllegalStateException("a command has ended as " + outcome + " with " + code);
        }
        check(buffer, offset, length);
        endedCount++;
    }
}
