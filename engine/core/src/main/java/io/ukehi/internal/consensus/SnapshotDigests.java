package io.ukehi.internal.consensus;

import io.ukehi.internal.raft.DifferentStateException;
import io.ukehi.internal.raft.Message;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Compares the states of replicas at equal indexes. Each member sends the others the digest of each snapshot that it
 * takes. A member whose state differs from that of a majority of the voters stops, because its answers are wrong. If no
 * majority has the same state, the right one is unknown. Then members report it, and reject queries until a majority
 * agrees at that index or a later one.
 * <p>
 * Digests are sent again with each introduction, so that a member that was away or is started again knows as much as
 * the others.
 * <p>
 * This serves state machines without a digest, and clusters without checks in the log.
 */
public final class SnapshotDigests
{
    /** Snapshots of which digests are remembered. */
    private static final int CAPACITY = 8;

    private final RaftState state;
    /** By index and member. They include this node's own. */
    private final Long2ObjectHashMap<Int2ObjectHashMap<Long>> digests = new Long2ObjectHashMap<>();
    /** Newest indexes at which members had different states, and at which a majority had the same. */
    private long disputedIndex;
    private long agreedIndex;

    SnapshotDigests(final RaftState state)
    {
        this.state = state;
    }

    /** This member has taken or loaded a snapshot: tells the others. */
    public void onTaken(final long index, final long digest)
    {
        for (int i = 0; i < state.membership.peerCount(); i++)
        {
            send(state.membership.peer(i), index, digest, false);
        }
        put(state.nodeId, index, digest);
    }

    /** This member's state is now that of a snapshot: what was compared before says nothing of it. */
    public void onLoaded()
    {
        digests.clear();
    }

    /** A check has shown that this member has the state of a majority at an index. */
    public void onAgreed(final long index)
    {
        agreedIndex = Math.max(agreedIndex, index);
    }

    /** Tells a peer again, which may have missed it. */
    void tell(final int peerId)
    {
        final Long2ObjectHashMap<Int2ObjectHashMap<Long>>.KeyIterator indexes = digests.keySet().iterator();
        while (indexes.hasNext() && state.membership.positionOf(peerId) >= 0)
        {
            final long index = indexes.nextLong();
            final Long own = digests.get(index).get(state.nodeId);
            if (null != own)
            {
                send(peerId, index, own, true);
            }
        }
    }

    private void send(final int toId, final long index, final long digest, final boolean isRepeated)
    {
        final Message message = state.message(Message.Type.SNAPSHOT_DIGEST, toId);
        message.index = index;
        message.digest = digest;
        message.isRoutine = isRepeated;
        state.sender.send(message);
    }

    /**
     * Whether members had different states at a snapshot's index, and no majority has had the same since. Then this
     * member's answers may be wrong.
     */
    public boolean isDisputed()
    {
        return disputedIndex > agreedIndex;
    }

    /** The index of that snapshot; 0 if there is no dispute. */
    public long disputedIndex()
    {
        return isDisputed() ? disputedIndex : 0;
    }

    /** Another member has sent the digest of one of its snapshots. */
    void onTold(final int memberId, final long index, final long digest)
    {
        if (state.membership.current().isMember(memberId))
        {
            put(memberId, index, digest);
        }
    }

    private void put(final int memberId, final long index, final long digest)
    {
        if (CAPACITY == digests.size() && !digests.containsKey(index))
        {
            final long oldest = oldestIndex();
            if (index < oldest)
            {
                return;
            }
            digests.remove(oldest);
        }
        Int2ObjectHashMap<Long> ofMembers = digests.get(index);
        if (null == ofMembers)
        {
            ofMembers = new Int2ObjectHashMap<>();
            digests.put(index, ofMembers);
        }
        // A member that has received the state of another one since tells another digest.
        if (!Long.valueOf(digest).equals(ofMembers.put(memberId, (Long)digest)))
        {
            compare(index, ofMembers);
        }
    }

    // No streams and lambdas in this class: their first use stops a node for up to 80 ms.
    private long oldestIndex()
    {
        long oldest = Long.MAX_VALUE;
        final Long2ObjectHashMap<Int2ObjectHashMap<Long>>.KeyIterator indexes = digests.keySet().iterator();
        while (indexes.hasNext())
        {
            oldest = Math.min(oldest, indexes.nextLong());
        }
        return oldest;
    }

    /** Also where this member has no digest: a leader may leave out snapshots, and is not known to be right either. */
    private void compare(final long index, final Int2ObjectHashMap<Long> ofMembers)
    {
        final Long own = ofMembers.get(state.nodeId);
        Long first = null;
        boolean areEqual = true;
        for (final Long digest : ofMembers.values())
        {
            first = null == first ? digest : first;
            areEqual &= first.equals(digest);
            if (isOfMajority(ofMembers, digest))
            {
                agreedIndex = Math.max(agreedIndex, index);
                if (null != own && !own.equals(digest))
                {
                    throw new DifferentStateException(state.nodeId, index);
                }
            }
        }
        if (!areEqual)
        {
            disputedIndex = Math.max(disputedIndex, index);
            state.events.onSnapshotsDiffer(index);
        }
    }

    private boolean isOfMajority(final Int2ObjectHashMap<Long> ofMembers, final Long digest)
    {
        final int[] voters = state.membership.current().voters();
        int count = 0;
        for (final int id : voters)
        {
            count += digest.equals(ofMembers.get(id)) ? 1 : 0;
        }
        return count > voters.length / 2;
    }
}
