package io.ukehi.sim.stepped;

import io.ukehi.sim.Violation;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.table.BufferTable;
import io.ukehi.table.RefusedException;
import io.ukehi.table.TableMachine;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The state machine of {@code Histories} and {@code Disasters}. Each command gets a unique id. The state also holds the
 * last fencing token, so that its digest differs between two clusters that have given one id to different commands.
 */
public final class Tickets extends TableMachine
{
    /** A command that was applied, with the step at which it was sent. */
    public record Ticket(long index, int step, long id)
    {
    }

    private final BufferTable lastToken = table(1);
    private final UnsafeBuffer key = new UnsafeBuffer(new byte[1]);
    private final UnsafeBuffer value = new UnsafeBuffer(new byte[Long.BYTES]);
    private final Consumer<Ticket> listener;

    public Tickets(final Consumer<Ticket> listener)
    {
        super(1024 * 1024);
        this.listener = listener;
    }

    @Override
    protected void apply(
        final CommandHeader header, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        value.putLong(0, header.fencingToken());
        lastToken.put(key, 0, 1, value, 0, Long.BYTES);
        listener.accept(new Ticket(header.index(), buffer.getInt(offset), newUniqueId()));
    }

    @Override
    protected void onRefused(
        final RefusedException refusal, final CommandHeader header, final DirectBuffer buffer, final int offset,
        final int length, final Reply reply)
    {
        throw new Violation("a ticket needs no room: at " + header.index());
    }
}
