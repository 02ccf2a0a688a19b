package io.ukehi.internal.statemachine;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.ukehi.internal.protocol.Histories;
import io.ukehi.internal.raft.ClockRecord;
import io.ukehi.internal.raft.EntryCursor;
import org.agrona.DirectBuffer;
import org.agrona.collections.LongArrayList;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The entries at which the log has gone on after a possible loss: see {@link Histories}. A reader that has come by
 * another way to such an index has got entries that the cluster no longer has. The list is part of the replicated
 * state, but of no digest. Duty-cycle thread.
 */
public final class Branches
{
    public static final long NEVER_LEFT = Long.MAX_VALUE;

    /** The end of a branch that this log has not had, or not yet. It lies before every position. */
    public static final long UNKNOWN = -1;

    /** Most branches that are kept. A reader that has missed more of them is told of another history. */
    private static final int LIMIT = 64;

    private final LongArrayList indexes = new LongArrayList();
    private final LongArrayList ids = new LongArrayList();

    /** Applies an entry without a command. */
    void onEntry(final EntryCursor entry)
    {
        final long id = ClockRecord.branchIdOf(entry);
        if (0 != id)
        {
            add(entry.index(), id);
        }
    }

    private void add(final long index, final long id)
    {
        if (LIMIT == ids.size())
        {
            indexes.removeAt(0);
            ids.removeAt(0);
        }
        indexes.addLong(index);
        ids.addLong(id);
    }

    /** The id of the branch on which an entry lies; 0 before the first branch. */
    public long idAt(final long index)
    {
        int place = ids.size() - 1;
        while (place >= 0 && indexes.getLong(place) > index)
        {
            place--;
        }
        return place < 0 ? 0 : ids.getLong(place);
    }

    /**
     * The first entry that no longer lies on the branch with an id.
     *
     * @return {@link #NEVER_LEFT} for the newest branch, or {@link #UNKNOWN}.
     */
    public long endOf(final long id)
    {
        if (0 == id ? LIMIT == ids.size() : !ids.containsLong(id))
        {
            return UNKNOWN;
        }
        final int next = ids.indexOf(id) + 1;
        return next < ids.size() ? indexes.getLong(next) : NEVER_LEFT;
    }

    /** The first entry of the next branch after an entry; {@link #NEVER_LEFT} if there is none. */
    public long nextAfter(final long index)
    {
        long next = NEVER_LEFT;
        for (int place = ids.size() - 1; place >= 0 && indexes.getLong(place) > index; place--)
        {
            next = indexes.getLong(place);
        }
        return next;
    }

    /** The first entry of the newest branch; 0 if there is none. */
    public long newestIndex()
    {
        return ids.isEmpty() ? 0 : indexes.getLong(ids.size() - 1);
    }

    /** The content of a snapshot's record: the index and the id of each branch. It is empty if there is none. */
    public DirectBuffer toRecord()
    {
        final UnsafeBuffer record = new UnsafeBuffer(new byte[2 * Long.BYTES * ids.size()]);
        for (int i = 0; i < ids.size(); i++)
        {
            record.putLong(2 * Long.BYTES * i, indexes.getLong(i), LITTLE_ENDIAN);
            record.putLong(2 * Long.BYTES * i + Long.BYTES, ids.getLong(i), LITTLE_ENDIAN);
        }
        return record;
    }

    /** Takes the branches from the result of {@link #toRecord()}. They include those that this member knew before. */
    public void load(final DirectBuffer buffer, final int offset, final int length)
    {
        indexes.clear();
        ids.clear();
        for (int at = offset; at < offset + length; at += 2 * Long.BYTES)
        {
            add(buffer.getLong(at, LITTLE_ENDIAN), buffer.getLong(at + Long.BYTES, LITTLE_ENDIAN));
        }
    }
}
