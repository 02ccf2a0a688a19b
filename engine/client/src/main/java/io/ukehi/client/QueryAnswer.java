package io.ukehi.client;

/**
 * A query of {@link AsyncClient#query} was answered.
 *
 * @param index    last log entry in the state that answered.
 * @param memberId the member that answered.
 * @param reply    of the state machine; the receiver's own.
 */
public record QueryAnswer(long index, int memberId, byte[] reply)
{
}
