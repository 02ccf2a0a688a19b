package io.ukehi.internal.cli.load;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/**
 * Sends commands to the groups of a cluster in turn, so that each gets the same share. It passes on only the indexes of
 * the first group, because those of different logs cannot be compared.
 */
public final class LoadGroups implements EchoClient, EchoListener
{
    private final EchoClient[] groups;
    private EchoListener listener;
    private int next;

    private LoadGroups(final List<? extends EchoClient> clients)
    {
        groups = clients.toArray(EchoClient[]::new);
    }

    /** One client for those of all groups. */
    public static EchoClient of(final List<? extends EchoClient> clients)
    {
        return 1 == clients.size() ? clients.getFirst() : new LoadGroups(clients);
    }

    @Override
    public boolean offer(final DirectBuffer buffer, final int offset, final int length)
    {
        if (!groups[next].offer(buffer, offset, length))
        {
            return false;
        }
        next = (next + 1) % groups.length;
        return true;
    }

    @Override
    public int poll(final EchoListener echoListener)
    {
        listener = echoListener;
        int work = 0;
        for (int i = 0; i < groups.length; i++)
        {
            work += groups[i].poll(0 == i ? listener : this);
        }
        return work;
    }

    @Override
    public void onEcho(final long stampNs)
    {
        listener.onEcho(stampNs);
    }

    @Override
    public void onLost()
    {
        listener.onLost();
    }

    @Override
    public void onAllInDoubt()
    {
        listener.onAllInDoubt();
    }

    /** The lowest id of the groups' leaders, so -1 while any group has none. */
    @Override
    public int leaderId()
    {
        int lowest = Integer.MAX_VALUE;
        for (final EchoClient group : groups)
        {
            lowest = Math.min(lowest, group.leaderId());
        }
        return lowest;
    }

    @Override
    public String leaderText()
    {
        return Stream.of(groups).map(EchoClient::leaderText).collect(Collectors.joining(","));
    }

    /** The sum of the groups' terms, so it rises with each election. */
    @Override
    public long term()
    {
        long sum = 0;
        for (final EchoClient group : groups)
        {
            sum += group.term();
        }
        return sum;
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(groups);
    }
}
