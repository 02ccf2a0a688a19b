package io.ukehi.sim.scenario.successions;

import io.ukehi.sim.Violation;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.table.BufferTable;
import io.ukehi.table.RefusedException;
import io.ukehi.table.TableMachine;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Each command is a number. The machine keeps the last one, publishes it, and replies with a unique id. */
final class Receipts extends TableMachine
{
    static final long TOPIC = 1;

    private final BufferTable table = table(1);
    private final UnsafeBuffer key = new UnsafeBuffer(new byte[1]);
    private final UnsafeBuffer id = new UnsafeBuffer(new byte[Long.BYTES]);
    private final UnsafeBuffer row = new UnsafeBuffer(new byte[Long.BYTES]);
    private final Successions world;

    Receipts(final Successions world)
    {
        super(1024 * 1024);
        this.world = world;
    }

    /** 0 before the first command. */
    long last()
    {
        return table.get(key, 0, 1, row, 0) < 0 ? 0 : row.getLong(0);
    }

    @Override
    protected void apply(
        final CommandHeader header, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        world.onApplied(last(), buffer.getLong(offset));
        table.put(key, 0, 1, buffer, offset, length);
        services().publish(TOPIC, buffer, offset, length);
        id.putLong(0, newUniqueId());
        reply.put(id, 0, Long.BYTES);
    }

    @Override
    protected void onRefused(
        final RefusedException refusal, final CommandHeader header, final DirectBuffer buffer, final int offset,
        final int length, final Reply reply)
    {
        throw new Violation("a receipt needs no room: at " + header.index());
    }
}
