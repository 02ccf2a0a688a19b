package io.ukehi.sim.world;

import io.ukehi.internal.checks.CheckPolicy;
import io.ukehi.sim.SimRandom;

/**
 * A seed's settings for checks and failing commands. Both need entries of their own, so a cluster whose terms have very
 * few tokens does without them.
 *
 * @param failureRate how often a command throws on all nodes.
 * @param unchecked   the nodes whose checks are off: a bit for each, by its id.
 */
record CheckSettings(double failureRate, long intervalNs, int unchecked)
{
    static CheckSettings of(final SimSettings settings, final SimRandom random)
    {
        return !settings.hasLastingTerms() ? new CheckSettings(0, 0, 0) : new CheckSettings(
            random.rate(3, 0.05), random.between(settings.heartbeatNs, 10 * settings.electionMinNs),
            0 == random.nextInt(4) ? random.nextInt() : 0);
    }

    CheckPolicy policyOf(final int id)
    {
        return 0 == (unchecked >> id & 1) ? CheckPolicy.every(intervalNs) : CheckPolicy.OFF;
    }
}
