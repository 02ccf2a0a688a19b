package io.ukehi.sim.environment;

import io.ukehi.internal.observe.Lookahead;
import io.ukehi.internal.statemachine.ForwardingServices;
import io.ukehi.statemachine.Services;

/** Passes each call on to other services. Subclasses decide about new timers. */
public abstract class WrappedServices extends ForwardingServices
{
    protected final Services services;

    protected WrappedServices(final Services services)
    {
        super(services);
        this.services = services;
    }

    /** The engine does not look ahead for a wrapped state machine. */
    @Override
    public final void lookAheadWith(final Lookahead lookahead)
    {
    }
}
