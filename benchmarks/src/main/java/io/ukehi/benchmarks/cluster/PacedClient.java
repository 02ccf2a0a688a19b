package io.ukehi.benchmarks.cluster;

import io.ukehi.internal.cli.load.EchoClient;
import io.ukehi.internal.cli.load.EchoListener;
import java.nio.ByteOrder;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;

/** An application that offers all commands that are due, and then none for a gap, so that they share datagrams. */
final class PacedClient extends ForwardingClient
{
    static final int GAP_US = 200;

    private static final long GAP_NS = TimeUnit.MICROSECONDS.toNanos(GAP_US);

    private final NanoClock clock;
    /** The commands that were due by this time may go. */
    private long releasedNs;

    PacedClient(final EchoClient client, final NanoClock clock)
    {
        line = client;
        this.clock = clock;
        releasedNs = clock.nanoTime() - GAP_NS;
    }

    @Override
    public boolean offer(final DirectBuffer buffer, final int offset, final int length)
    {
        if (buffer.getLong(offset, ByteOrder.LITTLE_ENDIAN) - releasedNs > 0)
        {
            final long nowNs = clock.nanoTime();
            if (nowNs - releasedNs < GAP_NS)
            {
                return false;
            }
            releasedNs = nowNs;
        }
        return line.offer(buffer, offset, length);
    }

    @Override
    public int poll(final EchoListener listener)
    {
        return line.poll(listener);
    }
}
