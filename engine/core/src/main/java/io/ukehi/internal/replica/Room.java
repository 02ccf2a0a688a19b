package io.ukehi.internal.replica;

import io.ukehi.internal.consensus.SharedLimit;
import io.ukehi.internal.statemachine.Timers;

/**
 * An amount for each {@link SharedLimit}.
 *
 * @param state  bytes as the state machine counts them; {@link Long#MAX_VALUE} if it has no limit.
 * @param timers a number. The other amounts are bytes.
 */
public record Room(long state, long timers, long replies, long keys)
{
    /** The log needs so many segments while a snapshot is written. With the least number, it often waits. */
    private static final int LOG_SEGMENTS = 8;
    private static final int LEAST_LOG_SEGMENTS = 5;

    /** The longest snapshot for a disk. The disk holds two of them, with an eighth to spare, and some log. */
    static long snapshotLengthFor(final long diskLength, final long segmentLength)
    {
        final long logLength =
            Math.clamp(diskLength / 2, LEAST_LOG_SEGMENTS * segmentLength, LOG_SEGMENTS * segmentLength);
        return Math.max(diskLength - logLength, diskLength / 8) / 16 * 7;
    }

    public long of(final SharedLimit limit)
    {
        return limit.choose(state, timers, replies, keys);
    }

    /**
     * Reduces these amounts until they fit into a snapshot together. Timers and replies then get a sixteenth of it
     * each, the keys at least a quarter, and the state the rest.
     *
     * @param isKeysLimitSet whether the user has asked for these keys, which then get up to three quarters.
     */
    Room within(final long snapshotLength, final boolean isKeysLimitSet)
    {
        final long fittingTimers = Math.clamp(snapshotLength / 16 / Timers.ENCODED_LENGTH, 1, timers);
        final long fittingReplies = Math.clamp(snapshotLength / 16, 1, replies);
        final long rest = Math.max(2, snapshotLength - fittingTimers * Timers.ENCODED_LENGTH - fittingReplies);
        final long fittingKeys =
            Math.clamp(Math.max(snapshotLength / 4 * (isKeysLimitSet ? 3 : 1), rest - state), 1, keys);
        return new Room(Long.MAX_VALUE == state ? state : Math.min(state, rest - fittingKeys), fittingTimers,
            fittingReplies, fittingKeys);
    }
}
