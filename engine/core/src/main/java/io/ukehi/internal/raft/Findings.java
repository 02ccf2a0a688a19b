package io.ukehi.internal.raft;

import io.ukehi.internal.assertion.Invariant;
import io.ukehi.internal.protocol.EntryType;
import java.util.ArrayDeque;
import org.agrona.DirectBuffer;

/**
 * What a member's log records about earlier entries: the result of the newest check, and the failures. A member needs
 * them before it has applied the entries that record them, so they are noted when they come into the log, as
 * configurations are. The <b>position</b> of a finding is the index of the entry that records it.
 * <p>
 * Duty-cycle thread. Only a failure allocates.
 */
public final class Findings
{
    /** A failure in the log. */
    public record Recorded(Failure failure, long position)
    {
    }

    /**
     * A result comes after its check and before the next one, and proves that its check is committed. So only the
     * newest result can be truncated.
     */
    private final Digests result = new Digests();
    private final Digests resultBefore = new Digests();
    private long resultPosition;
    private long provenIndex;
    /** Those that the member has yet to follow. */
    private final ArrayDeque<Recorded> failures = new ArrayDeque<>();
    /** The first of them, for which each command asks. */
    private Recorded nextFailure;
    /** No other failure has a later position. */
    private long followedPosition;

    /** The log continues a snapshot, and has no entry after it yet. */
    public void reset(final long snapshotIndex)
    {
        result.reset(0);
        resultBefore.reset(0);
        resultPosition = 0;
        provenIndex = 0;
        failures.clear();
        nextFailure = failures.peekFirst();
        followedPosition = snapshotIndex;
    }

    /** An entry has come into the log. */
    public void onEntry(
        final int type, final long position, final DirectBuffer payload, final int offset, final int length)
    {
        if (EntryType.CHECK_RESULT == type)
        {
            resultBefore.copy(result);
            resultPosition = position;
            Invariant.check(result.read(payload, offset, length) && result.index() < position,
                "the result of a check can be read", position);
            provenIndex = Math.max(result.index(), failuresEnd());
        }
        else if (EntryType.FAILURE == type)
        {
            final Failure failure = Failure.decode(payload, offset, length);
            Invariant.check(null != failure && failure.index() < position, "a failure can be read", position);
            failures.add(new Recorded(failure, position));
            nextFailure = failures.peekFirst();
        }
    }

    /** An entry and all after it have left the log. */
    public void onTruncated(final long fromIndex)
    {
        if (resultPosition >= fromIndex)
        {
            result.copy(resultBefore);
            resultPosition = 0;
        }
        while (!failures.isEmpty() && failures.getLast().position >= fromIndex)
        {
            failures.removeLast();
            nextFailure = failures.peekFirst();
        }
    }

    /** The newest result, committed or not. Its index is 0 if there is none. Not to be changed. */
    public Digests result()
    {
        return result;
    }

    /**
     * The index up to which a result has proved the log to be committed. A leader records one only when a majority has
     * applied its check, and has committed all failures of the leader's log.
     */
    public long provenIndex()
    {
        return provenIndex;
    }

    /** The oldest failure that the member has yet to follow, committed or not; null if there is none. */
    public Recorded nextFailure()
    {
        return nextFailure;
    }

    /** The {@link #nextFailure()} is committed, and the member's state contains it. */
    public void onFailureFollowed()
    {
        followedPosition = Math.max(followedPosition, failures.removeFirst().position);
        nextFailure = failures.peekFirst();
    }

    /** A member that has committed this index knows all failures of this log. */
    public long failuresEnd()
    {
        return failures.isEmpty() ? followedPosition : failures.getLast().position;
    }
}
