package io.ukehi.internal.client;

/** The messages to a session, which wait until the replies before them in the log are delivered. */
public interface SessionMessages
{
    /** Whether the program listens to them, in one order with the replies. */
    boolean areOrdered();

    /**
     * Delivers the waiting messages of the entries up to an index.
     *
     * @return whether no further message of those entries will come.
     */
    boolean deliverUpTo(long index);

    /** The last command that the leader had applied when it sent the waiting messages. They follow no later one. */
    long lastSequence();
}
