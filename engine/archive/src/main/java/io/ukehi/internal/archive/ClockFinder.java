package io.ukehi.internal.archive;

import io.ukehi.internal.log.LogCursor;
import io.ukehi.internal.protocol.EntryType;
import io.ukehi.internal.raft.ClockRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Collects the {@link ClockRecord}s in consecutive runs of entries. */
final class ClockFinder
{
    final List<ClockRecord> found = new ArrayList<>();

    private long lastNs;

    /** @param beforeNs cluster time of the entry before the first. */
    ClockFinder(final long beforeNs)
    {
        lastNs = beforeNs;
    }

    void search(final LogCursor run)
    {
        while (run.next())
        {
            if (EntryType.NO_OP == run.type())
            {
                // A leader of 0.5.0 or before records nothing, so its cluster time may have leapt to a wrong clock.
                found.add(Objects.requireNonNullElse(
                    ClockRecord.of(run), new ClockRecord(run.index(), run.clusterTimeNs(), 0, lastNs)));
            }
            lastNs = run.clusterTimeNs();
        }
    }
}
