package io.ukehi.table;

import io.ukehi.statemachine.SnapshotTask;
import io.ukehi.statemachine.SnapshotWriter;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** Takes a snapshot in slices of bytes. Like the engine, it may take a part of a record and the rest later. */
final class SlicedSnapshot implements SnapshotWriter
{
    final List<byte[]> records = new ArrayList<>();
    final SnapshotTask task;
    private byte[] record;
    private int position;
    private int room;

    SlicedSnapshot(final TableMachine machine)
    {
        task = machine.onTakeSnapshot();
    }

    /** Returns whether the snapshot is complete. */
    boolean writeSlice(final int length)
    {
        room = length;
        return task.doWork(this);
    }

    /** Writes the rest, and returns the number of cycles that this takes. */
    int complete()
    {
        int cycles = 1;
        while (!writeSlice(Integer.MAX_VALUE))
        {
            cycles++;
        }
        task.close();
        return cycles;
    }

    @Override
    public boolean write(final DirectBuffer buffer, final int offset, final int length)
    {
        record = null == record ? new byte[length] : record;
        assertEquals(record.length, length, "the same record is offered again");
        final int part = Math.min(room, length - position);
        buffer.getBytes(offset + position, record, position, part);
        position += part;
        room -= part;
        if (position < length)
        {
            return false;
        }
        records.add(record);
        record = null;
        position = 0;
        return true;
    }
}
