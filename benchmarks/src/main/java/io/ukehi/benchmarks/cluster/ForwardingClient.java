package io.ukehi.benchmarks.cluster;

import io.ukehi.internal.cli.load.EchoClient;
import org.agrona.concurrent.IdleStrategy;

/** A client that sends and polls in its own way, and leaves the rest to another one. */
abstract class ForwardingClient implements EchoClient
{
    /** The constructor of the subclass sets it. */
    EchoClient line;

    @Override
    public IdleStrategy idleStrategy()
    {
        return line.idleStrategy();
    }

    @Override
    public long term()
    {
        return line.term();
    }

    @Override
    public int leaderId()
    {
        return line.leaderId();
    }

    @Override
    public void close()
    {
        line.close();
    }
}
