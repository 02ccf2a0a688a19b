package io.ukehi.sim;

import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.StateMachine;
import org.agrona.DirectBuffer;

/** Throws at the commands that the {@link Workload} has doomed, on all nodes, and lets them fail alone. */
final class FailingMachine extends WrappedMachine
{
    private final World world;
    /** Any other exception may be a violation, and must end the run. */
    private boolean isPlanned;

    FailingMachine(final StateMachine machine, final World world)
    {
        super(machine);
        this.world = world;
    }

    @Override
    public void onCommand(
        final CommandHeader header, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        if (header.sessionId() < 0 && world.workload().isDoomed((int)header.correlationId()))
        {
            isPlanned = true;
            world.hit(FaultKind.COMMAND_THROWS);
            throw new IllegalStateException("the command is doomed");
        }
        super.onCommand(header, buffer, offset, length, reply);
    }

    @Override
    public boolean undoCallback()
    {
        final boolean isUndone = isPlanned;
        isPlanned = false;
        return isUndone;
    }
}
