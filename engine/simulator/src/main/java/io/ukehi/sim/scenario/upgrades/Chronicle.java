package io.ukehi.sim.scenario.upgrades;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.ukehi.internal.os.DirectBuffers;
import io.ukehi.internal.protocol.EntryType;
import io.ukehi.internal.raft.EntryCursor;
import io.ukehi.sim.environment.Rule;
import io.ukehi.sim.stepped.Lineage;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.agrona.DirectBuffer;

/**
 * What the members of {@link Upgrades} have really done, and what their logs record about it. It reads the bytes of the
 * entries, and uses nothing that the engine keeps for its checks.
 */
final class Chronicle
{
    private static final int CALLS_OFFSET = Long.BYTES + Integer.BYTES;

    /**
     * An entry that records a result or a failure.
     *
     * @param index of the check, or of the entry that has failed.
     * @param state of a result; null if it is blank, and for a failure.
     * @param calls of a failure; null for a result.
     */
    record Finding(long position, long term, long index, Lineage state, BitSet calls)
    {
        boolean isResult()
        {
            return null == calls;
        }

        /** Whether a ledger has applied the entry, with another outcome. */
        boolean contradicts(final Ledger ledger)
        {
            return ledger.hasApplied(index) && (!isResult() ? !calls.equals(ledger.failed.get(index)) :
                null != state && !state.isSame(ledger.state.at(index)));
        }
    }

    /** A member has had a state at a check, by its hashes, or has seen these calls of an entry fail. */
    private record Outcome(long index, long calls, long fees, BitSet failed)
    {
    }

    final Map<Long, Lineage> statesByDigest = new HashMap<>();
    /** The committed failures, by the entries that have failed. */
    final TreeMap<Long, Finding> failures = new TreeMap<>();
    /** The last committed result that is not blank. */
    Finding result = new Finding(0, 0, 0, Lineage.EMPTY, null);
    /** Whether the operator has changed the past on purpose since that result. */
    boolean isRewritten;

    private final int size;
    private final Map<Outcome, BitSet> witnesses = new HashMap<>();
    private long committedPosition;

    Chronicle(final int size)
    {
        this.size = size;
    }

    /** The members that have had a state after an entry. */
    BitSet witnessesOf(final long index, final Lineage state)
    {
        return witnesses.computeIfAbsent(new Outcome(index, state.calls(), state.fees(), null), key -> new BitSet());
    }

    /** The members on which exactly these calls of an entry have failed. */
    BitSet witnessesOf(final long index, final BitSet calls)
    {
        return witnesses.computeIfAbsent(new Outcome(index, 0, 0, (BitSet)calls.clone()), key -> new BitSet());
    }

    /** Reads an entry that has come into a member's log. */
    Finding read(final int id, final EntryCursor entry)
    {
        final DirectBuffer buffer = entry.buffer();
        final int offset = entry.bodyOffset();
        final long index = buffer.getLong(offset, LITTLE_ENDIAN);
        if (EntryType.FAILURE == entry.type())
        {
            final BitSet calls = BitSet.valueOf(
                DirectBuffers.copyOf(buffer, offset + CALLS_OFFSET, entry.bodyLength() - CALLS_OFFSET));
            Rule.check(witnessesOf(index, calls).cardinality() > size / 2,
                "only a failure on a majority is recorded", id, index);
            return new Finding(entry.index(), entry.term(), index, null, calls);
        }

        final long digest = buffer.getLong(offset + Long.BYTES, LITTLE_ENDIAN);
        final Lineage state = statesByDigest.get(digest);
        Rule.check(0 == digest || null != state && witnessesOf(index, state).cardinality() > size / 2,
            "only the state of a majority is recorded", id, index);
        return new Finding(entry.index(), entry.term(), index, state, null);
    }

    /** One build must be able to do all that the committed log records. */
    void onCommitted(final int id, final Finding finding)
    {
        if (finding.position <= committedPosition)
        {
            return;
        }

        committedPosition = finding.position;
        if (!finding.isResult())
        {
            Rule.check(finding.index > result.index && null == failures.ceilingKey(finding.index),
                "no failure is recorded for an entry that is decided", id, finding.index);
            failures.put(finding.index, finding);
        }
        else if (null != finding.state)
        {
            Rule.check(isRewritten || finding.state.at(result.index).isSame(result.state),
                "a result continues the result before it", id, finding.index);
            for (final Finding failure : failures.tailMap(isRewritten ? 0 : result.index).values())
            {
                Rule.check(!finding.state.hasAny(failure.index, failure.calls),
                    "no result contains a call that has failed", id, failure.index);
            }
            result = finding;
            isRewritten = false;
        }
    }
}
