package io.ukehi.testkit;

import io.ukehi.statemachine.SnapshotTask;
import io.ukehi.statemachine.SnapshotWriter;
import io.ukehi.statemachine.StateMachine;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;

/**
 * A state machine's snapshot task, which the tester runs itself. The writer has room for a record only when the task
 * offers it for the second time. A node refuses a record so rarely that a small test would never see it.
 */
final class OpenSnapshot implements SnapshotWriter
{
    /** A task may wait for a thread of its own. */
    private static final long MAX_IDLE_NS = TimeUnit.SECONDS.toNanos(30);

    private final StateMachine machine;
    private final SnapshotTask task;
    private final List<byte[]> records = new ArrayList<>();
    /** The record that the task must offer next; null for any. */
    private byte[] refused;
    private boolean isFull;
    private boolean isEnded;
    /** Thrown after the task has returned, because the task might catch it. */
    private String mistake;

    OpenSnapshot(final StateMachine machine)
    {
        this.machine = machine;
        this.task = machine.onTakeSnapshot();
        this.isEnded = null == task;
    }

    /** Gives the task one duty cycle, unless it has ended. */
    void step()
    {
        if (isEnded)
        {
            return;
        }
        isFull = false;
        machine.doBackgroundWork(System.nanoTime());
        final boolean isDone = task.doWork(this);
        if (null == mistake && isDone && null != refused && !task.hasFailed())
        {
            mistake = "said that it was done, and so lost that record";
        }
        if (null != mistake)
        {
            throw ignoredRefusal();
        }
        isEnded = isDone || task.hasFailed();
    }

    /** Closes the task before its end, as a node does when it gets the leader's snapshot. */
    void abandon()
    {
        if (null != task)
        {
            task.close();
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
        if (null == task)
        {
            return null;
        }
        final boolean hasFailed = task.hasFailed();
        task.close();
        return hasFailed ? null : new SnapshotRecords(records);
    }

    @Override
    public boolean write(final DirectBuffer buffer, final int offset, final int length)
    {
        if (length < 0 || length > MAX_RECORD_LENGTH)
        {
            throw new IllegalArgumentException(
                "a record of a snapshot has 0 bytes to 4 MiB, not " + length + ": write several shorter ones");
        }
        if (isFull)
        {
            // A task that waits here for room would never return.
            mistake = "went on writing";
            throw ignoredRefusal();
        }
        final byte[] record = new byte[length];
        buffer.getBytes(offset, record);
        isFull = null == refused;
        if (!isFull)
        {
            if (!Arrays.equals(refused, record))
            {
                mistake = "offered other bytes in its next call: it has skipped the record, or the record depends " +
                    "on a clock, or on state that the task has not frozen";
            }
            records.add(record);
        }
        refused = isFull ? record : null;
        return !isFull;
    }

    private AssertionError ignoredRefusal()
    {
        return new AssertionError("SnapshotWriter.write returned false, but the state machine's snapshot task " +
            mistake + ". After false, return false from doWork, and write the same record first in the next call");
    }
}
