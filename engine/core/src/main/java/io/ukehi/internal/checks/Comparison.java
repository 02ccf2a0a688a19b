package io.ukehi.internal.checks;

import io.ukehi.internal.consensus.Raft;
import io.ukehi.internal.raft.DifferentStateException;
import io.ukehi.internal.raft.Digests;
import io.ukehi.internal.raft.Digests.Part;
import io.ukehi.internal.raft.Findings;
import org.agrona.collections.IntHashSet;

/**
 * Compares this member's digests at its last check with the recorded result, and with the reports of the others. Only
 * the result can stop the member. A report that differs is told to the operator, and begins a dispute if no result
 * follows.
 */
final class Comparison
{
    private static final String CAUSES = "The members run builds that treat a command differently, or the state " +
        "machine is not deterministic, or memory is faulty";
    /** In place of a member's id: the majority whose digests the log records. */
    private static final int RECORD = 0;

    /** A difference of the state whose message waits a moment for the {@link Trail}. */
    private record Difference(int otherId, EntryRange entries, String parts, long dueNs)
    {
    }

    private final int memberId;
    private final Raft raft;
    private final Findings findings;
    private final CheckPolicy policy;
    private final Digester digester;
    private final Trail trail;
    private final CheckListener listener;
    private final Digests own;
    /** Those whose state or kept replies differed at the last comparison. Such a difference lasts, and is told once. */
    private final IntHashSet otherStates = new IntHashSet();
    private final IntHashSet otherKept = new IntHashSet();

    /** The last check whose result this member has matched, or whose difference the operator has accepted. */
    long verifiedIndex;
    /** The last such check whose result is committed. A new leader may drop a later one, and record another state. */
    long settledIndex;
    /** The last entry that this member had applied while it led. */
    long ledToIndex;
    /** The last entry that this member had applied when it sent something to a subscriber. */
    long streamedToIndex;
    /** The first check at which a voter had another state. It is a dispute while it is above the verified one. */
    long disputedIndex;
    long stateDifferences;
    long replyDifferences;
    /** Whether the operator has accepted a difference that no snapshot contains yet. */
    boolean hasAccepted;
    /** The newest result in the log at the last accepted difference. Only a later one can confirm the new state. */
    long acceptedIndex;

    private long loadedIndex;
    /** The last settled check at which states were compared. Equal replies say nothing about them. */
    private long equalIndex;
    /** The last check that has a committed result, or the loaded snapshot. */
    private long recordedIndex;
    /** The first entries in which the states and the replies of the last check may have parted. */
    private long statesFrom;
    private long repliesFrom;
    private long toldRepliesIndex;
    private long disputedSinceNs;
    private Difference difference;

    Comparison(
        final int memberId,
        final Raft raft,
        final CheckPolicy policy,
        final Digester digester,
        final Trail trail,
        final Digests own,
        final CheckListener listener)
    {
        this.memberId = memberId;
        this.raft = raft;
        this.findings = raft.checks().findings();
        this.policy = policy;
        this.digester = digester;
        this.trail = trail;
        this.own = own;
        this.listener = listener;
    }

    void onLoaded(final long index)
    {
        loadedIndex = index;
        recordedIndex = index;
    }

    void onCheck(final long index)
    {
        statesFrom = Math.max(loadedIndex, equalIndex) + 1;
        repliesFrom = Math.min(index, recordedIndex + 1);
    }

    /** Compares with a result of the log, if it belongs to the last check. */
    void withResult(final Digests result, final boolean isReplaying, final long nowNs)
    {
        if (result.index() != own.index() || own.index() <= verifiedIndex || isWrong())
        {
            return;
        }
        if (!own.differsInState(result))
        {
            otherStates.remove(RECORD);
            compareReplies(RECORD, result);
        }
        else if (policy.accepted().contains(own.index()))
        {
            accept(describe(RECORD, suspectEntries(result), digester.describe(result)));
        }
        else
        {
            begin(RECORD, result, isReplaying, nowNs);
            return;
        }
        verifiedIndex = own.index();
        if (own.coversStateWith(result))
        {
            raft.snapshots().digests().onAgreed(verifiedIndex);
        }
    }

    /** The member applies the entry of a result, with which it has compared. */
    void onCommitted(final Digests result)
    {
        recordedIndex = Math.max(recordedIndex, result.index());
        if (result.index() == verifiedIndex)
        {
            settledIndex = verifiedIndex;
            equalIndex = own.coversStateWith(result) ? verifiedIndex : equalIndex;
        }
    }

    /** The member goes on although it has departed from what the log records. */
    void accept(final String departure)
    {
        hasAccepted = true;
        acceptedIndex = Math.max(1, findings.result().index());
        if (otherStates.add(RECORD))
        {
            stateDifferences++;
            listener.onStatesDiffer(departure + ". The member goes on, because ukehi.check.accept names these " +
                "entries. Remove the setting when the member has a snapshot of a later entry");
        }
    }

    /** Compares with the report of another member, if it belongs to the last check. */
    void withMember(final int id, final Digests other, final long nowNs)
    {
        if (other.index() != own.index() || own.isBlank() || other.isBlank())
        {
            return;
        }
        if (!own.differsInState(other))
        {
            otherStates.remove(id);
            compareReplies(id, other);
            return;
        }
        if (raft.configuration().isVoter(id) && disputedIndex <= verifiedIndex)
        {
            disputedIndex = own.index();
            disputedSinceNs = nowNs;
        }
        if (null == difference && otherStates.add(id))
        {
            begin(id, other, false, nowNs);
        }
    }

    private void compareReplies(final int id, final Digests other)
    {
        final boolean isNewlyKept = own.differsIn(Part.KEPT, other) && otherKept.add(id);
        if (own.get(Part.KEPT) == other.get(Part.KEPT))
        {
            otherKept.remove(id);
        }
        final boolean areOtherReplies = own.differsIn(Part.REPLIES, other);
        if ((areOtherReplies || isNewlyKept) && toldRepliesIndex < own.index())
        {
            toldRepliesIndex = own.index();
            replyDifferences++;
            listener.onRepliesDiffer("the replies " + (areOtherReplies ?
                "of member " + memberId + " to entries " + repliesFrom + " to " :
                "that member " + memberId + " keeps for sessions and request keys at entry ") + own.index() +
                " differ from those of " + nameOf(id) + ". The states are equal, so the member goes on. That is " +
                "harmless if a release has changed the words of a reply. Otherwise check that the state machine is " +
                "deterministic");
        }
    }

    private EntryRange suspectEntries(final Digests other)
    {
        final boolean isByReplies = !own.coversStateWith(other) && own.differsIn(Part.REPLIES, other);
        return new EntryRange(isByReplies ? repliesFrom : statesFrom, own.index());
    }

    private void begin(final int otherId, final Digests other, final boolean isReplaying, final long nowNs)
    {
        final EntryRange entries = suspectEntries(other);
        boolean isSearching = false;
        for (final int id : raft.configuration().members())
        {
            isSearching |= !isReplaying && id != memberId && (RECORD == otherId || id == otherId) &&
                trail.search(id, entries);
        }
        // The message about another member also waits for the result, which tells who is right.
        final long waitNs = isSearching || RECORD != otherId ? raft.longestTimeoutNs() : 0;
        stateDifferences += null == difference ? 1 : 0;
        difference = new Difference(otherId, entries, digester.describe(other), nowNs + waitNs);
    }

    /** Whether this member's state differs from the recorded one, so that it is about to stop. */
    boolean isWrong()
    {
        return null != difference && RECORD == difference.otherId;
    }

    /** Whether a voter has had another state for an election timeout, and no majority is known to have either. */
    boolean isDisputed(final long nowNs)
    {
        return disputedIndex > verifiedIndex && nowNs - disputedSinceNs >= raft.longestTimeoutNs();
    }

    long untilNs(final long nowNs)
    {
        return null == difference ? Long.MAX_VALUE : difference.dueNs - nowNs;
    }

    /**
     * Tells of a difference when all is known about it.
     *
     * @throws DifferentStateException if this member is wrong.
     */
    void doWork(final long nowNs)
    {
        if (null == difference || untilNs(nowNs) > 0 && !(isWrong() && 0 != trail.foundIn(difference.entries)))
        {
            return;
        }
        final EntryRange entries = difference.entries;
        final String text = describe(difference.otherId, entries, difference.parts);
        if (isWrong())
        {
            throw stop(text + ofClients(entries.from()), entries.from(), null);
        }
        difference = null;
        final boolean isOfMajority = verifiedIndex >= entries.to() && !policy.accepted().contains(entries.to());
        listener.onStatesDiffer(text + ". " + CAUSES + (isOfMajority ?
            ". A majority has the state of member " + memberId + ", so the other member stops" :
            ". No majority is known to have one state. Until one has, members answer only stale queries and finish " +
            "no snapshot unasked. Start all members with the same, deterministic build"));
    }

    /** A warning if this member has served clients since an entry that it has applied otherwise than the majority. */
    String ofClients(final long fromIndex)
    {
        final String replies = ledToIndex < fromIndex ? "" : ". It was the leader, so the replies that clients got " +
            "for entries " + fromIndex + " to " + ledToIndex + " may be wrong";
        return streamedToIndex < fromIndex ? replies : replies + ". Its subscribers may have got wrong messages or " +
            "commands for entries " + fromIndex + " to " + streamedToIndex + ", so check their read models";
    }

    /** The exception for a departure from what the log records, which has begun at an index or later. */
    DifferentStateException stop(final String departure, final long fromIndex, final Throwable cause)
    {
        final EntryRange accepted = policy.accepted();
        final long acceptFrom = otherStates.contains(RECORD) ? Math.min(fromIndex, accepted.from()) : fromIndex;
        return new DifferentStateException(departure + ". The member stops. If its build is new, start the earlier " +
            "one, and let the change depend on a new state machine version. If the others' build is new, their " +
            "results now count: stop the rollout, and look at these entries. If the builds are the same, the state " +
            "machine is not deterministic, or memory is faulty. Replace the member if it stops with every build. " +
            "To change the past on purpose, stop all members and start them with ukehi.check.accept=" +
            acceptFrom + "-" + Math.max(fromIndex, findings.result().index()) +
            " (see the manual's page \"Changing your state machine\")", cause);
    }

    private String describe(final int otherId, final EntryRange entries, final String parts)
    {
        final long entry = trail.foundIn(entries);
        return "the state of member " + memberId + " differs from that of " + nameOf(otherId) + " in " + parts +
            ", after entries " + entries.from() + " to " + entries.to() +
            (0 == entry ? "" : ". The difference begins with entry " + entry);
    }

    private static String nameOf(final int id)
    {
        return RECORD == id ? "a majority" : "member " + id;
    }
}
