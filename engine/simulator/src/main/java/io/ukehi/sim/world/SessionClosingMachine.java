package io.ukehi.sim.world;

import io.ukehi.sim.FaultKind;
import io.ukehi.sim.environment.WrappedMachine;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.StateMachine;
import org.agrona.DirectBuffer;

/**
 * A state machine that closes each new session during maintenance, and now and then one that has sent a command. The
 * first node that applies an entry decides for all.
 */
final class SessionClosingMachine extends WrappedMachine
{
    private final SimWorld world;

    SessionClosingMachine(final StateMachine machine, final SimWorld world)
    {
        super(machine);
        this.world = world;
    }

    @Override
    public void onSessionOpened(final long sessionId, final long clusterTimeNs)
    {
        machine.onSessionOpened(sessionId, clusterTimeNs);
        if (world.users().shutsOut(sessionId, true))
        {
            services.close(sessionId);
        }
    }

    @Override
    public void onCommand(
        final CommandHeader header, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        machine.onCommand(header, buffer, offset, length, reply);
        if (header.sessionId() > 0 && world.users().shutsOut(header.index(), false))
        {
            world.blocks().onApplied(FaultKind.CLOSE_IN_BLOCK, header.index());
            services.close(header.sessionId());
        }
    }
}
