package io.ukehi.sim.scenario.procedures;

import io.ukehi.sim.SimRandom;
import io.ukehi.sim.Violation;
import io.ukehi.sim.stepped.Lineage;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.ForwardingStateMachine;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.TableDigests;
import io.ukehi.table.BufferTable;
import io.ukehi.table.RefusedException;
import io.ukehi.table.TableMachine;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The state machine of {@link Procedures}. A command has a number, and is charged a fee, which is its reply. The state
 * is a hash that stands for a {@link Lineage}, and some rows that make snapshots long.
 */
final class Accounts extends TableMachine
{
    static final int ROW_LENGTH = 200;

    private static final int OTHER_FEE = 100;

    /** Where the bugs of a build are. */
    enum Site
    {
        MACHINE, WRAPPER_BEFORE, WRAPPER_AFTER
    }

    /**
     * One build of the program.
     *
     * @param bugs      where it throws, by the numbers of the commands.
     * @param otherFees the commands for which it charges more than the first build has.
     */
    record Build(int version, Map<Integer, Site> bugs, Set<Integer> otherFees)
    {
        static final Build FIRST = new Build(0, Map.of(), Set.of());

        Build withVersion(final int newVersion)
        {
            return new Build(newVersion, bugs, otherFees);
        }

        /** @param site null to correct the bug. */
        Build withBug(final int number, final Site site)
        {
            final Map<Integer, Site> all = new TreeMap<>(bugs);
            all.compute(number, (ignore, before) -> site);
            return new Build(version, all, otherFees);
        }

        /** Charges the other one of the two fees for these commands. */
        Build withOtherFees(final Collection<Integer> numbers)
        {
            final Set<Integer> all = new TreeSet<>(otherFees);
            numbers.stream().filter(number -> !all.remove(number)).toList().forEach(all::add);
            return new Build(version, bugs, all);
        }

        @Override
        public String toString()
        {
            return "version " + version + ", bugs " + bugs + ", " + otherFees.size() + " other fees";
        }
    }

    private final Procedures world;
    private final Build build;
    private final BufferTable hashes = table(1);
    private final BufferTable rows = table(2);
    private final UnsafeBuffer key = new UnsafeBuffer(new byte[1]);
    private final UnsafeBuffer value = new UnsafeBuffer(new byte[ROW_LENGTH]);

    Accounts(final Procedures world, final Build build)
    {
        super(1024 * 1024);
        this.world = world;
        this.build = build;
    }

    @Override
    public int rulesVersion()
    {
        return build.version;
    }

    @Override
    protected boolean failsAlone()
    {
        return world.has(Feature.FAILS_ALONE);
    }

    /** All commands that have led to the present state. */
    Lineage lineage()
    {
        key.putByte(0, (byte)0);
        value.putLong(0, 0);
        hashes.get(key, 0, 1, value, 0);
        return world.lineages.get(value.getLong(0));
    }

    @Override
    protected void apply(
        final CommandHeader header, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        final int number = buffer.getInt(offset);
        final int fee = 1 + header.rulesVersion() + (build.otherFees.contains(number) ? OTHER_FEE : 0);
        final Lineage next = lineage().plus(header.index(), number, fee);
        final long hash = next.calls() ^ SimRandom.mix(next.fees());
        world.lineages.putIfAbsent(hash, next);
        value.putLong(0, hash);
        hashes.put(key, 0, 1, value, 0, Long.BYTES);
        key.putByte(0, (byte)(number % world.rowCount));
        rows.put(key, 0, 1, value, 0, ROW_LENGTH);
        reply.put(new byte[]{(byte)fee});
        throwIfBug(number, Site.MACHINE);
    }

    private void throwIfBug(final int number, final Site site)
    {
        if (site == build.bugs.get(number))
        {
            if (Site.MACHINE != site)
            {
                world.onUsed(Feature.WRAPPER);
            }
            throw new IllegalStateException("a planned bug at command " + number);
        }
    }

    @Override
    protected void onRefused(
        final RefusedException refusal, final CommandHeader header, final DirectBuffer buffer, final int offset,
        final int length, final Reply reply)
    {
        throw world.fail(new Violation("the accounts have room for their rows: at " + header.index()));
    }

    /** What the engine runs. */
    final class Wrapper extends ForwardingStateMachine
    {
        Wrapper()
        {
            super(Accounts.this);
        }

        Accounts accounts()
        {
            return Accounts.this;
        }

        @Override
        public void onCommand(
            final CommandHeader header, final DirectBuffer buffer, final int offset, final int length,
            final Reply reply)
        {
            throwIfBug(buffer.getInt(offset), Site.WRAPPER_BEFORE);
            super.onCommand(header, buffer, offset, length, reply);
            throwIfBug(buffer.getInt(offset), Site.WRAPPER_AFTER);
        }

        @Override
        public long stateDigest()
        {
            return world.has(Feature.NO_DIGEST) ? 0 : super.stateDigest();
        }

        @Override
        public void tableDigests(final TableDigests digests)
        {
            if (!world.has(Feature.NO_DIGEST))
            {
                super.tableDigests(digests);
            }
        }
    }
}
