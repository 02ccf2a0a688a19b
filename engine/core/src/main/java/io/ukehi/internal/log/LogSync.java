package io.ukehi.internal.log;

import io.ukehi.internal.segment.DurableMark;
import io.ukehi.internal.segment.LogTail;
import io.ukehi.internal.storage.Storage;
import io.ukehi.log.Durability;
import org.agrona.concurrent.NanoClock;

/**
 * Makes an open log durable. It hands over appended entries, lets the flusher or the duty cycle write them, and knows
 * how far they are durable. It also stops both while written data is changed. Duty-cycle thread, except for the {@link
 * #flusher}.
 * <p>
 * With {@code ASYNC} the log does not fsync its entries until it closes, not even those of a full segment. An fsync of
 * a whole segment is slow, and a busy log would fill the next segment meanwhile.
 */
final class LogSync
{
    final FlushQueue queue = new FlushQueue();
    /** Other classes move it only while the flusher rests. */
    final SegmentWriter writer;
    final LogFlusher flusher;
    /** For the next mark. The flusher reads it, too. */
    volatile long commitIndex;
    private final Storage storage;
    private final Durability durability;
    private final SegmentChain chain;
    private final LogTail tail;
    private final SegmentSupply supply;
    /** Sequence of the oldest segment that has been written to since the log was opened. */
    private long unsyncedFrom;

    LogSync(
        final Storage storage,
        final LogConfig config,
        final NanoClock clock,
        final LogRecovery recovered,
        final SegmentChain chain,
        final LogScrub scrub)
    {
        this.storage = storage;
        this.durability = config.durability;
        this.chain = chain;
        this.tail = recovered.tail;
        this.supply = recovered.supply;
        this.unsyncedFrom = chain.active.sequence;
        this.commitIndex = recovered.report.commitIndex();
        this.writer = new SegmentWriter(recovered.mark, config, clock);
        this.flusher = new LogFlusher(
            queue, writer, supply, scrub, () -> commitIndex, Durability.BATCH == durability);
        goOn(false);
    }

    /** Hands over what was appended since the last call. */
    int flush()
    {
        if (!queue.submit(chain.position(), tail.index()))
        {
            return 0;
        }
        final boolean isPreparationDue = supply.onUsed(chain.active.end);
        if (Durability.BATCH != durability)
        {
            write();
            queue.complete(queue.submitted());
        }
        if (isPreparationDue || Durability.BATCH == durability)
        {
            flusher.wake();
        }
        return 1;
    }

    private void write()
    {
        try
        {
            writer.writeTo(chain.position(), tail.index(), commitIndex);
        }
        catch (final Throwable thrown)
        {
            flusher.onFailure(thrown);
            throw thrown;
        }
    }

    /**
     * Changes written data while the flusher rests. Completes an unfinished batch first, so that every byte is in its
     * file, and removes the trailers. If the change fails, nothing more is written.
     */
    void whileResting(final Runnable change)
    {
        flusher.pause();
        flusher.checkFailure();
        write();
        try
        {
            writer.endTrailers(commitIndex);
            change.run();
        }
        catch (final Throwable thrown)
        {
            flusher.onFailure(thrown);
            throw thrown;
        }
        flusher.resume();
    }

    /** While the flusher rests: writing continues at the end of the active segment. */
    void goOn(final boolean isHeaderDue)
    {
        writer.reset(chain.active, chain.active.end, tail.index(), isHeaderDue);
        onDurable();
    }

    /** As {@link #goOn}, if damage and perhaps intact entries follow the end of the active segment. */
    void goOnBeforeDamage()
    {
        writer.resetBeforeDamage(chain.active, chain.active.end, tail.index());
        onDurable();
    }

    /** While the flusher rests: writes a mark of how far the log is durable, and fsyncs it. */
    void fsyncMark()
    {
        writer.fsyncMark(0, commitIndex);
    }

    /** While the flusher rests: everything up to the log's end is durable. */
    void onDurable()
    {
        supply.onUsed(chain.active.end);
        queue.reset(chain.position(), tail.index());
    }

    /** While the flusher rests: a segment becomes the active one again. */
    void onReopened(final LogSegment segment)
    {
        unsyncedFrom = Math.min(unsyncedFrom, segment.sequence);
    }

    /** Hands over all segments that are still mapped for writing, except the active one, to be sealed. */
    void sealFull()
    {
        for (int i = 0; i < chain.count() - 1; i++)
        {
            if (chain.get(i).isWritable)
            {
                supply.seal(chain.get(i));
            }
        }
    }

    /** Makes everything durable, and marks the log as closed cleanly. */
    void finish()
    {
        flusher.checkFailure();
        write();
        if (Durability.ASYNC == durability)
        {
            fsyncUnsynced();
        }
        writer.endTrailers(commitIndex);
        chain.active.file().clearRest();
        writer.fsyncMark(DurableMark.CLEAN, commitIndex);
        supply.onClosed(chain.active);
    }

    /** With {@code ASYNC} nothing was fsynced since the log was opened, neither segments nor names. This does it. */
    private void fsyncUnsynced()
    {
        for (int i = 0; i < chain.count(); i++)
        {
            if (chain.get(i).sequence >= unsyncedFrom)
            {
                chain.get(i).file().fsync();
            }
        }
        storage.fsyncDirectory();
    }
}
