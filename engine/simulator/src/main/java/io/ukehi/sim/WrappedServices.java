package io.ukehi.sim;

import io.ukehi.internal.observe.Lookahead;
import io.ukehi.internal.statemachine.ForwardingServices;
import io.ukehi.statemachine.Services;

/** Passes each call on to other services. Subclasses decide about new timers. */
abstract class WrappedServices extends ForwardingServices
{
    final Services services;

    WrappedServices(final Services services)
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
