package io.ukehi.internal.replica;

import io.ukehi.internal.assertion.CoverageMark;
import io.ukehi.internal.assertion.Invariant;
import java.util.Comparator;
import java.util.Iterator;
import java.util.PriorityQueue;
import org.agrona.BitUtil;

/**
 * The commands that this replica has in flight, by index and term. Each ends exactly once: committed, superseded or
 * abandoned.
 * <p>
 * Removing an entry from the log does not end its command, because another member may have the entry, and it may still
 * be committed. Only a committed entry decides: one at the same index, or an earlier one of a later term, because terms
 * never fall along a log. Without the second rule, a leader that is elected again with a shorter log might never have
 * room for the commands up to that index.
 * <p>
 * Commands of the present leadership are in a ring, ordered by index. When leadership ends, the remaining ones move to
 * a list and wait there.
 * <p>
 * Duty-cycle thread. The ring allocates nothing.
 */
final class PendingProposals
{
    /** A command of an earlier leadership. */
    private record Orphan(long index, long term, long sessionId, long correlationId, int length)
    {
    }

    /** Called for each command that will not be applied. */
    interface Sink
    {
        void onEnd(long sessionId, long correlationId);
    }

    private final long[] indexes;
    private final long[] terms;
    private final long[] sessionIds;
    private final long[] correlationIds;
    private final int[] lengths;
    final int capacity;
    final long maxBytes;
    private final int mask;
    private final PriorityQueue<Orphan> orphans = new PriorityQueue<>(Comparator.comparingLong(Orphan::index));
    private long head;
    private long tail;
    private long bytes;
    private long appliedTerm;

    /**
     * @param capacity most commands, 1 or more.
     * @param maxBytes greatest number of their bytes, 1 or more; a single command may be longer.
     */
    PendingProposals(final int capacity, final long maxBytes)
    {
        this.capacity = capacity;
        this.maxBytes = maxBytes;
        final int size = BitUtil.findNextPositivePowerOfTwo(capacity);
        indexes = new long[size];
        terms = new long[size];
        sessionIds = new long[size];
        correlationIds = new long[size];
        lengths = new int[size];
        mask = size - 1;
    }

    /** Whether there is room for a command of this length. */
    boolean hasRoom(final int length)
    {
        return size() < capacity && (0 == bytes || bytes + length <= maxBytes);
    }

    /** Whether half of the room is used. Then sessions with more than a fair share must leave the rest to others. */
    boolean isHalfFull()
    {
        return size() >= (capacity + 1) / 2 || bytes >= maxBytes / 2;
    }

    void add(
        final long index, final long term, final long sessionId, final long correlationId, final int length)
    {
        Invariant.check(hasRoom(length), "there is room for a proposal", capacity);
        Invariant.check(head == tail || indexes[(int)(tail - 1) & mask] < index, "indexes of proposals rise", index);
        final int slot = (int)tail++ & mask;
        indexes[slot] = index;
        terms[slot] = term;
        sessionIds[slot] = sessionId;
        correlationIds[slot] = correlationId;
        lengths[slot] = length;
        bytes += length;
    }

    /** Removes the oldest command from the ring. Returns its slot, which keeps its content for now. */
    private int pop()
    {
        final int slot = (int)head++ & mask;
        bytes -= lengths[slot];
        return slot;
    }

    private Orphan pollOrphan()
    {
        final Orphan orphan = orphans.poll();
        bytes -= orphan.length;
        return orphan;
    }

    /** Leadership has ended. */
    void putAside()
    {
        for (; head < tail; head++)
        {
            final int slot = (int)head & mask;
            orphans.add(new Orphan(indexes[slot], terms[slot], sessionIds[slot], correlationIds[slot], lengths[slot]));
        }
    }

    /**
     * Handles an applied entry. Ends its command, and those that it shows to be superseded.
     *
     * @return whether this node proposed the entry.
     */
    boolean onApplied(final long index, final long term, final Sink superseded)
    {
        onAppliedTo(index - 1, term, superseded);
        boolean isFound = false;
        while (head < tail && indexes[(int)head & mask] == index)
        {
            final int slot = pop();
            isFound |= endAt(terms[slot], term, sessionIds[slot], correlationIds[slot], superseded);
        }
        while (!orphans.isEmpty() && orphans.peek().index == index)
        {
            final Orphan orphan = pollOrphan();
            if (endAt(orphan.term, term, orphan.sessionId, orphan.correlationId, superseded))
            {
                CoverageMark.COMMITTED_AFTER_LEADERSHIP.hit();
                isFound = true;
            }
        }
        return isFound;
    }

    private static boolean endAt(
        final long proposedTerm,
        final long appliedTerm,
        final long sessionId,
        final long correlationId,
        final Sink superseded)
    {
        if (proposedTerm != appliedTerm)
        {
            CoverageMark.SUPERSEDED_BY_EARLIER_TERM.hit();
            superseded.onEnd(sessionId, correlationId);
            return false;
        }
        return true;
    }

    /**
     * All entries up to an index are applied. Commands that still wait there were superseded.
     *
     * @param term of the newest entry that is known to be committed, at this index or later.
     */
    void onAppliedTo(final long index, final long term, final Sink superseded)
    {
        while (head < tail && indexes[(int)head & mask] <= index)
        {
            final int slot = pop();
            superseded.onEnd(sessionIds[slot], correlationIds[slot]);
        }
        endOrphansTo(index, superseded);
        if (term > appliedTerm)
        {
            appliedTerm = term;
            endBefore(term, superseded);
        }
    }

    /**
     * Commands are never put aside with a term below that of an applied entry, so this check is needed only for each
     * new term.
     */
    private void endBefore(final long term, final Sink superseded)
    {
        for (final Iterator<Orphan> iterator = orphans.iterator(); iterator.hasNext();)
        {
            final Orphan orphan = iterator.next();
            if (orphan.term < term)
            {
                CoverageMark.SUPERSEDED.hit();
                iterator.remove();
                bytes -= orphan.length;
                superseded.onEnd(orphan.sessionId, orphan.correlationId);
            }
        }
    }

    /** Entries up to an index will never be applied here, because a snapshot contains them or their replacements. */
    void abandonTo(final long index, final Sink abandoned)
    {
        putAside();
        endOrphansTo(index, abandoned);
    }

    private void endOrphansTo(final long index, final Sink sink)
    {
        while (!orphans.isEmpty() && orphans.peek().index <= index)
        {
            final Orphan orphan = pollOrphan();
            sink.onEnd(orphan.sessionId, orphan.correlationId);
        }
    }

    /**
     * Nothing more will be applied. Allocates nothing, and keeps a command until the sink has returned, so a call that
     * has lacked memory can be repeated.
     */
    void abandon(final Sink abandoned)
    {
        while (size() > 0)
        {
            final int slot = (int)head & mask;
            final Orphan orphan = orphans.peek();
            if (null == orphan || head < tail && indexes[slot] < orphan.index)
            {
                abandoned.onEnd(sessionIds[slot], correlationIds[slot]);
                pop();
            }
            else
            {
                abandoned.onEnd(orphan.sessionId, orphan.correlationId);
                pollOrphan();
            }
        }
    }

    int size()
    {
        return (int)(tail - head) + orphans.size();
    }
}
