package io.ukehi.client;

import io.ukehi.codecs.client.QueryCode;
import org.agrona.DirectBuffer;

/** Called by {@link UkehiClient#poll} for each query that has ended, on the thread that polls. */
@FunctionalInterface
public interface QueryListener
{
    /**
     * A query has ended. Called exactly once for every accepted query. May call {@link UkehiClient#offerQuery}.
     *
     * @param correlationId as returned by {@link UkehiClient#offerQuery}.
     * @param code          how it ended; {@link QueryCode#NULL_VAL} if no member answered within the message timeout. A
     *                      query never changes the state, so it may be sent again after any code.
     * @param memberId      the member that answered; 0 if none did.
     * @param index         last log entry in the state that answered; 0 unless answered.
     * @param buffer        with the state machine's answer; copy it if you need it after the call. With {@link
     *                      QueryCode#FAILED} it has the class and message of the state machine's exception, in UTF-8.
     * @param offset        of the answer.
     * @param length        of the answer in bytes; 0 unless answered or failed.
     */
    void onQuery(
        long correlationId, QueryCode code, int memberId, long index, DirectBuffer buffer, int offset, int length);
}
