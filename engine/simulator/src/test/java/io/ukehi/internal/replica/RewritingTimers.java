package io.ukehi.internal.replica;

import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.table.BufferTable;
import io.ukehi.table.RefusedException;
import io.ukehi.table.TableMachine;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A command fills the tables almost to their capacity, and sets a timer for each row that rewrites it. */
final class RewritingTimers extends TableMachine
{
    static final int ROWS = 40;

    /** The entry of each timer that has fired. */
    final List<Long> firedAt = new ArrayList<>();
    /** How many timers had fired at each query. */
    final List<Integer> queried = new ArrayList<>();
    int firedWithoutRoom;
    /** The first timer closes this session, unless it is 0. */
    private long sessionId;

    private final BufferTable rows = table(1);
    private final UnsafeBuffer row = new UnsafeBuffer(new byte[1000]);

    RewritingTimers()
    {
        super(ROWS * 1200L);
    }

    @Override
    protected void apply(
        final CommandHeader header, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        for (int i = 0; i < ROWS; i++)
        {
            write(i, header);
            services().schedule(i, header.clusterTimeNs() + 10_000_000);
        }
    }

    @Override
    protected void applyTimer(final CommandHeader header, final long timerId)
    {
        if (firedAt.isEmpty() && 0 != sessionId)
        {
            services().close(sessionId);
        }
        firedAt.add(header.index());
        firedWithoutRoom += isAppliedDuringSnapshot() ? 0 : 1;
        write(ROWS - 1 - timerId, header);
    }

    @Override
    protected void applySessionOpened(final long openedId, final long clusterTimeNs)
    {
        sessionId = openedId;
    }

    private void write(final long key, final CommandHeader header)
    {
        row.putLong(0, key);
        row.putLong(Long.BYTES, header.index());
        rows.put(row, 0, Long.BYTES, row, Long.BYTES, row.capacity() - Long.BYTES);
    }

    @Override
    protected boolean query(
        final long index, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        return queried.add(firedAt.size());
    }

    @Override
    protected void onRefused(
        final RefusedException refusal, final CommandHeader header, final DirectBuffer buffer, final int offset,
        final int length, final Reply reply)
    {
        throw new AssertionError(refusal);
    }
}
