package io.ukehi.internal.replica;

import io.ukehi.codecs.client.StreamCode;

/**
 * Handles a subscriber whose position is not among the entries that this member has applied. Either the member is
 * behind, which even a leader can be, or the position is from another history. A read index (thesis 6.4) decides.
 * Duty-cycle thread.
 */
final class EndCheck
{
    /** The first read-index ticket that was requested for the subscription; 0 or less if none was. */
    private long ticket;
    /** Whether this member has applied all that the subscriber has got. It then follows each later branch. */
    private boolean isAdmitted;

    /** Whether the member has a state that belongs to its applied index. */
    static boolean hasState(final Replica replica)
    {
        return !replica.isRecovering() && replica.snapshotLoadedPercent() < 0;
    }

    /**
     * Whether the subscription may get data.
     *
     * @param isBeyondEnd whether its position lies after all that the source has.
     */
    boolean admits(final Replica replica, final StreamSubscription subscription, final boolean isBeyondEnd)
    {
        isAdmitted = isAdmitted || !isBeyondEnd && isOfThisLog(replica, subscription);
        if (isAdmitted)
        {
            subscription.history = replica.history();
        }
        else
        {
            refuseIfCurrent(replica, subscription);
        }
        return isAdmitted;
    }

    private static boolean isOfThisLog(final Replica replica, final StreamSubscription subscription)
    {
        if (0 == subscription.history)
        {
            return true;
        }
        // A stored position of a topic counts its own index as seen, although that entry may be yet to come.
        final long id = subscription.history ^ replica.raft().clusterIdentity();
        return subscription.seenIndex - 1 <= replica.appliedIndex() && replica.branches().has(id) &&
            !replica.branches().hasLeft(id, subscription.seenIndex);
    }

    /** Ends the subscription, with a lower position, once the member has applied all that the client can have seen. */
    private void refuseIfCurrent(final Replica replica, final StreamSubscription subscription)
    {
        if (!hasState(replica))
        {
            return;
        }
        if (ticket > 0 && replica.confirmedTicket() >= ticket)
        {
            subscription.end(StreamCode.POSITION_GONE, -1);
        }
        else if (subscription.isJustAsked && replica.raft().leaderId() > 0)
        {
            // Asks again with each request of the client, because a ticket may be lost.
            final long newTicket = replica.raft().askReadIndex();
            ticket = ticket > 0 ? ticket : newTicket;
        }
    }
}
