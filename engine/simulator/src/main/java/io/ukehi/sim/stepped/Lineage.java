package io.ukehi.sim.stepped;

import io.ukehi.sim.SimRandom;
import java.util.BitSet;

/**
 * A state of the {@code Ledger} or the {@code Accounts}, as the list of all calls that have changed it. Two states are
 * equal if their hashes are, and states that have parted never meet again.
 *
 * @param before null for the empty state.
 * @param index  of the entry of the last call.
 * @param call   its number within that entry, or the number of its command.
 * @param fee    that it has charged, or 0.
 * @param calls  hash of all calls, which the ledger keeps in a table.
 * @param fees   hash of all fees, which it keeps in another one.
 */
public record Lineage(Lineage before, long index, int call, int fee, long calls, long fees)
{
    public static final Lineage EMPTY = new Lineage(null, 0, 0, 0, 0, 0);

    public Lineage plus(final long atIndex, final int number, final int charged)
    {
        return new Lineage(this, atIndex, number, charged, SimRandom.mix(calls + 64 * atIndex + number),
            0 == charged ? fees : SimRandom.mix(fees + 64 * atIndex + charged));
    }

    /** The state as it was after an entry. */
    public Lineage at(final long atIndex)
    {
        Lineage state = this;
        while (state.index > atIndex)
        {
            state = state.before;
        }
        return state;
    }

    public boolean isSame(final Lineage other)
    {
        return calls == other.calls && fees == other.fees;
    }

    /** Whether one of these calls of an entry has changed the state. */
    public boolean hasAny(final long atIndex, final BitSet numbers)
    {
        final Lineage last = at(atIndex);
        return last.index == atIndex && (numbers.get(last.call) || last.before.hasAny(atIndex, numbers));
    }

    /** The first entry after which the states differ; 0 if they are equal. */
    public long partsFrom(final Lineage other)
    {
        long parted = 0;
        for (Lineage a = this, b = other; !a.isSame(b); a = a.at(parted - 1), b = b.at(parted - 1))
        {
            parted = Math.max(a.index, b.index);
        }
        return parted;
    }

    @Override
    public String toString()
    {
        return "state of entry " + index;
    }
}
