package io.ukehi.internal.log;

import io.ukehi.fencing.FencingToken;
import io.ukehi.internal.protocol.EntryType;
import io.ukehi.log.Durability;
import io.ukehi.sim.SimDisk;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** An {@code ASYNC} log after its process was killed, on a machine that has kept running. */
class RemountTest
{
    private static SegmentedLog open(final SimDisk disk, final long mountId)
    {
        return SegmentedLog.open(disk, new LogConfig().segmentLength(8192).maxPayloadLength(64).logId(1)
            .durability(Durability.ASYNC).bootId(1000).mountId(mountId), () -> 0);
    }

    /** A mount of 0 is unknown, as it was to the releases before 0.6.0. */
    @ParameterizedTest
    @CsvSource({"7, 7, false", "7, 8, true", "7, 0, true", "0, 7, false", "0, 0, false"})
    void shouldBeInDoubtOnlyIfTheFileSystemMayHaveBeenMountedAgain(
        final long before, final long after, final boolean isInDoubt)
    {
        final SimDisk disk = new SimDisk();
        final SegmentedLog log = open(disk, before);
        assertEquals(1, log.append(EntryType.NO_OP, 1, FencingToken.of(1, 1), 0, new UnsafeBuffer(new byte[0]), 0, 0));
        log.flush();
        log.flusher().doWork();

        assertEquals(isInDoubt ? DoubtFile.Reason.UNFORCED_TAIL : null,
            open(disk.afterKill(), after).recovery().doubtReason());
    }
}
