package io.ukehi.internal.log;

import io.ukehi.internal.segment.SegmentFiles;
import io.ukehi.internal.storage.Storage;
import io.ukehi.internal.storage.StorageFile;
import io.ukehi.log.Durability;
import io.ukehi.log.StorageFullException;
import org.agrona.CloseHelper;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.OneToOneConcurrentArrayQueue;

/**
 * Does the slow work on segments outside the duty cycle. It creates the next segment, or reuses a file that is no
 * longer needed ({@link SpareSegments}), and allocates and touches it in advance. It maps full segments again for
 * reading only, which frees their private pages.
 * <p>
 * The next segment is prepared twice as fast as the present one fills, so it is ready when that is half full. Preparing
 * it at once would cause thousands of page faults in a row. That would keep a CPU busy for a tenth of a second or more,
 * on every member at about the same time, and slow down the duty cycles. A step is longer if the preparation is behind:
 * after long batches, and once after a start, a truncation or a full disk.
 * <p>
 * The duty-cycle thread calls the methods with "duty" in their first sentence, and the flusher calls {@link #doWork()}.
 * Either thread may call the others while the flusher rests.
 */
final class SegmentSupply implements AutoCloseable
{
    private static final long FULL_RETRY_NS = 100_000_000L;
    private static final int QUEUE_CAPACITY = 64;

    /** Bytes prepared for each byte that is written. */
    private static final int PACE = 2;

    /** The most slices in one step, which delays the next batch. */
    private static final int MAX_SLICES = 16;

    /** A sealed segment and its new mapping, for the duty-cycle thread. */
    private record Sealed(LogSegment segment, StorageFile file)
    {
    }

    private final Storage storage;
    private final LogConfig config;
    private final NanoClock clock;
    final SpareSegments spares;
    private final OneToOneConcurrentArrayQueue<LogSegment> toSeal =
        new OneToOneConcurrentArrayQueue<>(QUEUE_CAPACITY);
    private final OneToOneConcurrentArrayQueue<Sealed> sealed = new OneToOneConcurrentArrayQueue<>(QUEUE_CAPACITY);
    private final OneToOneConcurrentArrayQueue<StorageFile> toClose =
        new OneToOneConcurrentArrayQueue<>(QUEUE_CAPACITY);
    private final OneToOneConcurrentArrayQueue<LogSegment> toDelete =
        new OneToOneConcurrentArrayQueue<>(QUEUE_CAPACITY);
    /** Records each new segment before it is used; closed here. Null until recovery has written it, at its end. */
    SegmentsFile segmentsFile;
    /** The bytes that the disk lacked at the last attempt that failed. Read by any thread. */
    volatile long missingLength;
    /** Whether no segment is prepared because the disk is full. Read by the duty cycle. */
    volatile boolean isFull;
    /** For the flusher: files of earlier segments are deleted or reused. */
    long heldFrom;
    private volatile LogSegment ready;
    private boolean wasMissing;
    /** Used bytes of the active segment. Written by the duty cycle. */
    private volatile int usedLength;
    /** Prepared bytes of the next segment. Written by the flusher. */
    private volatile int preparedLength;
    private StorageFile preparing;
    private long nextSequence;
    private long fullNs;

    SegmentSupply(final Storage storage, final LogConfig config, final NanoClock clock, final long nextSequence)
    {
        this.storage = storage;
        this.config = config;
        this.clock = clock;
        this.spares = new SpareSegments(storage, config);
        this.nextSequence = nextSequence;
    }

    /** The duty cycle asks whether the segment that it could not take is still missing. */
    boolean isAwaited()
    {
        return wasMissing && null == ready;
    }

    /** The duty cycle takes the prepared segment. Null if none is ready; the flusher then prepares it at full speed. */
    LogSegment take()
    {
        final LogSegment segment = ready;
        wasMissing = null == segment;
        if (wasMissing)
        {
            usedLength = config.segmentLength;
            return null;
        }
        usedLength = 0;
        ready = null;
        return segment;
    }

    /**
     * The duty cycle reports how much of the active segment is used.
     *
     * @return whether the flusher has to prepare more of the next one.
     */
    boolean onUsed(final int length)
    {
        usedLength = length;
        return null == ready && isPreparationDue();
    }

    private boolean isPreparationDue()
    {
        return preparedLength <= (long)PACE * usedLength;
    }

    /**
     * The flusher takes one step after each batch, so the step must grow with the batches. Otherwise a member that
     * catches up would find no next segment, and would drop all entries in flight at the end of each one.
     */
    private int dueLength()
    {
        final int slice = config.allocationSliceLength;
        final long slices = Math.clamp(((long)PACE * usedLength - preparedLength) / slice, 1, MAX_SLICES);
        return (int)Math.min(slices * slice, config.segmentLength);
    }

    /**
     * The duty cycle hands over a full segment. If the queue is full, the segment keeps its mapping, which costs only
     * memory.
     */
    void seal(final LogSegment segment)
    {
        toSeal.offer(segment);
    }

    /** The duty cycle gives up a segment. Returns false if the queue is full. */
    boolean delete(final LogSegment segment)
    {
        return toDelete.offer(segment);
    }

    /** The duty cycle takes over the new mappings of sealed segments. Returns their number. */
    int adoptSealed()
    {
        if (sealed.isEmpty() || toClose.size() == QUEUE_CAPACITY)
        {
            return 0;
        }
        final Sealed next = sealed.poll();
        toClose.offer(next.segment.attach(next.file, false));
        return 1;
    }

    /**
     * Does one step of the work.
     *
     * @param writtenTo sequence of the segment that is being written. All earlier ones are completely in their files.
     */
    int doWork(final long writtenTo)
    {
        int workCount = isPreparationDue() ? prepare(dueLength()) : 0;
        final StorageFile file = toClose.poll();
        if (null != file)
        {
            file.close();
            workCount++;
        }
        return workCount + sealOne(writtenTo) + deleteOne() + spares.shedOne();
    }

    /**
     * Deletes one segment durably in each step. If a crash could undo the deletion of an older one but not of a newer
     * one, the log would have a gap.
     */
    private int deleteOne()
    {
        final LogSegment segment = toDelete.poll();
        if (null == segment)
        {
            return 0;
        }
        segment.file().close();
        spares.giveUp(segment);
        heldFrom = segment.sequence + 1;
        return 1;
    }

    /** Whether the duty cycle has given up segments whose deletion has not begun. */
    boolean isDeleting()
    {
        return !toDelete.isEmpty();
    }

    /** About how many bytes wait for their deletion. */
    long deletingLength()
    {
        return (long)toDelete.size() * config.segmentLength;
    }

    /** Deletes all segments that were given up. The flusher rests. */
    void deleteAll()
    {
        while (isDeleting())
        {
            deleteOne();
        }
    }

    private int sealOne(final long writtenTo)
    {
        final LogSegment segment = toSeal.peek();
        if (null == segment || segment.sequence >= writtenTo || sealed.size() == QUEUE_CAPACITY)
        {
            return 0;
        }
        toSeal.poll();
        final StorageFile file = storage.open(segment.file().name(), Storage.Mapping.READ_ONLY);
        sealed.offer(new Sealed(segment, file));
        return 1;
    }

    private int prepare(final int sliceLength)
    {
        if (null != ready || (isFull && clock.nanoTime() - fullNs < FULL_RETRY_NS) ||
            null == preparing && spares.isPutOff())
        {
            return 0;
        }
        try
        {
            if (null == preparing)
            {
                preparing = spares.next(SegmentFiles.fileName(nextSequence));
            }
            final int leftLength = preparing.allocate(sliceLength);
            preparedLength = config.segmentLength - leftLength;
            if (0 == leftLength)
            {
                if (Durability.ASYNC != config.durability)
                {
                    storage.fsyncDirectory();
                }
                if (null != segmentsFile)
                {
                    segmentsFile.raise(nextSequence);
                }
                final LogSegment segment = new LogSegment(nextSequence, preparing, true);
                preparing = null;
                nextSequence++;
                isFull = false;
                preparedLength = 0;
                ready = segment;
            }
        }
        catch (final StorageFullException ex)
        {
            discardPreparing();
            fullNs = clock.nanoTime();
            // Under a quota the file system shows free bytes that the log may not have.
            final long missing = spares.missingLength();
            missingLength = missing > 0 ? missing : config.segmentLength;
            if (!isFull)
            {
                config.errorHandler.onError(new StorageFullException("the disk is full: the log needs " +
                    missingLength + " more bytes, and takes no entries after its present file. " +
                    "Make room, and the member goes on: " + ex.getMessage(), ex));
            }
            isFull = true;
        }
        return 1;
    }

    private void discardPreparing()
    {
        if (null != preparing)
        {
            final String name = preparing.name();
            preparing.close();
            preparing = null;
            preparedLength = 0;
            storage.delete(name);
        }
    }

    /** Prepares a complete segment now. */
    LogSegment prepareNow()
    {
        while (null == ready)
        {
            prepare(config.segmentLength);
            if (isFull)
            {
                throw new StorageFullException("no room for a segment of " + config.segmentLength + " bytes", null);
            }
        }
        return take();
    }

    /**
     * Drops all unfinished work, and sets the sequence of the next segment. The flusher rests. Called before any
     * segment from that one on is deleted; otherwise the next start would report it missing.
     */
    void reset(final long sequence)
    {
        segmentsFile.lower(sequence - 1);
        discardPreparing();
        if (null != ready)
        {
            ready.file().close();
            storage.delete(ready.file().name());
            ready = null;
        }
        toSeal.clear();
        sealed.drain(next -> next.file.close());
        toClose.drain(StorageFile::close);
        nextSequence = sequence;
        isFull = false;
    }

    /** The log is closed cleanly. The next start need not find a segment that was prepared and never used. */
    void onClosed(final LogSegment newest)
    {
        segmentsFile.store(newest.sequence, config.cacheId(), false);
    }

    /** Releases all unfinished work. Recovery removes the files of prepared and spare segments. */
    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(preparing, segmentsFile);
        if (null != ready)
        {
            CloseHelper.quietClose(ready.file());
        }
        sealed.drain(next -> CloseHelper.quietClose(next.file));
        toClose.drain(CloseHelper::quietClose);
        toDelete.drain(segment -> CloseHelper.quietClose(segment.file()));
    }
}
