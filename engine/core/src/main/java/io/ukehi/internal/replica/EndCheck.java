package io.ukehi.internal.replica;

import io.ukehi.codecs.client.StreamCode;
import io.ukehi.internal.statemachine.Branches;

/**
 * Handles a subscriber whose position is not among the entries that this member has applied. Either the member is
 * behind, which even a leader can be, or the position is from another history. A read index (thesis 6.4) decides.
 * Duty-cycle thread.
 */
final class EndCheck
{
    /** The first read-index ticket that was requested for the subscription; 0 or less if none was. */
    private long ticket;
    /** The client's requests before the last ticket. A cycle with a request may lack the room to poll the source. */
    private long requestCount;
    /** Whether this member has applied all that the subscriber has got. It then follows each later branch. */
    private boolean isAdmitted;

    /** Whether the member has a state that belongs to its applied index. */
    static boolean hasState(final Replica replica)
    {
        return !replica.isRecovering() && replica.snapshotLoadedPercent() < 0;
    }

    boolean isAdmitted()
    {
        return isAdmitted;
    }

    /** As {@link Branches#endOf}, for the subscriber's history. */
    static long endOfHistory(final Replica replica, final StreamSubscription subscription)
    {
        return 0 == subscription.history ?
            Branches.NEVER_LEFT : replica.branches().endOf(subscription.history ^ replica.raft().clusterIdentity());
    }

    /**
     * Whether the subscription may get data.
     *
     * @param highestPosition to which the subscriber can have come by entries that this member has applied.
     */
    boolean admits(final Replica replica, final StreamSubscription subscription, final long highestPosition)
    {
        isAdmitted |= subscription.position() <= highestPosition;
        if (!isAdmitted)
        {
            refuseIfCurrent(replica, subscription);
        }
        return isAdmitted;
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
        else if (requestCount != subscription.requestCount && replica.raft().leaderId() > 0)
        {
            // Asks again with each request of the client, because a ticket may be lost.
            requestCount = subscription.requestCount;
            final long newTicket = replica.raft().askReadIndex();
            ticket = ticket > 0 ? ticket : newTicket;
        }
    }
}
