package io.ukehi.sim;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RebootsTest
{
    /** In these seeds a new member gets the log much faster than it applies it. */
    @Tag("long")
    @ParameterizedTest
    @ValueSource(longs = {7070, 9500})
    void shouldCatchUpWhenTheLogRunsAheadOfTheStateOnASmallDisk(final long seed)
    {
        Reboots.simulate(seed);
    }
}
