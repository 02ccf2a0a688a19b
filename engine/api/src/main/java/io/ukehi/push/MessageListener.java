package io.ukehi.push;

/**
 * Receives the messages of a subscription of an {@code AsyncClient} or a {@code TypedClient}: in order, each exactly
 * once, and on one thread. If a method throws, the subscription ends.
 *
 * @param <M> the type of the messages.
 */
@FunctionalInterface
public interface MessageListener<M>
{
    /**
     * Receives a message.
     *
     * @param index the index of the log entry that made the state machine send it.
     * @param next  the position after this message. Store it together with the message's effect, and resume there.
     */
    void onMessage(M message, long index, Position next);

    /** As {@link PushListener#onMissed}. Later messages wait until this method has returned. */
    default void onMissed(final long fromNumber, final long toNumber)
    {
        throw new MessagesMissedException(fromNumber, toNumber);
    }

    /** As {@link PushListener#onOtherHistory}. */
    default void onOtherHistory(final Position position)
    {
        throw new OtherHistoryException(position);
    }
}
