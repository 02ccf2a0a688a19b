package io.ukehi.sim.world;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/** One process at one address of the {@link ClientNetwork}: a client, or the port at which a member takes clients. */
final class Station
{
    /** Gets what has arrived. */
    interface Reader
    {
        /** Returns false to get the fragment again later. */
        boolean onFragment(int image, Pipe.Fragment fragment);

        void onImageLost(int image);
    }

    static final long NEVER = Long.MAX_VALUE;

    final String channel;
    /** The machine of a client; null for a member. */
    final ClientHost host;
    /** Id of a member of the simulated cluster; 0 for a client, or a member of another cluster. */
    final int nodeId;
    /** Makes the process look at its port at a time. */
    final LongConsumer waker;
    final List<Pipe> incoming = new ArrayList<>();
    final List<Pipe> outgoing = new ArrayList<>();
    /** Whether its machine no longer has this address. */
    boolean isMoved;
    /** Of a member; null for a client. */
    CountedMemory memory;
    private int turn;

    Station(final String channel, final ClientHost host, final int nodeId, final LongConsumer waker)
    {
        this.channel = channel;
        this.host = host;
        this.nodeId = nodeId;
        this.waker = waker;
    }

    /** Whether its media driver takes a new stream. */
    boolean admits(final Pipe pipe)
    {
        return null == memory || memory.admits(pipe);
    }

    boolean hasImage(final int image)
    {
        return incoming.stream().anyMatch(pipe -> image == pipe.image());
    }

    /** Reads from all senders in turn, and asks to be woken for the next message. Returns how many it has read. */
    int poll(final Reader reader, final int limit)
    {
        int count = 0;
        long nextNs = NEVER;
        turn++;
        // A reader may end connections meanwhile.
        for (final Pipe pipe : incoming.toArray(new Pipe[0]))
        {
            count += pipe.deliver(this, reader, limit - count);
            nextNs = Math.min(nextNs, pipe.nextNs());
        }
        if (incoming.size() > 1 && 0 == turn % 2)
        {
            incoming.add(incoming.removeFirst());
        }
        if (NEVER != nextNs)
        {
            waker.accept(nextNs);
        }
        return count;
    }
}
