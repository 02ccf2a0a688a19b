package io.ukehi.internal.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.statemachine.SnapshotTask;
import io.ukehi.statemachine.SnapshotWriter;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** A replica that meets an error while it stops, or whose snapshot does not end. */
class ReplicaFaultTest extends ReplicaHarness
{
    private static final class EndlessTask implements SnapshotTask
    {
        private int recordsToWrite;
        private boolean isCloseFaulty;

        @Override
        public boolean doWork(final SnapshotWriter writer)
        {
            if (recordsToWrite > 0 && writer.write(new UnsafeBuffer(new byte[8]), 0, 8))
            {
                recordsToWrite--;
            }
            return false;
        }

        @Override
        public void close()
        {
            if (isCloseFaulty)
            {
                throw new StackOverflowError("of the task");
            }
        }
    }

    private EndlessTask beginSnapshot()
    {
        final EndlessTask task = new EndlessTask();
        machine.snapshotTask = task;
        start(1, 0);
        lead(1);
        propose(1, "a");
        runFor(1);
        replica.takeSnapshot();
        runFor(1);
        return task;
    }

    private void runFor(final int seconds)
    {
        for (int i = 0; i < 10 * seconds; i++)
        {
            nowNs += 99 * MS;
            cycle();
            store.worker().doWork();
        }
    }

    @Test
    void shouldAbandonEachCommandOnceWhenAStopIsRepeatedAfterALackOfMemory()
    {
        start(3, 0);
        lead(3);
        propose(1, "a");
        propose(2, "b");
        propose(3, "c");
        told.beforeAbandoned = () ->
        {
            if (1 == told.ends.size())
            {
                told.beforeAbandoned = () -> {};
                throw new OutOfMemoryError("of a test");
            }
        };
        assertThrows(OutOfMemoryError.class, replica::stop);
        replica.stop();
        assertEquals(List.of("1 abandoned", "2 abandoned", "3 abandoned"), told.ends);
        assertEquals(List.of("start", "stop"), machine.calls);
    }

    @Test
    void shouldStopTheStateMachineWhenItsSnapshotTaskThrowsInClose()
    {
        beginSnapshot().isCloseFaulty = true;
        assertThrows(Throwable.class, replica::stop);
        assertEquals(List.of("start", "a", "stop"), machine.calls);
    }

    @Test
    void shouldNameASnapshotTaskOnceWhenItWritesNothingForAMinute()
    {
        final EndlessTask task = beginSnapshot();
        runFor(50);
        task.recordsToWrite = 1;
        runFor(50);
        assertEquals(List.of(), told.reports);
        runFor(200);
        assertEquals(1, told.reports.size());
        final String text = told.reports.getFirst();
        assertTrue(text.contains(EndlessTask.class.getName()) && text.contains("Commands wait"), text);
    }
}
