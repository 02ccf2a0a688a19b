package io.ukehi.sim.environment;

import java.util.Arrays;
import java.util.stream.Collectors;

/** How simulated clients find their cluster and its members. */
public final class SimAddresses
{
    public static final long CLUSTER_ID = 0x756B656869L;

    private SimAddresses()
    {
    }

    /** {@code ID=HOST:PORT} of members, as in a client's settings. */
    public static String endpoints(final int... ids)
    {
        return Arrays.stream(ids).mapToObj(id -> id + "=" + addressOf(id)).collect(Collectors.joining(","));
    }

    public static String addressOf(final int id)
    {
        return "node" + id + ":9101";
    }

    public static String channelOf(final String address)
    {
        return "aeron:udp?endpoint=" + address;
    }
}
