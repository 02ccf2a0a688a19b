package io.ukehi.internal.replica;

import io.ukehi.internal.checksum.XxHash64;
import io.ukehi.log.StorageException;
import io.ukehi.statemachine.SnapshotTask;
import io.ukehi.statemachine.SnapshotWriter;
import java.util.concurrent.atomic.AtomicBoolean;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.LongArrayList;
import org.agrona.collections.LongHashSet;

/**
 * Runs a state machine's snapshot task, for a node and for the test kit, and makes sure that the snapshot lacks no
 * record that the task has offered, and has none twice because of a refusal. Otherwise the snapshot fails, because the
 * log is deleted after a valid one.
 * <p>
 * The manual tells a task to return after a refusal, and to begin its next call with the refused record. This class
 * also accepts the other ways that lose nothing: a task may offer further records in vain, and may come back to a
 * refused one later. A record that the target has begun must come first, though. A task may also write a record that
 * is too long {@linkplain SplitRecord in pieces}, and may let other threads write during its calls.
 * <p>
 * Records are recognized by their hashes. A task that follows the manual pays for them only until it has gone on after
 * its first refusal, and then for the first and the refused record of each call. If a task departs from the manual
 * later than that, its snapshot fails, and {@link #needsEachHash()} asks for a second attempt with all hashes.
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
    static final String RULE =
        "After false, return false from doWork, and write the same record first in the next call";
    private static final String TWO_THREADS =
        "its SnapshotWriter was used by two threads at once. Write one record after the other";

    /** A task that drops refused records drops some of the first ones, so further ones need no memory. */
    private static final int MAX_NOTED = 1024;
    /** A task that offers one record so often in one call waits for room, which only its return can make. */
    private static final int MAX_REPEATS = 1000;
    /** A long record is refused in hundreds of cycles. All of it is compared only in the last one. */
    private static final int HEAD_LENGTH = 256;

    private final SnapshotTask task;
    private final Target target;
    private final boolean hashesEachRecord;
    private final SnapshotWriter writer = this::write;
    /** The refused records that the task has not written yet. */
    private final LongHashSet owed = new LongHashSet();
    /** The refused records that the task has written after others. */
    private final LongHashSet late = new LongHashSet();
    /** The accepted records of the last call that had any; perhaps only the first of them. */
    private final LongArrayList accepted = new LongArrayList();
    /** For each refused record that the task owes, the one that was accepted last before it. */
    private final Long2LongHashMap predecessors = new Long2LongHashMap(0);

    /** Null before the first call and after the last one. */
    private Thread caller;
    /** Its store shows the other fields to a thread that writes for the task. */
    private volatile boolean isInCall;
    /** Whether a write is in progress, once the task is known to have other threads. */
    private final AtomicBoolean isWriting = new AtomicBoolean();
    private volatile boolean hasOtherThreads;
    /** Whether the target has accepted a record, and then refused one, and then accepted another. */
    private boolean hasGoneOn;
    private boolean hasCallWritten;
    private boolean isAcceptedComplete = true;
    private boolean needsEachHash;
    /** The record that was too long, until all its pieces are written; otherwise null. */
    private SplitRecord split;
    /** The hash of the last such record whose pieces are all written. A task may still offer it in each call. */
    private long writtenSplitHash;
    /** Whether the target has refused a record in this cycle. */
    private boolean isFull;
    /** Whether the target has accepted no record since that refusal. */
    private boolean isAfterRefusal;
    private boolean isReordered;
    /** Of the record that was accepted last; 0 if it was not hashed. */
    private long lastHash;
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

    public CheckedTask(final SnapshotTask task, final Target target, final boolean hashesEachRecord)
    {
        this.hashesEachRecord = hashesEachRecord;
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
        beginCall(false);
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
        finally
        {
            endCall(caller);
        }
        checkNothingCaught();
        return isDone && !hasFailed();
    }

    /** Closes the task, at its end or before. */
    public void close()
    {
        beginCall(isFull || !isDone || hasFailed());
        try
        {
            task.close();
        }
        finally
        {
            endCall(null);
        }
        if (isDone && !hasFailed())
        {
            checkNothingCaught();
            if (null != split)
            {
                failForCaught(split.refusal);
            }
            if (!owed.isEmpty())
            {
                fail(AFTER_FALSE + "said that it was done, and so lost that record. " + RULE);
            }
        }
    }

    private void beginCall(final boolean isWithoutRoom)
    {
        caller = Thread.currentThread();
        isFull = isWithoutRoom;
        hasCallWritten = false;
        repeatCount = 0;
        isInCall = true;
    }

    private void endCall(final Thread remainingCaller)
    {
        caller = remainingCaller;
        isInCall = false;
        // A write that another thread has begun must not reach the target later. It only copies bytes.
        while (isWriting.get())
        {
            Thread.onSpinWait();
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

    /** Whether the snapshot has failed only because the hashes of some records were not kept. */
    boolean needsEachHash()
    {
        return needsEachHash;
    }

    private void checkNothingCaught()
    {
        if (thrown instanceof final StorageException ofDisk)
        {
            throw ofDisk;
        }
        if (null != thrown)
        {
            failForCaught(thrown);
        }
    }

    private void failForCaught(final Throwable caught)
    {
        fail("it has caught an exception of SnapshotWriter.write, and the snapshot may lack that record (" + caught +
            "). Remove the cause, and let such exceptions pass");
    }

    /** Two threads would overwrite each other's records. A task with one thread needs no atomic instruction. */
    private boolean write(final DirectBuffer buffer, final int offset, final int length)
    {
        if (hasOtherThreads || Thread.currentThread() != caller)
        {
            hasOtherThreads = true;
            if (!isWriting.compareAndSet(false, true))
            {
                fail(TWO_THREADS);
                throw new IllegalStateException(TWO_THREADS);
            }
            try
            {
                return writeAlone(buffer, offset, length);
            }
            finally
            {
                isWriting.set(false);
            }
        }
        try
        {
            return writeAlone(buffer, offset, length);
        }
        finally
        {
            if (hasOtherThreads)
            {
                fail(TWO_THREADS);
            }
        }
    }

    private boolean writeAlone(final DirectBuffer buffer, final int offset, final int length)
    {
        if (Thread.currentThread() != caller && !isInCall)
        {
            fail("its SnapshotWriter was used on another thread while doWork was not running, or after the task's " +
                "end. Write only within doWork");
        }
        else if (null != thrown)
        {
            checkNothingCaught();
        }
        if (null != mistake)
        {
            throw new IllegalStateException(mistake);
        }
        checkLength(buffer, offset, length);
        try
        {
            final boolean isWritten = isFull ? refuseAgain(buffer, offset, length) : offer(buffer, offset, length);
            if (isWritten && null != split && split.isCompletedBy(buffer, offset, length))
            {
                writtenSplitHash = split.hash();
                split = null;
            }
            return isWritten;
        }
        catch (final Throwable ex)
        {
            thrown = ex;
            throw ex;
        }
    }

    private void checkLength(final DirectBuffer buffer, final int offset, final int length)
    {
        try
        {
            RecordWriter.checkLength(length);
        }
        catch (final IllegalArgumentException ex)
        {
            // The record counts as lost, also if there is no memory for its copy, unless its pieces can be followed.
            thrown = ex;
            if (SplitRecord.canFollow(buffer, offset, length) && follows(buffer, offset, length, ex))
            {
                thrown = null;
            }
            throw ex;
        }
    }

    private boolean follows(final DirectBuffer buffer, final int offset, final int length, final Throwable refusal)
    {
        if (null != split)
        {
            return split.isSameAs(buffer, offset, length);
        }
        if (0 == writtenSplitHash || writtenSplitHash != hash(buffer, offset, length))
        {
            split = new SplitRecord(buffer, offset, length, refusal);
        }
        return true;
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
        if (isAfterRefusal || !predecessors.isEmpty())
        {
            checkNoRepetition(hash(buffer, offset, length));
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
                if (0 != lastHash)
                {
                    predecessors.put(refusedHash, lastHash);
                }
            }
            return false;
        }
        if (!hasCallWritten || !hasGoneOn || hashesEachRecord || isAfterRefusal || isReordered || !owed.isEmpty())
        {
            onWritten(hash(buffer, offset, length));
        }
        else
        {
            isAcceptedComplete = false;
            lastHash = 0;
        }
        return true;
    }

    /**
     * A task that moves on only after several records begins its next call with an accepted one. If it writes a new
     * header first, the refused record follows its predecessor for a second time. Other records may just be equal.
     */
    private void checkNoRepetition(final long hash)
    {
        final boolean isInPlaceOfRefused = isAfterRefusal && hash != refusedHash;
        isReordered |= isInPlaceOfRefused;
        if (isAfterRefusal ? isInPlaceOfRefused && accepted.containsLong(hash) : lastHash == predecessors.get(hash))
        {
            fail(AFTER_FALSE + "has written an accepted record again in its next call, or an equal one in place " +
                "of the refused one. Move on after each accepted record, not after a group of them. " + RULE);
        }
        else if (isInPlaceOfRefused && !isAcceptedComplete)
        {
            needsEachHash = true;
            fail(AFTER_FALSE + "began its next call with another record, which it may have written before. The node " +
                "compares all records of its next snapshot. " + RULE);
        }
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
        hasGoneOn |= isAfterRefusal && !accepted.isEmpty();
        if (!hasCallWritten)
        {
            hasCallWritten = true;
            accepted.clear();
            isAcceptedComplete = true;
        }
        accepted.addLong(hash);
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
        predecessors.remove(hash);
        lastHash = hash;
    }

    private void failForOtherBytes()
    {
        fail(AFTER_FALSE + "offered other bytes in its next call: it has skipped the record, or the record depends " +
            "on a clock, or on state that the task has not frozen. " + RULE);
    }

    void fail(final String text)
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
