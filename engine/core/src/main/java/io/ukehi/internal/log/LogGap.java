package io.ukehi.internal.log;

import io.ukehi.internal.assertion.CoverageMark;
import io.ukehi.internal.segment.LogTail;
import io.ukehi.internal.segment.SegmentHeader;
import io.ukehi.internal.storage.Storage;
import org.agrona.DirectBuffer;

/**
 * The gap that damage has left in an open log. Appended entries either close it, or conflict with those after the gap,
 * which are then set aside ({@link DetachedTail}). Duty-cycle thread; waits for the disk when a gap ends.
 */
final class LogGap
{
    private final Storage storage;
    private final LogConfig config;
    private final SegmentChain chain;
    private final SegmentSupply supply;
    private final LogSync sync;
    private final TermIndex terms;
    private final LogTail tail;
    /** The entries after the damage; usually null, because there is none. */
    private DetachedTail detached;

    LogGap(
        final Storage storage,
        final LogConfig config,
        final LogRecovery recovered,
        final SegmentChain chain,
        final LogSync sync)
    {
        this.storage = storage;
        this.config = config;
        this.chain = chain;
        this.supply = recovered.supply;
        this.terms = recovered.terms;
        this.tail = recovered.tail;
        this.sync = sync;
        this.detached = recovered.detached;
        if (null != detached)
        {
            sync.goOnBeforeDamage();
            joinIfReached();
        }
    }

    boolean isOpen()
    {
        return null != detached;
    }

    /**
     * Called before a leader's frame is stored. If the frame does not fit into the gap, the entries after the gap are
     * set aside.
     */
    void beforeFrame(final DirectBuffer source, final int offset)
    {
        if (null != detached && !detached.admits(chain.active, source, offset))
        {
            setAside();
        }
    }

    /**
     * Called after a frame was stored. Returns whether the gap is closed, and the entries after it are part of the log
     * again.
     */
    boolean joinIfReached()
    {
        if (null == detached || !detached.isReached(tail))
        {
            return false;
        }
        CoverageMark.JOINED_BEHIND_DAMAGE.hit();
        sync.whileResting(() ->
        {
            for (final LogSegment segment : detached.follow(chain.active, tail, terms))
            {
                chain.add(segment);
            }
            continueAfterGap();
        });
        if (null != detached && !detached.hasNextGap(chain.active, tail))
        {
            setAside();
        }
        return true;
    }

    /** These entries were durable once. What is read now may only be in memory, so it is written again. */
    private void continueAfterGap()
    {
        final LogSegment active = chain.active;
        if (!active.isWritable)
        {
            active.reopen(storage, config.writableMapping()).close();
        }
        active.file().bypassMappingOnce();
        active.file().write(SegmentHeader.LENGTH, active.end - SegmentHeader.LENGTH);
        if (detached.isComplete(active))
        {
            detached = null;
        }
        for (int i = 0; i < chain.count(); i++)
        {
            chain.get(i).file().fsync();
        }
        if (null == detached)
        {
            sync.goOn(false);
        }
        else
        {
            sync.goOnBeforeDamage();
        }
        sync.fsyncMark();
        if (null == detached)
        {
            // Only now, because the mark before may have needed a trailer.
            active.clearRest();
            active.file().fsync();
        }
        sync.sealFull();
        chain.onChanged();
    }

    /** The entries after the damage conflict with the leader's, or cannot be used. */
    void setAside()
    {
        if (null == detached)
        {
            return;
        }
        CoverageMark.DETACHED_SET_ASIDE.hit();
        sync.whileResting(() ->
        {
            final LogSegment active = chain.active;
            supply.reset(active.sequence + 1);
            detached.setAside(active);
            detached = null;
            sync.goOn(false);
            sync.fsyncMark();
            active.clearRest();
            active.file().fsync();
            sync.sealFull();
            chain.onChanged();
        });
    }
}
