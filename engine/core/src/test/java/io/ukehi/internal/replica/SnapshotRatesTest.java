package io.ukehi.internal.replica;

import static io.ukehi.internal.raft.Messages.append;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class SnapshotRatesTest extends ReplicaHarness
{
    private static final int LEAST = 100_000;

    private final SnapshotRates rates = new SnapshotRates(SnapshotPolicy.BY_HAND.adaptive(4096, LEAST), log);

    /** For a second, each entry is durable in its own cycle and committed later. Returns the bytes written. */
    private long follow(final int commitMs, final boolean isWriting)
    {
        long written = 0;
        for (int ms = 0; ms < 1000; ms++)
        {
            if (0 == ms % commitMs)
            {
                write(log, 1, 1, "a");
                replica.raft().step(append(2, 1, log.lastIndex(), log.lastIndex(), 1, log.lastIndex() - 1));
            }
            cycle();
            log.completeFlush();
            rates.onCycle(replica.raft(), 0, nowNs);
            final int slice = isWriting ? rates.sliceLength(nowNs) : 0;
            rates.onWritten(slice);
            written += slice;
        }
        return written;
    }

    @Test
    void shouldGiveWayToCommitsWhenAFollowerHasNoEntryThatWaitsForItsDisk()
    {
        start(3, 0);
        follow(2, false);
        rates.begin(nowNs);
        final long whileSlow = follow(10, true);
        assertTrue(whileSlow < 2 * LEAST, "written: " + whileSlow);
        final long whileQuick = follow(2, true);
        assertTrue(whileQuick > 10 * LEAST, "written: " + whileQuick);
    }
}
