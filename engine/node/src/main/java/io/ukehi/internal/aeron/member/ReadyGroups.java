package io.ukehi.internal.aeron.member;

import io.ukehi.internal.aeron.stream.GroupStreams;

/** Finds the groups for which a shared driver has something new. Each group has a bit. Owned by the driver's thread. */
final class ReadyGroups
{
    static final long ALL = -1;

    private long receivers;
    private long toldPosition;

    static long bit(final int groupId)
    {
        return 1L << groupId;
    }

    /** A datagram of this stream has come. */
    void onDatagram(final int streamId)
    {
        receivers |= GroupStreams.isNodes(streamId) ? bit(GroupStreams.groupOf(streamId)) : ALL;
    }

    /**
     * After each cycle of the driver. When a receiver has made room, the driver tells the publication only in a later
     * cycle. So a group counts until the driver has nothing to do.
     *
     * @param workCount of the cycle.
     * @param position  to which the driver has told its clients of new publications and images, of any group.
     * @return the groups to wake.
     */
    long onCycle(final int workCount, final long position)
    {
        if (0 == workCount)
        {
            receivers = 0;
            return 0;
        }
        final long woken = position == toldPosition ? receivers : ALL;
        toldPosition = position;
        return woken;
    }
}
