package io.ukehi.internal.replica;

/** Knows which clients are connected to this node and were heard lately. */
@FunctionalInterface
public interface ClientPresence
{
    /** Whether a client, by its client id, is connected. */
    boolean isPresent(long clientId);

    /** Whether a client reads quickly, and a message to it waits for memory that other clients have. */
    default boolean isWaitingForOthers(final long clientId)
    {
        return false;
    }
}
