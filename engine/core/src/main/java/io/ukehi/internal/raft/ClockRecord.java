package io.ukehi.internal.raft;

import io.ukehi.internal.protocol.EntryType;
import io.ukehi.internal.protocol.Histories;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * How cluster time stands to the members' clocks from an entry on. It is the payload of a {@link EntryType#NO_OP}.
 * Releases up to 0.5.0 have written that entry without a payload.
 * <pre>
 *   0               8               16              24
 *  +---------------+---------------+ - - - - - - - +
 *  |  offset  i64  |  outage  i64  | branch id i64 |
 *  +---------------+---------------+ - - - - - - - +
 * </pre>
 * Only a leader's first entry after a skip of terms has a branch id: see {@link Histories}.
 * <p>
 * The offset shrinks by one part in {@value #SLEW} of the time that passes. A leader appends a record when its term
 * begins, and whenever the clocks depart from that rule by more than {@link #TOLERANCE_NS}.
 *
 * @param index    of the entry.
 * @param timeNs   cluster time of the entry.
 * @param offsetNs the time of day minus the cluster time.
 * @param outageNs if the leader did not know the time, as after all members were down: the cluster time of the entry
 *                 before. Only wall clocks vouch for the time between the two entries. Otherwise 0.
 */
public record ClockRecord(long index, long timeNs, long offsetNs, long outageNs)
{
    /** Bytes of the payload. */
    public static final int LENGTH = 2 * Long.BYTES;

    /** Bytes of a payload with a branch id. */
    public static final int LENGTH_WITH_BRANCH = LENGTH + Long.BYTES;

    /** Cluster time approaches the time of day by one part in so many, no faster than a poor quartz may run. */
    public static final long SLEW = 1_000;

    /** The time of day that the log gives an entry is as exact as this. */
    public static final long TOLERANCE_NS = 100_000_000L;

    /** What holds before the first record: cluster time is the time of day. */
    public static final ClockRecord NONE = new ClockRecord(0, 0, 0, 0);

    /** Writes a payload at offset 0. */
    public static void encode(final MutableDirectBuffer payload, final long offsetNs, final long outageNs)
    {
        payload.putLong(0, offsetNs, LITTLE_ENDIAN);
        payload.putLong(Long.BYTES, outageNs, LITTLE_ENDIAN);
    }

    /** Adds a branch id to that payload. */
    public static void encodeBranch(final MutableDirectBuffer payload, final long branchId)
    {
        payload.putLong(LENGTH, branchId, LITTLE_ENDIAN);
    }

    /** The branch id in an entry of type {@link EntryType#NO_OP}; 0 if it has none. */
    public static long branchIdOf(final EntryCursor entry)
    {
        return entry.bodyLength() < LENGTH_WITH_BRANCH ?
            0 : entry.buffer().getLong(entry.bodyOffset() + LENGTH, LITTLE_ENDIAN);
    }

    /** The record in the present entry of a cursor; null if it has none. */
    public static ClockRecord of(final EntryCursor entry)
    {
        final DirectBuffer buffer = entry.buffer();
        return EntryType.NO_OP != entry.type() || entry.bodyLength() < LENGTH ? null : new ClockRecord(
            entry.index(), entry.clusterTimeNs(), buffer.getLong(entry.bodyOffset(), LITTLE_ENDIAN),
            buffer.getLong(entry.bodyOffset() + Long.BYTES, LITTLE_ENDIAN));
    }

    /** What is left of an offset after some time. */
    public static long remainderOf(final long offsetNs, final long elapsedNs)
    {
        final long slewNs = Math.max(0, elapsedNs) / SLEW;
        return offsetNs - Math.clamp(offsetNs, -slewNs, slewNs);
    }

    /** The time of day at a cluster time, unless a later record lies before that. */
    public long timeOfDayNs(final long clusterTimeNs)
    {
        return clusterTimeNs + remainderOf(offsetNs, clusterTimeNs - timeNs);
    }

    /** Whether the leader did not know the time before this entry. */
    public boolean isAfterOutage()
    {
        return 0 != outageNs;
    }
}
