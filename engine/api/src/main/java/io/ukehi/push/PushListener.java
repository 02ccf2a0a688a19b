package io.ukehi.push;

import org.agrona.DirectBuffer;

/**
 * Receives the messages that the state machine sends to a client's session, or publishes on a topic: in order and each
 * once, also if the leader changes. Called while the client is polled, or waits for something.
 */
@FunctionalInterface
public interface PushListener
{
    /**
     * A message. If this throws, the client's call throws the same at its end, and the message counts as received.
     *
     * @param number of the message in its session or topic: 1, 2, 3, and so on.
     * @param index  of the log entry that made the state machine send it.
     * @param buffer with the message, valid during the call, not to be stored into.
     * @param offset of the message in bytes.
     * @param length of the message in bytes.
     */
    void onMessage(long number, long index, DirectBuffer buffer, int offset, int length);

    /**
     * The cluster no longer has some messages, because this client was too slow or away for too long. Those after them
     * follow. Throws a {@link MessagesMissedException} if not overridden.
     *
     * @param fromNumber first message that is missing; 0 if the subscription began with an index of the log, and nobody
     *                   knows the first one any more.
     * @param toNumber   last one.
     */
    default void onMissed(final long fromNumber, final long toNumber)
    {
        throw new MessagesMissedException(fromNumber, toNumber);
    }

    /**
     * The position is not in the cluster's history: the cluster was restored from a backup, or is another one.
     * This is the last call, and the subscription is closed. Discard what you have received, and subscribe anew.
     * Throws an {@link OtherHistoryException} if not overridden.
     */
    default void onOtherHistory(final long topic, final Position position)
    {
        throw new OtherHistoryException(position);
    }
}
