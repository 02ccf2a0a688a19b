package io.ukehi.internal.log;

import io.ukehi.log.WalFault;
import java.util.List;

/**
 * What recovery found, and what it did about it.
 *
 * @param firstIndex     the index of the oldest entry.
 * @param lastIndex      the index of the newest entry.
 * @param commitIndex    the index up to which the log is known to be committed, at most {@code lastIndex}. The state
 *                       machine may apply these entries before the node has heard a peer. 0 if damage has ended the
 *                       log.
 * @param segments       the number of segment files.
 * @param tornBytes      bytes after the last entry that were overwritten with zeros, and were never reported durable; 0
 *                       at a clean end.
 * @param isClosedClean  whether the log was closed cleanly.
 * @param isSameBoot     whether the machine has not restarted since; false if unknown.
 * @param doubtfulTo     highest index that this node may have acknowledged and lost, found at this start or an earlier
 *                       one; 0 if there is none, {@link DoubtFile#UNBOUNDED} if no bound is known.
 * @param doubtTerm      highest term that the node had stored when it came into doubt.
 * @param doubtReason    null if there is no doubt.
 * @param fault          the damage that ended the log at this start; null if there was none.
 * @param setAside       names of files that now hold what followed the damage.
 */
public record RecoveryReport(
    long firstIndex,
    long lastIndex,
    long commitIndex,
    int segments,
    long tornBytes,
    boolean isClosedClean,
    boolean isSameBoot,
    long doubtfulTo,
    long doubtTerm,
    DoubtFile.Reason doubtReason,
    WalFault fault,
    List<String> setAside)
{
}
