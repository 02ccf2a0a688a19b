package io.ukehi.internal.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ukehi.internal.statemachine.DelegatedTask;
import io.ukehi.statemachine.SnapshotWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SnapshotStallTest implements DelegatedTask
{
    private final List<Throwable> reports = new ArrayList<>();
    private long progress;

    @ParameterizedTest
    @CsvSource({"true, 0, 1", "true, 1, 0", "false, 0, 0"})
    void shouldReportOnceWhenNeitherTheTaskNorItsThreadWrites(
        final boolean isInVain, final int progressInASecond, final int reportCount)
    {
        final SnapshotStall stall = new SnapshotStall(this, reports::add, 0);
        for (int second = 1; second <= 200; second++)
        {
            progress += progressInASecond;
            stall.onCall(isInVain, true, TimeUnit.SECONDS.toNanos(second));
        }
        assertEquals(reportCount, reports.size());
    }

    @Override
    public boolean doWork(final SnapshotWriter writer)
    {
        return false;
    }

    @Override
    public String place()
    {
        return "elsewhere";
    }

    @Override
    public long progress()
    {
        return progress;
    }
}
