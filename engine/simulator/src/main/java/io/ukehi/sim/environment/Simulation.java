package io.ukehi.sim.environment;

import io.ukehi.sim.Violation;

/** One run of a small simulation. Its seed determines all that happens. */
public interface Simulation
{
    /** @throws Violation if a rule is broken. */
    void run();

    /** The story of the run, for a failure. */
    String describe();

    /** A hash of the details that the story leaves out, such as messages and entries. */
    long digest();
}
