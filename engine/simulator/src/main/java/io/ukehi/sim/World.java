package io.ukehi.sim;

import io.ukehi.sim.world.SimWorld;

/**
 * Runs one seed of the large simulation: a cluster with its clients and faults. The seed determines every event
 * exactly, so this class can replay a failure that {@link Simulate} has reported.
 */
public final class World
{
    /** Receives a line of text for every event. */
    public interface Trace
    {
        /** @param text what happens. */
        void line(String text);
    }

    private final SimWorld world;

    /** A world whose nodes replicate the key-value store. */
    public World(final long seed, final Trace trace)
    {
        this(seed, trace, null);
    }

    /**
     * A world whose nodes replicate a state machine of your own.
     *
     * @param trace       receives every event; may be null.
     * @param application null for the key-value store.
     */
    public World(final long seed, final Trace trace, final SimApplication application)
    {
        world = new SimWorld(seed, null == trace ? null : trace::line, application);
    }

    /**
     * Runs this many events with faults, then ends the faults and checks that the cluster works.
     *
     * @throws Violation if a rule is broken.
     */
    public void run(final long maxEvents)
    {
        world.run(maxEvents);
    }

    public long seed()
    {
        return world.seed();
    }

    /** The number of events so far. */
    public long events()
    {
        return world.events();
    }

    /** A hash of everything that has happened. */
    public long digest()
    {
        return world.digest();
    }

    /** How often each fault was met, by {@link FaultKind}'s ordinal. */
    public long[] hits()
    {
        return world.hits();
    }

    /** Whether the history was too tangled to be judged. */
    public boolean isUndecided()
    {
        return world.isUndecided();
    }

    /** The number of entries that were committed. */
    public long committed()
    {
        return world.committed();
    }

    /** A readable description of the cluster, for a failure. */
    public String describe()
    {
        return world.describe();
    }
}
