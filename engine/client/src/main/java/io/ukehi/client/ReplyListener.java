package io.ukehi.client;

import io.ukehi.codecs.client.ReplyCode;
import org.agrona.DirectBuffer;

/** Called by {@link UkehiClient#poll} for each command that has ended, on the thread that polls. */
@FunctionalInterface
public interface ReplyListener
{
    /**
     * A command has ended. Called exactly once for every accepted command.
     * <p>
     * May call {@link UkehiClient#offer} and {@link UkehiClient#close}, but no method that polls.
     * {@link UkehiClient#poll} throws an exception of this method after it has delivered the other replies.
     *
     * @param correlationId as returned by {@link UkehiClient#offer}.
     * @param outcome       how it ended.
     * @param code          {@link ReplyCode#COMMITTED} with {@link Outcome#COMMITTED},
     *                      {@link ReplyCode#NULL_VAL} with {@link Outcome#UNKNOWN}.
     * @param index         log index of the command, greater than 0 if it was committed; otherwise 0.
     * @param token         fencing token of the command if it was committed; otherwise 0.
     * @param buffer        with the state machine's reply; copy it if you need it after the call.
     * @param offset        of the reply.
     * @param length        of the reply in bytes; 0 unless committed.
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
