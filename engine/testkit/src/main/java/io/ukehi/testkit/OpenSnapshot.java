package io.ukehi.testkit;

import io.ukehi.internal.replica.CheckedTask;
import io.ukehi.statemachine.SnapshotTask;
import io.ukehi.statemachine.StateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;

/**
 * A state machine's snapshot task, which the tester runs itself, under the checks of a node. The writer has room for a
 * record only when the task offers it for the second time. A node refuses a record so rarely that a small test would
 * never see it.
 */
final class OpenSnapshot implements CheckedTask.Target
{
    /** A task may wait for a thread of its own. */
    private static final long MAX_IDLE_NS = TimeUnit.SECONDS.toNanos(30);

    private final StateMachine machine;
    /** Null if the state machine has no snapshots. */
    private final CheckedTask task;
    private final List<byte[]> records = new ArrayList<>();
    private boolean hasRefused;
    private boolean isEnded;

    OpenSnapshot(final StateMachine machine)
    {
        final SnapshotTask ofMachine = machine.onTakeSnapshot();
        this.machine = machine;
        this.task = null == ofMachine ? null : new CheckedTask(ofMachine, this, true);
        this.isEnded = null == task;
    }

    /** Gives the task one duty cycle, unless it has ended. */
    void step()
    {
        if (!isEnded)
        {
            machine.doBackgroundWork(System.nanoTime());
            isEnded = task.doWork() || task.hasFailed();
            checkTask();
        }
    }

    /** Closes the task, as a node does at its end, or earlier when it gets the leader's snapshot. */
    void close()
    {
        if (null != task)
        {
            task.close();
            checkTask();
        }
    }

    private void checkTask()
    {
        if (null != task.mistake())
        {
            throw new AssertionError(task.mistake());
        }
    }

    /** Runs the task to its end, and closes it. Returns null if there is no task, or if it has given up. */
    SnapshotRecords finish()
    {
        long writtenNs = System.nanoTime();
        while (!isEnded)
        {
            final int count = records.size();
            step();
            writtenNs = count == records.size() ? writtenNs : System.nanoTime();
            if (System.nanoTime() - writtenNs > MAX_IDLE_NS)
            {
                throw new AssertionError("the state machine's snapshot task neither writes a record nor ends");
            }
        }
        close();
        return null == task || task.hasFailed() ? null : new SnapshotRecords(records);
    }

    @Override
    public boolean write(final DirectBuffer buffer, final int offset, final int length)
    {
        hasRefused = !hasRefused;
        if (!hasRefused)
        {
            final byte[] record = new byte[length];
            buffer.getBytes(offset, record);
            records.add(record);
        }
        return !hasRefused;
    }

    /** A node may keep a part of any record that it refuses. */
    @Override
    public boolean isWithinRecord()
    {
        return hasRefused;
    }
}
