package io.ukehi.push;

/**
 * A client's subscription. It moves to each new leader, until you close it or the client. Use that of a
 * {@code UkehiClient} only on the client's thread; any thread may close it.
 */
public interface PushSubscription extends AutoCloseable
{
    /**
     * The number of the next message. To resume after a restart of the client, subscribe to the topic from this number.
     * For a subscription that begins with the next message, it is 0 until the leader has answered.
     */
    long nextNumber();

    /**
     * The position at which a later subscription to the topic resumes. Inside a listener of a {@code UkehiClient} it
     * points after the current message.
     * <p>
     * Unlike {@link #nextNumber()}, it names the cluster's history. If the subscription begins with the next
     * message, the position means "from now on" until the leader has answered, so a reader that resumes there can miss
     * messages.
     */
    default Position position()
    {
        return new Position(0, 0, nextNumber());
    }

    /** A readable explanation of why no messages can arrive now, or null if they can. The client keeps trying. */
    String problem();

    /** Ends the subscription, so that no more messages arrive. Further calls do nothing. */
    @Override
    void close();
}
