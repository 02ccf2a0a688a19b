package io.ukehi.internal.client;

import io.ukehi.codecs.client.QueryCode;
import io.ukehi.codecs.client.ReplyCode;
import org.agrona.DirectBuffer;

/** Receives how commands and queries have ended. The buffers are valid only during a call. */
public interface OutcomeSink
{
    /** As {@code ReplyListener}. The code is {@link ReplyCode#NULL_VAL} if the outcome is unknown. */
    void onReply(
        long correlationId, ReplyCode code, long index, long token, DirectBuffer buffer, int offset, int length);

    /** As {@code QueryListener}. */
    void onAnswer(
        long correlationId, QueryCode code, int memberId, long index, DirectBuffer buffer, int offset, int length);
}
