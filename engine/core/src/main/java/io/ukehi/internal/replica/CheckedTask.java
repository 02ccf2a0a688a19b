package io.ukehi.internal.replica;

import io.ukehi.internal.checksum.XxHash64;
import io.ukehi.log.StorageException;
import io.ukehi.statemachine.SnapshotTask;
import io.ukehi.statemachine.SnapshotWriter;
import org.agrona.DirectBuffer;
import org.agrona.collections.LongHashSet;

/**
 * Runs a state machine's snapshot task, for a node and for the test kit, and makes sure that the snapshot lacks no
 * record that the task has offered. Otherwise the snapshot fails, because the log is deleted after a valid one.
 * <p>
 * The manual tells a task to return after a refusal, and to begin its next call with the refused record. This class
 * also accepts the other ways that lose nothing: a task may offer further records in vain, and may come back to a
 * refused one later. A record that the target has begun must come first, though. Records are recognized by their
 * hashes, which are taken only around a refusal.
 */
public final class CheckedTask
{
    /** Takes the records. */
    public interface Target extends SnapshotWriter
    {
        /** Whether the target has kept a part of the record that it has refused last. */
        boolean isWithinRecord();
    }

    private static final String AFTER_FALSE = "SnapshotWriter.write returned false, but the task ";
    private static final String RULE =
        "After false, return false from doWork, and write the same record first in the next call";

    /** A task that drops refused records drops some of the first ones, so further ones need no memory. */
    private static final int MAX_NOTED = 1024;
    /** A task that offers one record so often in one call waits for room, which only its return can make. */
    private static final int MAX_REPEATS = 1000;
    /** A long record is refused in hundreds of cycles. All of it is compared only in the last one. */
    private static final int HEAD_LENGTH = 256;

    private final SnapshotTask task;
    private final Target target;
    private final SnapshotWriter writer = this::write;
    /** The refused records that the task has not written yet. */
    private final LongHashSet owed = new LongHashSet();
    /** The refused records that the task has written after others. */
    private final LongHashSet late = new LongHashSet();

    /** Null before the first call and after the last one. */
    private Thread caller;
    /** Whether the target has refused a record in this cycle. */
    private boolean isFull;
    /** Whether the target has accepted no record since that refusal. */
    private boolean isAfterRefusal;
    private boolean isReordered;
    private long refusedHash;
    private long refusedHead;
    private long repeatedHash;
    private int repeatCount;
    private boolean isDone;
    private boolean hasGivenUp;
    /** What the writer has thrown. The task may have caught it. */
    private Throwable thrown;
    /** Volatile, because a write on another thread is a mistake too. */
    private volatile String mistake;

    public CheckedTask(final SnapshotTask task, final Target target)
    {
        this.task = task;
        this.target = target;
    }

    /**
     * Gives the task one cycle.
     *
     * @return whether the task has ended without a failure so far. Only {@link #close()} shows whether it owes records.
     * @throws StorageException if the target has thrown it, even if the task has caught it.
     */
    public boolean doWork()
    {
        caller = Thread.currentThread();
        isFull = false;
        repeatCount = 0;
        try
        {
            isDone = task.doWork(writer);
            hasGivenUp = task.hasFailed();
        }
        catch (final RuntimeException ex)
        {
            // After a mistake, the writer throws to get the task out of its loop.
            if (null == mistake)
            {
                throw ex;
            }
        }
        checkNothingCaught();
        return isDone && !hasFailed();
    }

    /** Closes the task, at its end or before. */
    public void close()
    {
        caller = Thread.currentThread();
        isFull |= !isDone || hasFailed();
        try
        {
            task.close();
        }
        finally
        {
            caller = null;
        }
        if (isDone && !hasFailed())
        {
            checkNothingCaught();
            if (!owed.isEmpty())
            {
                fail(AFTER_FALSE + "said that it was done, and so lost that record. " + RULE);
            }
        }
    }

    /** Whether the snapshot must be discarded, because the task has given up or has made a {@link #mistake()}. */
    public boolean hasFailed()
    {
        return hasGivenUp || null != mistake;
    }

    /** The rule that the task has broken, and the remedy; null if there is none, or if the task has given up. */
    public String mistake()
    {
        return hasGivenUp || null == mistake ?
            null : "the state machine's snapshot task " + task.getClass().getName() + " has a mistake: " + mistake;
    }

    private void checkNothingCaught()
    {
        if (thrown instanceof final StorageException ofDisk)
        {
            throw ofDisk;
        }
        if (null != thrown)
        {
            fail("it has caught an exception of SnapshotWriter.write, and so lost that record (" + thrown +
                "). Remove the cause, and let such exceptions pass");
        }
    }

    private boolean write(final DirectBuffer buffer, final int offset, final int length)
    {
        if (Thread.currentThread() != caller)
        {
            fail("its SnapshotWriter was used on another thread, or after the task's end. Write only within doWork");
        }
        else if (null != thrown)
        {
            checkNothingCaught();
        }
        if (null != mistake)
        {
            throw new IllegalStateException(mistake);
        }
        try
        {
            RecordWriter.checkLength(length);
            return isFull ? refuseAgain(buffer, offset, length) : offer(buffer, offset, length);
        }
        catch (final Throwable ex)
        {
            thrown = ex;
            throw ex;
        }
    }

    private boolean refuseAgain(final DirectBuffer buffer, final int offset, final int length)
    {
        if (owed.size() < MAX_NOTED)
        {
            final long hash = hash(buffer, offset, length);
            owed.add(hash);
            repeatCount = hash == repeatedHash ? repeatCount + 1 : 0;
            repeatedHash = hash;
        }
        if (repeatCount > MAX_REPEATS)
        {
            fail(AFTER_FALSE + "went on writing, although the writer gets room only in a later call. " + RULE);
        }
        return false;
    }

    private boolean offer(final DirectBuffer buffer, final int offset, final int length)
    {
        if (isAfterRefusal && target.isWithinRecord())
        {
            return resume(buffer, offset, length);
        }
        if (!target.write(buffer, offset, length))
        {
            isFull = true;
            isAfterRefusal = true;
            refusedHash = hash(buffer, offset, length);
            refusedHead = hashOfHead(buffer, offset, length);
            if (owed.size() < MAX_NOTED)
            {
                owed.add(refusedHash);
            }
            return false;
        }
        if (isAfterRefusal || isReordered || !owed.isEmpty())
        {
            onWritten(hash(buffer, offset, length));
        }
        return true;
    }

    /** The target would join the rest of any other record to the part that it has. */
    private boolean resume(final DirectBuffer buffer, final int offset, final int length)
    {
        if (refusedHead != hashOfHead(buffer, offset, length))
        {
            failForOtherBytes();
            return false;
        }
        isFull = !target.write(buffer, offset, length);
        if (!isFull)
        {
            final long hash = hash(buffer, offset, length);
            if (refusedHash != hash)
            {
                failForOtherBytes();
            }
            onWritten(hash);
        }
        return !isFull;
    }

    private void onWritten(final long hash)
    {
        isReordered |= isAfterRefusal && hash != refusedHash;
        isAfterRefusal = false;
        if (late.contains(hash))
        {
            // The state has equal records, so the earlier one need not have been the refused one.
            failForOtherBytes();
        }
        if (owed.remove(hash) && isReordered && late.size() < MAX_NOTED)
        {
            late.add(hash);
        }
    }

    private void failForOtherBytes()
    {
        fail(AFTER_FALSE + "offered other bytes in its next call: it has skipped the record, or the record depends " +
            "on a clock, or on state that the task has not frozen. " + RULE);
    }

    private void fail(final String text)
    {
        if (null == mistake)
        {
            mistake = text;
        }
    }

    private static long hash(final DirectBuffer buffer, final int offset, final int length)
    {
        return XxHash64.hash(buffer, offset, length, 0);
    }

    private static long hashOfHead(final DirectBuffer buffer, final int offset, final int length)
    {
        return XxHash64.hash(buffer, offset, Math.min(length, HEAD_LENGTH), length);
    }
}
