package io.ukehi.sim.environment;

import io.ukehi.internal.replica.Replica;

/** A member of any simulation, as the observers in its state machine see it. */
public interface RunningMember
{
    int id();

    /** Null while the member is down. */
    Replica replica();
}
