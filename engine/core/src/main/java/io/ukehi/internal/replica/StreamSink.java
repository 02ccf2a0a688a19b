package io.ukehi.internal.replica;

import io.ukehi.codecs.client.StreamCode;
import org.agrona.DirectBuffer;

/** Sends the data of subscriptions to the clients. */
public interface StreamSink
{
    /** The message is on its way. */
    int SENT = 1;

    /** The client cannot take it now. */
    int LATER = 0;

    /** The client is not connected. */
    int GONE = -1;

    /**
     * Sends a StreamData. The parameters are its fields.
     *
     * @return {@link #SENT}, {@link #LATER} or {@link #GONE}.
     */
    int send(
        long clientId,
        long subscriptionId,
        long sentBefore,
        long history,
        long position,
        int remaining,
        StreamCode code,
        DirectBuffer buffer,
        int offset,
        int length);

    /** False if {@link #send} would return {@link #LATER}, so that nothing is read in vain. */
    default boolean hasRoom(final long clientId)
    {
        return true;
    }

    /** Whether a client is connected. */
    boolean isConnected(long clientId);
}
