package io.ukehi.sim.scenario.overloads;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.function.LongFunction;

/** The first seeds of each {@link BusyCluster}. The swarm runs many more. */
@Tag("compute")
class OverloadsTest
{
    @Test
    void shouldKeepTheLeaderAndRunNoWorkTwice()
    {
        runFirstSeeds(Overloads::new, 20);
    }

    @Test
    void shouldAnswerSoonAlthoughMembersLag()
    {
        runFirstSeeds(Laggards::new, 12);
    }

    @Test
    void shouldFireTimersInTimeUnderLoad()
    {
        runFirstSeeds(TimerFloods::new, 6);
    }

    private static void runFirstSeeds(final LongFunction<BusyCluster> factory, final int count)
    {
        for (long seed = 1; seed <= count; seed++)
        {
            final BusyCluster cluster = factory.apply(seed);
            assertDoesNotThrow(cluster::run, cluster::describe);
        }
    }
}
