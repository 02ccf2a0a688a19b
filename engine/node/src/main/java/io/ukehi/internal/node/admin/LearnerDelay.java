package io.ukehi.internal.node.admin;

/**
 * Measures how far the slowest learner lags behind its leader, in time. If the learners' site takes over, it loses the
 * commands of that time.
 * <p>
 * The leader marks the end of its log, and marks it again when all learners have reached the mark. So the measured
 * delay is at most twice the real one while the learners' lag is steady. The delay never reaches back before the
 * leader's election, because a new leader knows nothing of a silent learner's log. Times are monotonic, in nanoseconds.
 * Only the duty-cycle thread uses this class.
 */
final class LearnerDelay
{
    private long markIndex;
    private long markNs;
    /** All learners have the entries that the leader had at this time. */
    private long reachedNs;

    /**
     * @param learnedIndex the index up to which all learners have the log.
     * @return the delay; 0 if they have the whole log.
     */
    long update(final long learnedIndex, final long lastIndex, final long nowNs)
    {
        final boolean hasAll = learnedIndex >= lastIndex;
        if (hasAll || learnedIndex >= markIndex)
        {
            reachedNs = hasAll || 0 == markNs ? nowNs : markNs;
            markIndex = lastIndex;
            markNs = nowNs;
        }
        return nowNs - reachedNs;
    }
}
