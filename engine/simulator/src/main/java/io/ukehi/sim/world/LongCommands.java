package io.ukehi.sim.world;

import io.ukehi.sim.FaultKind;
import io.ukehi.sim.SimRandom;
import io.ukehi.sim.environment.Rule;

/** Some commands take long on every member that applies them. */
final class LongCommands
{
    private final SimWorld world;
    private final SimRandom random;
    private int count;
    private long lengthNs;
    /** The first of them once it is applied, and an entry before it. */
    private long firstIndex;
    private long quickIndex;
    /** Leaders elected so far, and before the first of them was applied. */
    private long leaders;
    private long leadersBefore;

    LongCommands(final SimWorld world, final SimRandom random)
    {
        this.world = world;
        this.random = random;
    }

    /** The next commands to be committed take so long each, on every member that applies them. */
    void begin(final int newCount, final long newLengthNs)
    {
        firstIndex = 0;
        quickIndex = world.invariants().committedIndex();
        count = newCount;
        lengthNs = newLengthNs;
    }

    /** A node has applied a command. */
    void onApplied(final SimNode node, final long index)
    {
        if (0 == firstIndex && index > quickIndex)
        {
            firstIndex = index;
            leadersBefore = leaders;
        }
        if (firstIndex > 0 && index >= firstIndex && index < firstIndex + count)
        {
            // Not as long on each member. There may be several in one cycle.
            final long lessNs = random.nextLong(1 + Math.min(lengthNs / 8, 4 * world.settings().heartbeatNs));
            world.processes().standStill(
                node, Math.max(0, node.pausedUntilNs - world.timeNs()) + lengthNs - lessNs, FaultKind.LONG_COMMAND);
        }
    }

    void end()
    {
        count = 0;
    }

    void onLeader()
    {
        leaders++;
    }

    /** How long they take together. */
    long allNs()
    {
        return count * lengthNs;
    }

    /** A leader may lose office over the first of them. The next one has the others apply them at the same time. */
    void check()
    {
        Rule.check(leaders - leadersBefore <= 1,
            "commands that take long on every member change the leader at most once", 0, firstIndex);
    }
}
