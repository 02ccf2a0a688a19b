package io.ukehi.sim.world;

import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.raft.ReadConsistency;
import io.ukehi.sim.SimRandom;
import io.ukehi.sim.environment.SimClock;
import java.time.Duration;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A user after a take-over, with the old site alive. Its endpoints name both sites, and the old one is near. It must
 * send nothing, or use only the new site if it names that one.
 */
final class Visitor extends User
{
    /** Id of the old site's member. */
    static final int OLD_SITE = 40;

    private static final int MAX_POLLS = 16;
    private static final long MAX_DISTANCE_NS = 400 * SimClock.MS;

    private final boolean namesNewSite;
    private UkehiClient client;

    Visitor(final SimWorld world, final int number, final SimRandom random)
    {
        super(world, number, random);
        phase = Phase.HEALTHY;
        namesNewSite = 0 == random.nextInt(4);
        host.distance(random.nextLong(MAX_DISTANCE_NS));
    }

    @Override
    void act()
    {
        if (null == client)
        {
            final int[] members = IntStream.concat(
                Arrays.stream(world.users().members().voters()), IntStream.of(OLD_SITE)).toArray();
            final ClientContext context = context(members, namesNewSite);
            if (namesNewSite)
            {
                // To keep its leader, a distant client needs two round trips, as the manual says.
                context.keepAliveTimeoutNs(context.keepAliveTimeoutNs() + 4 * host.distanceNs(1));
            }
            client = UkehiClient.open(context);
        }
        // One poll may read a single message, and each question of a searching client brings three.
        for (int left = MAX_POLLS; left > 0 && client.poll(null) > 0;)
        {
            left--;
        }
        final long result = client.offerQuery(
            ReadConsistency.stale(Duration.ZERO), OLD_SITE, new UnsafeBuffer(new byte[0]), 0, 0);
        check(result < 0, "a client reads only from its own cluster");
        check(!namesNewSite || UkehiClient.TWO_CLUSTERS != result, "a client that names its cluster ignores others");
        if (namesNewSite ? client.sessionId() > 0 : UkehiClient.TWO_CLUSTERS == result)
        {
            client.close();
            phase = Phase.DONE;
        }
        wakeAt(world.timeNs() + tickNs);
    }

    @Override
    boolean isQuiet()
    {
        return true;
    }
}
