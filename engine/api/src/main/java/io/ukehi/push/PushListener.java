package io.ukehi.push;

import org.agrona.DirectBuffer;

/**
 * Receives the messages that the state machine sends to a client's session, or publishes on a topic. They arrive in
 * order and each exactly once, even if the leader changes. The client calls the listener while it is being polled or is
 * waiting for something.
 */
@FunctionalInterface
public interface PushListener
{
    /**
     * Receives a message. If this method throws, the client's call throws the same exception when it ends. A
     * topic's message is then delivered again within about a second, and a session's message counts as received.
     *
     * @param number the number of the message in its session or topic: 1, 2, 3, and so on.
     * @param index  the index of the log entry that made the state machine send it.
     * @param buffer the buffer that contains the message. It is read-only, and valid only during the call.
     * @param offset the offset of the message in bytes.
     * @param length the length of the message in bytes.
     */
    void onMessage(long number, long index, DirectBuffer buffer, int offset, int length);

    /**
     * Called when the cluster no longer has some messages, because this client was too slow or away for too long. The
     * later messages follow. If this method throws, a topic's subscription stays before the gap, and calls it again.
     * Throws a {@link MessagesMissedException} if not overridden.
     *
     * @param fromNumber the number of the first missing message; 0 if the subscription began at a log index and that
     *                   number is no longer known.
     * @param toNumber   the number of the last missing message.
     */
    default void onMissed(final long fromNumber, final long toNumber)
    {
        throw new MessagesMissedException(fromNumber, toNumber);
    }

    /**
     * Called when the position is not in the cluster's history, because the cluster has gone on from older data or is a
     * different cluster. This is the last call, and the subscription is closed. Discard what you have received, and
     * subscribe again. Throws an {@link OtherHistoryException} if not overridden.
     */
    default void onOtherHistory(final long topic, final Position position)
    {
        throw new OtherHistoryException(position);
    }
}
