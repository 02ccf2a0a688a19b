package io.ukehi.client;

/**
 * The answer to a query of {@link AsyncClient#query}.
 *
 * @param index    the index of the last log entry that the answering member had applied.
 * @param memberId the id of the member that answered.
 * @param reply    the state machine's answer. The array belongs to the caller.
 */
public record QueryAnswer(long index, int memberId, byte[] reply)
{
}
