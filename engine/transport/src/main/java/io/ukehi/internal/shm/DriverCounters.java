package io.ukehi.internal.shm;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.util.function.Predicate;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.CountersReader;

/** Finds the counters by which members and clients recognize each other in the file of a media driver. */
public final class DriverCounters
{
    /** No counter. */
    public static final int NONE = CountersReader.NULL_COUNTER_ID;

    /** Type of a member's first counter. Its key has the ids of cluster, group and member. */
    public static final int MEMBER_TYPE_ID = 7100;

    /** Type of the counter that only a member's own driver has. Its value is 1 with security, and otherwise 0. */
    public static final int OWN_DRIVER_TYPE_ID = 7097;

    /** Type of the counter with which a member claims its ids on an external driver. Its key begins like the first. */
    public static final int CLAIM_TYPE_ID = 7095;

    /** Length of the ids in a key. */
    public static final int IDS_LENGTH = 16;

    private static final int GROUP_OFFSET = Long.BYTES;
    private static final int MEMBER_OFFSET = GROUP_OFFSET + Integer.BYTES;

    private DriverCounters()
    {
    }

    /** The first counter of a type, or {@link #NONE}. */
    public static int find(final CountersReader counters, final int typeId)
    {
        return find(counters, typeId, key -> true);
    }

    /** The bell of the client that gets its replies on a stream, or {@link #NONE}. */
    public static int findClientBell(final CountersReader counters, final int streamId)
    {
        return find(counters, Doorbell.CLIENT_TYPE_ID, key -> streamId == key.getInt(0, LITTLE_ENDIAN));
    }

    /** Whether a member uses the driver, or did so when it was killed. */
    public static boolean hasMember(
        final CountersReader counters, final long clusterId, final int groupId, final int memberId)
    {
        return NONE != find(counters, MEMBER_TYPE_ID, key -> hasIds(key, clusterId, groupId, memberId));
    }

    /** Whether a key begins with the ids of a member. */
    public static boolean hasIds(final DirectBuffer key, final long clusterId, final int groupId, final int memberId)
    {
        return clusterId == key.getLong(0, LITTLE_ENDIAN) &&
            groupId == key.getInt(GROUP_OFFSET, LITTLE_ENDIAN) && memberId == key.getInt(MEMBER_OFFSET, LITTLE_ENDIAN);
    }

    /** Writes the ids of a member to the beginning of a key. */
    public static void putIds(
        final MutableDirectBuffer key, final long clusterId, final int groupId, final int memberId)
    {
        key.putLong(0, clusterId, LITTLE_ENDIAN);
        key.putInt(GROUP_OFFSET, groupId, LITTLE_ENDIAN);
        key.putInt(MEMBER_OFFSET, memberId, LITTLE_ENDIAN);
    }

    private static int find(final CountersReader counters, final int typeId, final Predicate<DirectBuffer> isKey)
    {
        return find(counters, typeId, new UnsafeBuffer(0, 0), isKey);
    }

    /**
     * The first counter of a type with a matching key, or {@link #NONE}. Allocates nothing.
     *
     * @param key is wrapped around each key.
     */
    public static int find(
        final CountersReader counters, final int typeId, final UnsafeBuffer key, final Predicate<DirectBuffer> isKey)
    {
        for (int id = 0; id <= counters.maxCounterId(); id++)
        {
            final int state = counters.getCounterState(id);
            if (CountersReader.RECORD_UNUSED == state)
            {
                break;
            }
            if (CountersReader.RECORD_ALLOCATED == state && typeId == counters.getCounterTypeId(id))
            {
                key.wrap(counters.metaDataBuffer(),
                    CountersReader.metaDataOffset(id) + CountersReader.KEY_OFFSET, CountersReader.MAX_KEY_LENGTH);
                if (isKey.test(key))
                {
                    return id;
                }
            }
        }
        return NONE;
    }
}
