package io.ukehi.internal.transport;

/**
 * Called for errors on the links to peers, so that an operator can see them; the link recovers by itself. Called by the
 * duty-cycle thread. Must not throw.
 */
public interface PeerLinkListener
{
    /**
     * A publication or the node's own subscription could not be opened, or was lost. The node tries again, at most once
     * a second, so this may be called as often.
     *
     * @param memberId of the peer; the node's own id if it is the subscription.
     * @param streamId control or bulk.
     * @param error    cause: a name that does not resolve, a port in use, or a failed channel.
     */
    void onChannelError(int memberId, int streamId, Exception error);

    /**
     * A message was refused because it is too long for Aeron ({@code CommandLength.MAX_MESSAGE}). Called at
     * most once a second for each peer and stream.
     *
     * @param memberId  of the peer.
     * @param streamId  control or bulk.
     * @param length    of the message in bytes.
     * @param maxLength in bytes.
     */
    void onMessageTooLong(int memberId, int streamId, int length, int maxLength);

    /**
     * The set of reachable nodes has changed. Messages are accepted from the same nodes.
     *
     * @param ids of the members and guests; a new array.
     */
    void onPeers(int[] ids);
}
