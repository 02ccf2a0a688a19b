package io.ukehi.internal.transport;

import io.ukehi.internal.connection.Outlet;
import java.util.ArrayList;
import org.agrona.collections.ArrayListUtil;

/**
 * Outlets to clients that are no longer needed. Aeron keeps a closed stream until its receiver has read it, which a
 * client may never do. So an outlet is closed only when it has sent everything, and is abandoned after a second.
 */
final class ClosingOutlets implements AutoCloseable
{
    private static final long DRAIN_TIMEOUT_NS = 1_000_000_000L;

    private record Closing(Outlet outlet, long sinceNs)
    {
    }

    private final ArrayList<Closing> all = new ArrayList<>();
    private long nowNs;

    /** Takes an outlet, or null. */
    void add(final Outlet outlet)
    {
        if (null != outlet && outlet.isDrained())
        {
            outlet.close();
        }
        else if (null != outlet)
        {
            all.add(new Closing(outlet, nowNs));
        }
    }

    int doWork(final long timeNs)
    {
        nowNs = timeNs;
        final int before = all.size();
        for (int i = before - 1; i >= 0; i--)
        {
            final Outlet outlet = all.get(i).outlet;
            if (outlet.isDrained())
            {
                outlet.close();
                ArrayListUtil.fastUnorderedRemove(all, i);
            }
            else if (nowNs - all.get(i).sinceNs >= DRAIN_TIMEOUT_NS)
            {
                outlet.abandon();
                ArrayListUtil.fastUnorderedRemove(all, i);
            }
        }
        return before - all.size();
    }

    @Override
    public void close()
    {
        all.forEach(closing -> closing.outlet.close());
        all.clear();
    }
}
