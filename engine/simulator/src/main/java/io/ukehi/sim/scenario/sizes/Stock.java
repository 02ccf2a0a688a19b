package io.ukehi.sim.scenario.sizes;

import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.statemachine.SnapshotTask;
import io.ukehi.statemachine.StateMachine;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** The state machine of {@link Sizes}: a number of units up to the agreed limit. A command's last byte changes it. */
final class Stock implements StateMachine
{
    /** Bytes of a unit, and of each reply. */
    static final int UNIT = 1024;

    private final UnsafeBuffer padding = new UnsafeBuffer(new byte[UNIT]);
    private final long capacity;
    private final int writtenPercent;
    private long limit;
    private long units;

    Stock(final long capacity, final int writtenPercent)
    {
        this.capacity = capacity;
        this.writtenPercent = writtenPercent;
    }

    @Override
    public void onCommand(
        final CommandHeader header, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        units = Math.clamp(units + buffer.getByte(offset + length - 1), 0, Math.max(units, limit / UNIT));
        reply.put(padding, 0, UNIT);
    }

    @Override
    public long stateCapacity()
    {
        return capacity;
    }

    @Override
    public void onStateLimit(final long maxBytes)
    {
        limit = maxBytes;
    }

    @Override
    public long stateSize()
    {
        return units * UNIT;
    }

    @Override
    public long stateDigest()
    {
        return units + 1;
    }

    @Override
    public boolean isAppliedDuringSnapshot()
    {
        return true;
    }

    @Override
    public SnapshotTask onTakeSnapshot()
    {
        final UnsafeBuffer record = new UnsafeBuffer(new byte[UNIT]);
        record.putLong(0, units);
        final long[] left = {1 + units * writtenPercent / 100};
        return writer ->
        {
            while (left[0] > 0 && writer.write(record, 0, UNIT))
            {
                left[0]--;
            }
            return 0 == left[0];
        };
    }

    @Override
    public SnapshotLoader onLoadSnapshot()
    {
        return (buffer, offset, length) -> units = buffer.getLong(offset);
    }
}
