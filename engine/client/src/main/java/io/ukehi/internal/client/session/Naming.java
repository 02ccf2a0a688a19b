package io.ukehi.internal.client.session;

import io.ukehi.internal.client.link.Member;
import io.ukehi.internal.client.link.ReplyCursor;
import io.ukehi.internal.client.link.RequestPublisher;
import org.agrona.DirectBuffer;

/**
 * All that a sender's name changes in a {@link Session}. The defaults are those of a client without a name, and
 * {@link HeldName} overrides them. Commands are given by their sequence numbers.
 */
interface Naming
{
    Naming NONE = new Naming()
    {
    };

    /** Whether the next session continues the unanswered commands of this one. */
    default boolean outlivesSession()
    {
        return false;
    }

    /** Whether the client has a name in its settings, and will never have that name. */
    default boolean isLost()
    {
        return false;
    }

    /** Asks the leader for a session. Returns whether the client should ask again soon. */
    default boolean ask(final RequestPublisher requests, final Member leader)
    {
        requests.openSession(leader);
        return false;
    }

    /** The shortest head that means the same, if its command is the next one to be accepted. */
    default CommandHead shorten(final CommandHead head)
    {
        return head;
    }

    default void onAccepted(final long sequence, final CommandHead head)
    {
    }

    /** Whether a command in flight has a sender's number, so that the name's next holder may need its reply. */
    default boolean isNumbered(final long sequence)
    {
        return false;
    }

    /** A command of this client was applied or has failed. */
    default void onApplied(final long sequence)
    {
    }

    /** Whether replies of earlier holders are still to come. */
    default boolean isInheriting()
    {
        return false;
    }

    /**
     * Takes a kept reply of an earlier holder.
     *
     * @param number that the sender has given the command if it was applied or has failed; otherwise 0.
     */
    default void onInherited(
        final ReplyCursor reply, final long number, final DirectBuffer buffer, final int offset, final int length)
    {
    }

    /**
     * The leader refuses the oldest unanswered command, because it lacks an earlier one.
     *
     * @return whether the client must give its session up.
     */
    default boolean onGapBefore(final long sequence, final long nowNs, final long timeoutNs)
    {
        return false;
    }

    default void onTermOfLeader()
    {
    }

    default void onOtherCluster()
    {
    }

    /**
     * The session has ended.
     *
     * @param isShutOut whether the state machine has closed it.
     * @param isGivenUp whether the client has.
     */
    default void onSessionEnd(final boolean isShutOut, final boolean isGivenUp)
    {
    }
}
