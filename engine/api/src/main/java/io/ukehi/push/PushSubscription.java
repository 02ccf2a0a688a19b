package io.ukehi.push;

/** A client's subscription. It follows the leader, until it or the client is closed. Belongs to the client's thread. */
public interface PushSubscription extends AutoCloseable
{
    /**
     * Number of the next message. To go on after a restart of the client, subscribe to the topic from here. 0 until the
     * leader has answered a subscription that begins with the next message.
     */
    long nextNumber();

    /**
     * From where on a later subscription to the topic continues. In a listener it is behind the present message. Unlike
     * {@link #nextNumber()} it names its history. While that is 0, it too means whatever comes next.
     */
    default Position position()
    {
        return new Position(0, 0, nextNumber());
    }

    /** Why no messages can come now, for people; null if they can. The client goes on trying. */
    String problem();

    /** No more messages come. Idempotent. */
    @Override
    void close();
}
