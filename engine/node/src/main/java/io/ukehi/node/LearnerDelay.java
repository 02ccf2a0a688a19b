package io.ukehi.node;

/**
 * How far the slowest learner is behind its leader, in time. A site that takes over loses the commands of that time.
 * <p>
 * The leader marks the end of its log, and marks it again when all learners have reached the mark. So the delay is
 * at most twice too long while the learners keep their distance. It counts from the leader's election at most, because
 * a new leader knows nothing of a silent learner's log. Times are monotonic, in nanoseconds. Duty-cycle thread.
 */
final class LearnerDelay
{
    private long markIndex;
    private long markNs;
    /** All learners have the entries that the leader had at this time. */
    private long reachedNs;

    /**
     * @param learnedIndex up to which all learners have the log.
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
