package io.ukehi.internal.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A flusher that always has entries, on modelled disks and a modelled clock. */
class FsyncPaceTest
{
    private static final long US = 1_000;
    private static final long MS = 1_000_000;
    private static final long S = 1_000_000_000;
    private static final long FSYNC_NS = 100 * US;

    private FsyncPace pace = new FsyncPace(0);
    private long nowNs = -7 * S;
    private long stalledNs;
    private long pausedNs;
    private long fsyncs;

    /** @param disk gives the end of an fsync from its beginning. */
    private void run(final long seconds, final int length, final LongUnaryOperator disk)
    {
        stalledNs = 0;
        pausedNs = 0;
        fsyncs = 0;
        for (final long endNs = nowNs + seconds * S; nowNs < endNs; fsyncs++)
        {
            final long endedNs = disk.applyAsLong(nowNs);
            stalledNs += endedNs - nowNs > 2 * MS ? endedNs - nowNs : 0;
            pace.onFsync(length, nowNs, endedNs);
            pausedNs += pace.pauseNs();
            nowNs = endedNs + pace.pauseNs();
        }
    }

    /** As a cgroup does it: a quota of writes for each slice of time. */
    private static LongUnaryOperator throttled(final int perSecond, final long sliceNs)
    {
        final long[] sliceAndUsed = new long[2];
        return beganNs ->
        {
            long slice = Math.floorDiv(beganNs, sliceNs);
            slice += slice == sliceAndUsed[0] && sliceAndUsed[1] >= perSecond * sliceNs / S ? 1 : 0;
            sliceAndUsed[1] = slice == sliceAndUsed[0] ? sliceAndUsed[1] + 1 : 1;
            sliceAndUsed[0] = slice;
            return Math.max(beganNs, slice * sliceNs) + FSYNC_NS;
        };
    }

    @ParameterizedTest
    @CsvSource({"3000, 100, 0", "3000, 20, 0", "500, 100, 0", "200, 50, 0", "3000, 100, 120"})
    void shouldEndTheStallsOfAThrottledDiskAndStillUseIt(final int perSecond, final int sliceMs, final int setUs)
    {
        pace = new FsyncPace(setUs * US);
        final LongUnaryOperator disk = throttled(perSecond, sliceMs * MS);
        run(3, 4096, disk);
        run(100, 4096, disk);
        assertTrue(stalledNs < S, () -> "stalled for " + stalledNs / MS + " ms of 100 s");
        assertTrue(fsyncs > 75L * perSecond, () -> fsyncs + " fsyncs in 100 s");
    }

    @Test
    void shouldEndThePauseWhenTheLimitIsGone()
    {
        run(5, 4096, throttled(3000, 100 * MS));
        assertTrue(pace.pauseNs() > 0);
        run(20, 4096, beganNs -> beganNs + FSYNC_NS);
        assertEquals(0, pace.pauseNs());
    }

    @Test
    void shouldSoonEndAPauseAfterADisturbanceThatEndsByItself()
    {
        final LongUnaryOperator disturbed = beganNs -> beganNs + (0 == fsyncs % 12 ? 150 * MS : FSYNC_NS);
        while (0 == pace.pauseNs())
        {
            final long endedNs = disturbed.applyAsLong(nowNs);
            pace.onFsync(4096, nowNs, endedNs);
            nowNs = endedNs;
            fsyncs++;
        }
        run(20, 4096, beganNs -> beganNs + (0 == fsyncs % 500 ? 3 * MS : FSYNC_NS));
        run(40, 4096, beganNs -> beganNs + FSYNC_NS);
        assertEquals(0, pace.pauseNs());
    }

    @Test
    void shouldTakeBackAPauseThatDoesNotHelp()
    {
        run(100, 4096, beganNs -> beganNs + FSYNC_NS + Math.max(0, 40 * MS - Math.floorMod(beganNs, 100 * MS)));
        assertTrue(pausedNs > 0 && pausedNs < S, () -> "paused for " + pausedNs / MS + " ms of 100 s");
    }

    @Test
    void shouldNotPauseForASlowDiskForLongBatchesOrForRareStalls()
    {
        run(20, 4096, beganNs -> beganNs + 8 * MS);
        assertEquals(0, pausedNs);
        run(20, 1024 * 1024, beganNs -> beganNs + (0 == fsyncs % 2 ? FSYNC_NS : 20 * MS));
        assertEquals(0, pausedNs);
        run(20, 4096, beganNs -> beganNs + FSYNC_NS + Math.max(0, 16 * MS - Math.floorMod(beganNs, 100 * MS)));
        assertEquals(0, pausedNs);
    }
}
