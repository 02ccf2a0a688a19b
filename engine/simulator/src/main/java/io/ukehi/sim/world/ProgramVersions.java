package io.ukehi.sim.world;

import io.ukehi.internal.consensus.RulesControl;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.sim.FaultKind;
import io.ukehi.sim.SimRandom;
import io.ukehi.sim.environment.Rule;
import io.ukehi.sim.environment.WrappedMachine;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.StateMachine;
import java.util.Arrays;
import java.util.BitSet;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2LongHashMap;

/**
 * A rolling upgrade that never ends: a node comes back with the program that it had or with the next one, and each
 * program knows one more state machine version. Every node must apply a command with the same version, and know that
 * version.
 */
final class ProgramVersions
{
    private static final int NEWEST = 5;
    private static final double UPGRADE_RATE = 0.3;

    private final Dialect dialect;
    private final int[] programs;
    /** State machine version with which the command at an index was applied. */
    private final Long2LongHashMap versionAt = new Long2LongHashMap(-1);
    /** Highest version that an operator has heard of, and that each program knows which is started. */
    private int inForce;
    /** The versions that an operator has asked for. */
    private final BitSet raised = new BitSet();

    ProgramVersions(final Dialect dialect, final int size)
    {
        this.dialect = dialect;
        programs = new int[size + 1];
    }

    /** The state machine of the program that a node starts. */
    StateMachine start(final int id, final SimRandom random)
    {
        final boolean isUpgrade = random.chance(UPGRADE_RATE) && programs[id] < NEWEST;
        programs[id] = Math.max(inForce, programs[id] + (isUpgrade ? 1 : 0));
        final int known = programs[id];
        return new Program(id, dialect.newStateMachine(), known);
    }

    /** The state machine of a program that knows the version in force, and no later one. */
    StateMachine startCurrent()
    {
        return new Program(0, dialect.newStateMachine(), inForce);
    }

    /** An operator holds, releases or raises the version. */
    void order(final SimNode node, final SimRandom random)
    {
        final RulesControl rules = node.raft().rules();
        try
        {
            final long index = switch (random.nextInt(4))
            {
                case 0 -> rules.release();
                case 1 -> raise(rules, Math.max(0, rules.inForce() + random.between(-1, 2)));
                default -> rules.hold();
            };
            if (index > 0)
            {
                node.world().hit(FaultKind.VERSION_ORDER);
            }
        }
        catch (final IllegalArgumentException refusal)
        {
            node.world().say(refusal.getMessage());
        }
    }

    private long raise(final RulesControl rules, final int version)
    {
        raised.set(version);
        return rules.raise(version);
    }

    /** The state machine of a program that knows some versions. */
    private final class Program extends WrappedMachine
    {
        private final int id;
        private final int known;
        private int inForceHere;

        Program(final int id, final StateMachine machine, final int known)
        {
            super(machine);
            this.id = id;
            this.known = known;
        }

        @Override
        public int rulesVersion()
        {
            return known;
        }

        @Override
        public void onRulesVersion(final int version)
        {
            Rule.check(version <= known, "a program knows the version that it uses", id, version);
            Rule.check(version > inForceHere, "the state machine version never falls", id, version);
            inForceHere = version;
            inForce = Math.max(inForce, version);
            super.onRulesVersion(version);
        }

        @Override
        public void onCommand(
            final CommandHeader header,
            final DirectBuffer buffer,
            final int offset,
            final int length,
            final Reply reply)
        {
            Rule.check(
                inForceHere == header.rulesVersion(), "a command names the version in force", id, header.index());
            final long before = versionAt.put(header.index(), inForceHere);
            Rule.check(before < 0 || before == inForceHere,
                "all use the same version at the same index", id, header.index());
            super.onCommand(header, buffer, offset, length, reply);
        }
    }

    /**
     * A configuration is in a log. If it is the first with this version, all its members know it. Somebody who joins
     * later may not, and neither may the minority without which a cluster begins.
     */
    void onConfiguration(final Configuration before, final Configuration configuration)
    {
        final int version = configuration.rulesVersion();
        if (null == before)
        {
            final long count = Arrays.stream(configuration.voters()).filter(id -> programs[id] >= version).count();
            Rule.check(2 * count > configuration.voters().length,
                "a version begins when all members know it", (int)count, version);
        }
        else if (version > before.rulesVersion())
        {
            Rule.check(!before.isRulesHeld() || !configuration.isRulesHeld() || raised.get(version),
                "only an operator raises a version that is held", 0, version);
            for (final int id : configuration.members())
            {
                Rule.check(programs[id] >= version, "a version begins when all members know it", id, version);
            }
        }
    }

    /** A node ends, because the operator has added it with a program that is too old. */
    void onTooOld(final int id, final int version)
    {
        Rule.check(programs[id] < version, "a program ends only if it does not know the version", id, version);
        inForce = Math.max(inForce, version);
    }
}
