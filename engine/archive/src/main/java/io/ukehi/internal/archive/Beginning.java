package io.ukehi.internal.archive;

import io.ukehi.internal.archive.link.ArchiveFile;
import io.ukehi.internal.archive.link.ArchiveLink;
import java.util.concurrent.TimeUnit;

/**
 * What a member does about the entries before the first snapshot of a history, if it has waited for the archive. It
 * adds them if it has all of them, and otherwise they are a gap. Without such an outage it does neither, because an
 * archive that is turned on later begins with a snapshot too. A member forgets at a restart that it has waited.
 */
final class Beginning
{
    /** A healthy archive is never so far behind. An archive that hangs shows no other sign. */
    private static final long OUTAGE_LAG_NS = TimeUnit.SECONDS.toNanos(10);

    private final ArchiveLink.Member member;
    private final ArchiveLink link;
    private boolean isSettled;
    private boolean hasWaited;
    private long fillToIndex;

    Beginning(final ArchiveLink.Member member, final ArchiveLink link)
    {
        this.member = member;
        this.link = link;
    }

    /**
     * Notices an outage.
     *
     * @param isCutOff whether the member waits for its own snapshot or copies it, so that a lag is not the archive's.
     */
    void onWork(final boolean isCutOff)
    {
        hasWaited |= null != link.problem || !isCutOff && link.lagNs >= OUTAGE_LAG_NS;
    }

    /** Whether the member knows how the history begins, and has nothing to add before that. */
    boolean isSettled()
    {
        return isSettled;
    }

    /** Whether the member has had entry 1 during an outage, so that other members may still have it. */
    boolean isExpectedAtEntryOne()
    {
        return !isSettled && hasWaited && 0 == link.expectedAfter;
    }

    /** The history should have the entries after this one. Those up to a restore or recovery belong to its parent. */
    long expectedAfter()
    {
        return Math.max(link.expectedAfter, null == member.parent() ? 0 : member.parent().index());
    }

    /**
     * Decides whether the member adds the entries up to the history's first snapshot. It tries that once, and only if
     * its log has the snapshot's last entry. That proves that the earlier ones are committed and of the same log.
     */
    boolean beginsToFill(final ArchiveFile snapshot, final LogFiles log)
    {
        final long index = snapshot.last();
        final boolean isInLog = link.firstIndex <= 1 && index <= Math.max(member.startIndex(), link.committedIndex);
        final boolean canFill = hasWaited && 0 == fillToIndex && index > 0 && isInLog && log.seek(index) &&
            log.tail.crc() == snapshot.crc();
        fillToIndex = canFill ? index : fillToIndex;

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
        final boolean isGap = !isSettled && hasWaited && beginIndex > expectedAfter();
        isSettled = true;

        return isGap;
    }
}
