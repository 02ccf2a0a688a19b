package io.ukehi.sim.stepped;

import io.ukehi.sim.Violation;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.table.RefusedException;
import io.ukehi.table.TableMachine;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;

/** The state machine of {@code Histories}. Each command gets a unique id. */
public final class Tickets extends TableMachine
{
    /** A command that was applied, with the step at which it was sent. */
    public record Ticket(long index, int step, long id)
    {
    }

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
