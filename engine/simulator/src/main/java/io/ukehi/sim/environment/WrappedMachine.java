package io.ukehi.sim.environment;

import io.ukehi.statemachine.ForwardingStateMachine;
import io.ukehi.statemachine.Services;
import io.ukehi.statemachine.StateMachine;

/** A wrapper that keeps the engine's services, because its subclasses use them too. */
public abstract class WrappedMachine extends ForwardingStateMachine
{
    protected final StateMachine machine;
    /** Null before the start. */
    protected Services services;

    protected WrappedMachine(final StateMachine machine)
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
