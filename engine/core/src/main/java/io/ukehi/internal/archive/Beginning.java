package io.ukehi.internal.archive;

import java.util.concurrent.TimeUnit;

/**
 * What a member does about the entries before the first snapshot of a history. The member adds them if it has all of
 * them. Otherwise they are a gap only if the member has waited for the archive with some of them, because an archive
 * that is turned on later begins with a snapshot too. A member forgets at a restart that it has waited.
 */
final class Beginning
{
    /** A healthy archive is never so far behind. An archive that hangs shows no other sign. */
    private static final long OUTAGE_LAG_NS = TimeUnit.SECONDS.toNanos(10);

    private final ArchiveLink link;
    private boolean isSettled;
    private boolean hasWaited;
    private long fillToIndex;

    Beginning(final ArchiveLink link)
    {
        this.link = link;
    }

    /** Notices an outage. The lag does not count while the member copies a snapshot, which may take long. */
    void onWork()
    {
        hasWaited |= null != link.problem || null == link.hold && link.lagNs >= OUTAGE_LAG_NS;
    }

    /** Whether the member knows how the history begins, and has nothing to add before that. */
    boolean isSettled()
    {
        return isSettled;
    }

    /** Whether the member has had entry 1 while the archive had no file, so that other members may still have it. */
    boolean isExpectedAtEntryOne()
    {
        return !isSettled && 0 == link.promisedAfter;
    }

    /**
     * Decides whether the member adds the entries up to the history's first snapshot. It tries that once, and only if
     * its log has the snapshot's last entry. That proves that the earlier ones are committed and of the same log.
     */
    boolean beginsToFill(final ArchiveFile snapshot, final LogFiles log)
    {
        final boolean canFill = 0 == fillToIndex && snapshot.last() > 0 && link.firstIndex <= 1 &&
            log.seek(snapshot.last()) && log.tail.crc() == snapshot.crc();
        fillToIndex = canFill ? snapshot.last() : fillToIndex;

        return canFill;
    }

    /** The last entry that the member adds before the first snapshot; 0 if it adds none. */
    long fillToIndex()
    {
        return fillToIndex;
    }

    /**
     * Accepts that the history begins after an entry.
     *
     * @return whether that makes a gap which the member has not reported yet.
     */
    boolean settle(final long beginIndex)
    {
        final boolean isGap = !isSettled && hasWaited && beginIndex > link.promisedAfter;
        isSettled = true;

        return isGap;
    }
}
