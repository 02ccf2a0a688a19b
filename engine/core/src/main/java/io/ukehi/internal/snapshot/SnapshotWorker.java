package io.ukehi.internal.snapshot;

import io.ukehi.internal.storage.Storage;
import io.ukehi.log.StorageException;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.OneToOneConcurrentArrayQueue;

import java.util.ArrayList;
import java.util.List;

/**
 * Does the disk work of snapshots on a separate thread. On the log's flusher it would delay fsyncs of the log, and thus
 * acknowledgements.
 * <p>
 * It has no thread; a separate thread or the simulator calls {@link #doWork()}. After a failure of the storage it does
 * nothing more.
 */
public final class SnapshotWorker implements Agent
{
    private static final int CAPACITY = 64;

    private final OneToOneConcurrentArrayQueue<SnapshotJob> handedOver = new OneToOneConcurrentArrayQueue<>(CAPACITY);
    private final List<SnapshotJob> jobs = new ArrayList<>();
    private final Storage storage;
    private volatile Throwable failure;
    private volatile boolean isSpaceAsked;
    private volatile long freeLength;
    /** The size of the disk, which is measured with its free bytes. */
    volatile long totalLength;

    SnapshotWorker(final Storage storage)
    {
        this.storage = storage;
        freeLength = storage.freeLength();
        totalLength = storage.totalLength();
    }

    /** Duty-cycle thread. Returns the last measurement of the disk's free bytes, and asks for another one. */
    long freeLength()
    {
        isSpaceAsked = true;
        return freeLength;
    }

    /** Duty-cycle thread. Adds a job; returns false if the queue is full. */
    boolean submit(final SnapshotJob job)
    {
        return handedOver.offer(job);
    }

    /** Duty-cycle thread. Throws if the storage has failed. */
    void checkFailure()
    {
        final Throwable thrown = failure;
        if (null != thrown)
        {
            throw new StorageException("snapshots cannot be stored: " + thrown.getMessage(), thrown);
        }
    }

    @Override
    public int doWork()
    {
        if (null != failure)
        {
            return 0;
        }
        try
        {
            return doJobs();
        }
        catch (final Throwable thrown)
        {
            failure = thrown;
            return 0;
        }
    }

    private int doJobs()
    {
        if (isSpaceAsked)
        {
            freeLength = storage.freeLength();
            // A measurement that has failed must not raise the member's capacities.
            final long length = storage.totalLength();
            totalLength = Long.MAX_VALUE == length ? totalLength : length;
            isSpaceAsked = false;
        }
        handedOver.drainTo(jobs, CAPACITY);
        int workCount = 0;
        for (int i = jobs.size() - 1; i >= 0; i--)
        {
            final SnapshotJob job = jobs.get(i);
            workCount += job.doWork();
            if (job.isDone())
            {
                job.release();
                jobs.remove(i);
                workCount++;
            }
        }
        return workCount;
    }

    @Override
    public void onClose()
    {
        handedOver.drainTo(jobs, CAPACITY);
        try
        {
            for (final SnapshotJob job : jobs)
            {
                if (null == failure && job.isNeededAtClose())
                {
                    job.doWork();
                }
            }
        }
        finally
        {
            jobs.forEach(SnapshotJob::release);
            jobs.clear();
        }
    }

    @Override
    public String roleName()
    {
        return "snapshots";
    }
}
