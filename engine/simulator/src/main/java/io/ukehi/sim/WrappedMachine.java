package io.ukehi.sim;

import io.ukehi.statemachine.ForwardingStateMachine;
import io.ukehi.statemachine.Services;
import io.ukehi.statemachine.StateMachine;

/** A wrapper that keeps the engine's services, because its subclasses use them too. */
abstract class WrappedMachine extends ForwardingStateMachine
{
    final StateMachine machine;
    /** Null before the start. */
    Services services;

    WrappedMachine(final StateMachine machine)
    {
        super(machine);
        this.machine = machine;
    }

    @Override
    public void onStart(final Services newServices)
    {
        services = newServices;
        machine.onStart(newServices);
    }
}
