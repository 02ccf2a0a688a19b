package io.ukehi.internal.replica;

import io.ukehi.codecs.client.StreamCode;
import org.agrona.DirectBuffer;

/** Something that clients can subscribe to. Duty-cycle thread; sending allocates nothing. */
public interface StreamSource
{
    /**
     * A client subscribes. The source may change the position, and keep what it needs in {@link
     * StreamSubscription#state}.
     *
     * @param subscription at the position that the client wants.
     * @param buffer       with the client's bytes for this source, valid during the call. They may be anything.
     * @param offset       of these bytes.
     * @param length       of these bytes, 0 or more.
     * @return {@link StreamCode#DATA} if the subscription begins, or the code with which it is refused.
     */
    StreamCode onSubscribe(StreamSubscription subscription, DirectBuffer buffer, int offset, int length);

    /**
     * Sends one portion of what the subscription lacks, by {@link StreamSubscription#send}, or ends it. Called in every
     * cycle, and again in the same cycle after it has returned true.
     *
     * @param nowNs monotonic time of the cycle.
     * @return whether it has sent something and there may be more.
     */
    boolean poll(StreamSubscription subscription, long nowNs);

    /** A subscription has ended for which {@link #onSubscribe} returned {@code DATA}. */
    default void onClosed(final StreamSubscription subscription)
    {
    }

    /**
     * Whether a request asks for the messages to the client's session. Replies wait for these, so no limit refuses such
     * a subscription. It replaces the client's earlier one instead.
     */
    default boolean isOfSession(final DirectBuffer buffer, final int offset, final int length)
    {
        return false;
    }
}
