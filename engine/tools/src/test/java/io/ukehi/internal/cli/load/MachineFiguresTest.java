package io.ukehi.internal.cli.load;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Set;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;

class MachineFiguresTest
{
    private static final long MS = 1_000_000;
    private static final List<String> DISK_STATS = List.of(
        " 254       0 vda 3 6 20 10 5471 37 39 19 0 67 23 37 32 32 93 1657 13",
        " 259     300 nvme0n1 3 6 20 10 29 37 39 19 0 67 23 37 32 32 93 3 13",
        "   8       0 sda 3 6 20 10 77 37 39 19 0 67 23");

    @Test
    void shouldCountLongGapsThatNoCollectionExplains()
    {
        final Standstill standstill = new Standstill();
        standstill.onWoken(3 * MS, 0);
        standstill.onWoken(40 * MS, 38 * MS);
        assertEquals(0, standstill.totalNs());
        standstill.onWoken(16 * MS, 0);
        standstill.onWoken(30 * MS, 10 * MS);
        assertEquals(36 * MS, standstill.totalNs());
    }

    @Test
    void shouldMarkAStandstillThatSetsThe99thPercentile()
    {
        assertEquals(List.of("0.9 ", "16.0*", "- "),
            DoubleStream.of(0.009, 0.16, Double.NaN).mapToObj(MachineFigures::stillText).toList());
    }

    @Test
    void shouldAddTheCountsOfTheNamedDisks()
    {
        assertEquals(new DiskCounts(5500, 1660), DiskCounts.parse(DISK_STATS, Set.of(0xFE00L, 0x11032CL)));
        assertEquals(new DiskCounts(77, Double.NaN), DiskCounts.parse(DISK_STATS, Set.of(0x800L)));
        assertEquals(DiskCounts.UNKNOWN, DiskCounts.parse(DISK_STATS, Set.of(0xFE00L, 23L)));
    }
}
