package io.ukehi.sim.world;

import io.ukehi.sim.environment.Rule;
import io.ukehi.sim.environment.WrappedMachine;
import io.ukehi.sim.environment.WrappedServices;
import io.ukehi.statemachine.Services;
import io.ukehi.statemachine.StateMachine;

/**
 * Checks that a node refuses a timer exactly at the limit that the committed log has at this entry. All nodes are
 * compared with the same log, so they also agree with each other.
 */
final class CheckedTimerLimit extends WrappedMachine
{
    private final SimNode node;

    CheckedTimerLimit(final StateMachine machine, final SimNode node)
    {
        super(machine);
        this.node = node;
    }

    @Override
    public void onStart(final Services ofEngine)
    {
        super.onStart(new WrappedServices(ofEngine)
        {
            @Override
            public boolean schedule(final long timerId, final long deadlineNs)
            {
                final long before = node.replica().timerCount();
                final boolean isSet = services.schedule(timerId, deadlineNs);
                final int limit = node.world().members().agreedAt(node.replica().appliedIndex()).timerLimit();
                Rule.check(before < limit || before == node.replica().timerCount(),
                    "no timer is added beyond the agreed limit", node.id(), before);
                Rule.check(before >= limit || isSet,
                    "no timer is refused below the agreed limit", node.id(), before);
                return isSet;
            }
        });
    }
}
