package io.ukehi.client;

import io.ukehi.codecs.client.QueryCode;
import org.agrona.DirectBuffer;

/** Called by {@link UkehiClient#poll} for each query that has ended, on the thread that polls. */
@FunctionalInterface
public interface QueryListener
{
    /**
     * Called exactly once for every accepted query, when it has ended. This method may call
     * {@link UkehiClient#offerQuery}.
     *
     * @param correlationId the id that {@link UkehiClient#offerQuery} returned.
     * @param code          how the query ended; {@link QueryCode#NULL_VAL} if no member answered within the message
     *                      timeout, or if the client was closed or has lost its session, connection or cluster.
     *                      A query never changes the state, so it may be sent again after any code.
     * @param memberId      the member that answered; 0 if none did.
     * @param index         the index of the last log entry that this member had applied; 0 unless the query was
     *                      answered.
     * @param buffer        holds the state machine's answer; copy it if you need it after the call. With
     *                      {@link QueryCode#FAILED} it has the class and message of the state machine's exception, in
     *                      UTF-8.
     * @param offset        the offset of the answer in the buffer.
     * @param length        the length of the answer in bytes; 0 unless the query was answered or has failed.
     */
    void onQuery(
        long correlationId, QueryCode code, int memberId, long index, DirectBuffer buffer, int offset, int length);
}
