package io.ukehi.statemachine;

import io.ukehi.internal.os.DirectBuffers;
import org.agrona.DirectBuffer;

import java.util.ArrayList;
import java.util.List;

/** Keeps records; has room for some at a time. */
public final class KeptRecords implements SnapshotWriter
{
    public final List<byte[]> records = new ArrayList<>();
    public int room;

    /** A writer that keeps nothing: it hands each record to a loader. */
    public static SnapshotWriter into(final SnapshotLoader loader)
    {
        return (buffer, offset, length) ->
        {
            loader.onRecord(buffer, offset, length);
            return true;
        };
    }

    /** Lets a task write so many records at most, and returns whether it is done. */
    public boolean write(final SnapshotTask task, final int count)
    {
        room = count;
        return task.doWork(this);
    }

    @Override
    public boolean write(final DirectBuffer buffer, final int offset, final int length)
    {
        if (0 == room)
        {
            return false;
        }
        room--;
        records.add(DirectBuffers.copyOf(buffer, offset, length));
        return true;
    }
}
