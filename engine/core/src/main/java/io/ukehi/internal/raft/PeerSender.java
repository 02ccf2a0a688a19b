package io.ukehi.internal.raft;

/**
 * Sends messages to peers. Called by the duty-cycle thread; never blocks. Both methods return whether the message was
 * passed to the network. False means that it was not sent and never will be (back-pressure, not connected); Raft sends
 * it again when it is due. A message that was passed on may still be lost, late, repeated or reordered.
 */
public interface PeerSender
{
    /**
     * Sets the identity and run id for all messages from now on.
     *
     * @param identity of this node's cluster, 0 if it has none.
     * @param runId    of this node, not 0.
     */
    default void setSenderIds(final long identity, final long runId)
    {
    }

    /**
     * Sends an introduction.
     *
     * @param toId         member id of the receiver; negative for another node that uses the id.
     * @param introduction to be read during the call.
     */
    default boolean sendIntroduction(final int toId, final Introduction introduction)
    {
        return false;
    }

    /** False if an append to a peer would be refused now, so that its entries are not read in vain. */
    default boolean hasRoomForEntries(final int peerId)
    {
        return true;
    }

    /** Sends a message to its {@link Message#peerId}. It is to be read during the call. */
    boolean send(Message message);
}
