package io.ukehi.internal.replica;

import io.ukehi.codecs.client.StreamCode;

/**
 * Handles a subscriber whose position is beyond what this member has applied. Either the member is behind, which even a
 * leader can be, or the position is from another history. A read index (thesis 6.4) decides. Duty-cycle thread.
 */
final class EndCheck
{
    /** The first read-index ticket that was requested for the subscription; 0 or less if none was. */
    private long ticket;

    /** Whether the member has a state that belongs to its applied index. */
    static boolean hasState(final Replica replica)
    {
        return !replica.isRecovering() && replica.snapshotLoadedPercent() < 0;
    }

    /** Ends the subscription, with a lower position, once the member has applied all that the client can have seen. */
    void refuseIfCurrent(final Replica replica, final StreamSubscription subscription, final long lower)
    {
        if (!hasState(replica))
        {
            return;
        }
        if (ticket > 0 && replica.confirmedTicket() >= ticket)
        {
            subscription.end(StreamCode.POSITION_GONE, lower);
        }
        else if (subscription.isJustAsked && replica.raft().leaderId() > 0)
        {
            // Asks again with each request of the client, because a ticket may be lost.
            final long newTicket = replica.raft().askReadIndex();
            ticket = ticket > 0 ? ticket : newTicket;
        }
    }
}
