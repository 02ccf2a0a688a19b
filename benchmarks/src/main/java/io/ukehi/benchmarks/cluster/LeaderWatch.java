package io.ukehi.benchmarks.cluster;

import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.internal.cli.load.EchoClient;
import io.ukehi.internal.cli.load.EchoListener;
import io.ukehi.internal.cli.load.LoadClient;
import java.time.Duration;
import java.util.function.Supplier;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/** Tells the leader and its term for a client that does not. It asks member 1, and costs nothing between questions. */
final class LeaderWatch extends ForwardingClient
{
    /** The members' JVMs may still be starting. */
    static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final UkehiClient asking;

    /** @param connector opens the client once member 1 answers. */
    LeaderWatch(final ClientContext context, final Supplier<EchoClient> connector)
    {
        asking = UkehiClient.open(LoadClient.configure(context));
        try
        {
            asking.status(1, TIMEOUT);
            line = connector.get();
        }
        catch (final RuntimeException ex)
        {
            asking.close();
            throw ex;
        }
    }

    @Override
    public boolean offer(final DirectBuffer buffer, final int offset, final int length)
    {
        return line.offer(buffer, offset, length);
    }

    @Override
    public int poll(final EchoListener listener)
    {
        return line.poll(listener);
    }

    @Override
    public long term()
    {
        return asking.status(1, TIMEOUT).term();
    }

    @Override
    public int leaderId()
    {
        return asking.status(1, TIMEOUT).leaderId();
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(line, asking);
    }
}
