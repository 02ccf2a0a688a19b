package io.ukehi.sim;

import io.ukehi.sim.environment.Simulation;
import io.ukehi.sim.scenario.archives.Archives;
import io.ukehi.sim.scenario.disasters.Disasters;
import io.ukehi.sim.scenario.histories.Histories;
import io.ukehi.sim.scenario.mixups.MixUps;
import io.ukehi.sim.scenario.overloads.Laggards;
import io.ukehi.sim.scenario.overloads.Overloads;
import io.ukehi.sim.scenario.overloads.TimerFloods;
import io.ukehi.sim.scenario.procedures.Procedures;
import io.ukehi.sim.scenario.reboots.Reboots;
import io.ukehi.sim.scenario.restores.Restores;
import io.ukehi.sim.scenario.sizes.Sizes;
import io.ukehi.sim.scenario.successions.Successions;
import io.ukehi.sim.scenario.upgrades.Upgrades;
import java.util.List;
import java.util.Locale;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/**
 * The simulations that a seed runs after its {@link World}, in that order. The expensive ones run for only a share of
 * the seeds.
 */
enum SmallSimulation
{
    RESTORES(Restores::new),
    UPGRADES(Upgrades::new),
    PROCEDURES(Procedures::new),
    REBOOTS(Reboots::new, 10, 0),
    ARCHIVES(Archives::new, 50, 25),
    HISTORIES(Histories::new, 10, 3),
    OVERLOADS(Overloads::new),
    DISASTERS(Disasters::new, 4, 1),
    SIZES(Sizes::new, 4, 2),
    SUCCESSIONS(Successions::new, 4, 3),
    MIX_UPS(MixUps::new),
    LAGGARDS(Laggards::new, 4, 0),
    TIMER_FLOODS(TimerFloods::new, 10, 7);

    private final LongFunction<Simulation> factory;
    private final int seedsPerRun;
    private final int remainder;

    SmallSimulation(final LongFunction<Simulation> factory)
    {
        this(factory, 1, 0);
    }

    /** A seed runs the simulation if a division by {@code seedsPerRun} leaves this remainder. */
    SmallSimulation(final LongFunction<Simulation> factory, final int seedsPerRun, final int remainder)
    {
        this.factory = factory;
        this.seedsPerRun = seedsPerRun;
        this.remainder = remainder;
    }

    /** The simulations that a seed runs. */
    static List<SmallSimulation> ofSeed(final long seed)
    {
        return Stream.of(values()).filter(kind -> kind.runsFor(seed)).toList();
    }

    /** @param name as {@link #toString()} returns it. */
    static SmallSimulation named(final String name)
    {
        return valueOf(name.toUpperCase(Locale.ROOT).replace('-', '_'));
    }

    boolean runsFor(final long seed)
    {
        return remainder == seed % seedsPerRun;
    }

    Simulation create(final long seed)
    {
        return factory.apply(seed);
    }

    /** The name in digests, options and planted faults, such as {@code mix-ups}. */
    @Override
    public String toString()
    {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
