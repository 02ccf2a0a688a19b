package io.ukehi.client;

import io.ukehi.codecs.client.ReplyCode;
import org.agrona.DirectBuffer;

/** Called by {@link UkehiClient#poll} for each command that has ended, on the thread that polls. */
@FunctionalInterface
public interface ReplyListener
{
    /**
     * Called exactly once for every accepted command, when it has ended.
     * <p>
     * This method may call {@link UkehiClient#offer} and {@link UkehiClient#close}, but no method that polls. If it
     * throws an exception, {@link UkehiClient#poll} rethrows that after it has delivered the other replies.
     *
     * @param correlationId the id that {@link UkehiClient#offer} returned.
     * @param outcome       how the command ended.
     * @param code          {@link ReplyCode#COMMITTED} with {@link Outcome#COMMITTED}, or {@link ReplyCode#REPEATED}
     *                      if an earlier command had the request key; the reason with {@link Outcome#REJECTED};
     *                      {@link ReplyCode#NULL_VAL} with {@link Outcome#UNKNOWN}.
     * @param index         the command's log index, greater than 0 if it was committed or has failed; otherwise 0.
     * @param token         the command's fencing token if it was committed; otherwise 0.
     * @param buffer        holds the state machine's reply; copy it if you need it after the call.
     * @param offset        the offset of the reply in the buffer.
     * @param length        the length of the reply in bytes; 0 unless the command was committed.
     */
    void onReply(
        long correlationId,
        Outcome outcome,
        ReplyCode code,
        long index,
        long token,
        DirectBuffer buffer,
        int offset,
        int length);
}
