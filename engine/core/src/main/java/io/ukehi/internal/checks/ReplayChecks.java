package io.ukehi.internal.checks;

import io.ukehi.internal.bounded.RecordRing;
import io.ukehi.internal.raft.DifferentStateException;
import io.ukehi.internal.raft.Digests;
import io.ukehi.internal.statemachine.CommandApplier;
import io.ukehi.internal.statemachine.EntryWatcher;
import org.agrona.DirectBuffer;

/** Compares the state of an offline replay with the results that the log records. As in a member, the state decides. */
public final class ReplayChecks implements EntryWatcher
{
    private final Digests own = new Digests();
    private final Digests result = new Digests();
    private final Digester digester;
    private final Runnable onApplied;
    private long equalIndex;
    private long passedIndex;
    private long otherRepliesIndex;

    /** @param onApplied is called after each entry. */
    public ReplayChecks(final CommandApplier applier, final Runnable onApplied)
    {
        this.onApplied = onApplied;
        digester = new Digester(applier, CheckPolicy.every(Long.MAX_VALUE), own);
        applier.watchBy(this);
    }

    /** The state is that of a snapshot. */
    public void onLoaded(final long index, final boolean hasDigest)
    {
        digester.onLoaded(hasDigest);
        equalIndex = index;
    }

    @Override
    public void onReplies(final RecordRing replies, final long first, final int count)
    {
        digester.onReplies(replies, first, count);
    }

    @Override
    public void onEntry(final long index)
    {
        onApplied.run();
    }

    @Override
    public boolean onCheck(final long index)
    {
        digester.take(index, 0);

        return true;
    }

    @Override
    public boolean onResult(final DirectBuffer buffer, final int offset, final int length)
    {
        result.read(buffer, offset, length);
        digester.onResult();
        if (result.index() != own.index() || own.isBlank() || result.isBlank())
        {
            return true;
        }
        if (own.differsInState(result))
        {
            throw departure("after entries " + (equalIndex + 1) + " to " + own.index() + ", the state differs in " +
                digester.describe(result), null);
        }
        if (0 == otherRepliesIndex && own.differsIn(Digests.Part.REPLIES, result))
        {
            otherRepliesIndex = own.index();
        }
        equalIndex = own.index();
        passedIndex = own.coversStateWith(result) ? own.index() : passedIndex;

        return true;
    }

    /** The exception for a replay that does not repeat the past. */
    public static DifferentStateException departure(final String how, final Throwable cause)
    {
        return new DifferentStateException("this build departs from what the cluster has recorded: " + how + ". Let " +
            "the change depend on a new state machine version. If the build is the same, it is not deterministic",
            cause);
    }

    /** Whether the state machine has a digest, without which no check confirms its state. */
    public boolean hasDigest()
    {
        return digester.hasDigest();
    }

    /** The last check at which the state was the recorded one; 0 if there was none. */
    public long passedIndex()
    {
        return passedIndex;
    }

    /** The first check before which only the replies differed; 0 if there was none. */
    public long otherRepliesIndex()
    {
        return otherRepliesIndex;
    }
}
