package io.ukehi.sim.world;

import io.ukehi.sim.FaultKind;
import io.ukehi.sim.environment.WrappedMachine;
import io.ukehi.statemachine.Callback;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.StateMachine;
import org.agrona.DirectBuffer;

/** Throws on all nodes at the commands that the {@link Workload} or the {@link Users} doom, which fail alone. */
final class FailingMachine extends WrappedMachine
{
    private final SimWorld world;
    /** Any other exception may be a violation, and must end the run. */
    private boolean isPlanned;

    FailingMachine(final StateMachine machine, final SimWorld world)
    {
        super(machine);
        this.world = world;
    }

    @Override
    public void onCommand(
        final CommandHeader header, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        if (header.sessionId() < 0 ? world.workload().isDoomed((int)header.correlationId()) :
            header.sessionId() > 0 && world.users().dooms(world.calls().of(header), header.index()))
        {
            world.blocks().onApplied(FaultKind.FAILURE_IN_BLOCK, header.index());
            isPlanned = true;
            world.hit(FaultKind.COMMAND_THROWS);
            throw new IllegalStateException("the command is doomed");
        }
        super.onCommand(header, buffer, offset, length, reply);
    }

    @Override
    public void onSkipped(final CommandHeader header, final Callback callback, final long id)
    {
        world.blocks().onApplied(FaultKind.SKIP_IN_BLOCK, header.index());
        super.onSkipped(header, callback, id);
    }

    @Override
    public boolean undoCallback()
    {
        final boolean isUndone = isPlanned;
        isPlanned = false;
        return isUndone;
    }
}
