package io.ukehi.sim.scenario.overloads;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The first seeds of {@link Overloads}. The swarm runs many more. */
@Tag("compute")
class OverloadsTest
{
    @Test
    void shouldKeepTheLeaderAndRunNoWorkTwice()
    {
        for (long seed = 1; seed <= 20; seed++)
        {
            final Overloads overloads = new Overloads(seed);
            assertDoesNotThrow(overloads::run, overloads::describe);
        }
    }
}
