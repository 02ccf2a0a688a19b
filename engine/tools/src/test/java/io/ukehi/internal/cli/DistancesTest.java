package io.ukehi.internal.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class DistancesTest
{
    private static final long MS = 1_000_000;

    @Test
    void shouldWarnWhenASmallBufferHoldsBackTheWindow()
    {
        assertEquals(Finding.Level.OK, Distances.buffers(4 << 20, MS).level());
        final Finding small = Distances.buffers(212_992, MS);
        assertEquals(Finding.Level.WARNING, small.level());
        assertTrue(small.detail().matches(".*208 KiB.*window.*rmem_max=4194304.*"), small::detail);
    }

    @Test
    void shouldSayWhatRateASmallBufferAllowsWithAFarMember()
    {
        assertEquals(Finding.Level.OK, Distances.buffers(4 << 20, 100 * MS).level());
        final Finding small = Distances.buffers(212_992, 100 * MS);
        assertEquals(Finding.Level.WARNING, small.level());
        assertTrue(small.detail().contains("2.1 MB/s") && small.detail().contains("rmem_max=4194304"), small::detail);
    }

    @Test
    void shouldWarnOfARoundTripThatElectionsDoNotAllowFor()
    {
        assertEquals(Finding.Level.OK, Distances.roundTrip(2, 300 * MS, 150 * MS).level());
        assertEquals(Finding.Level.WARNING, Distances.roundTrip(2, 301 * MS, 150 * MS).level());
    }
}
