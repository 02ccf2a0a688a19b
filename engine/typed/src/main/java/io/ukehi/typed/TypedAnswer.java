package io.ukehi.typed;

/**
 * The answer of a {@link TypedMachine} to a query.
 *
 * @param index    the index of the last log entry that the answering member had applied.
 * @param memberId the id of the member that answered.
 * @param value    what the state machine has returned.
 * @param <R>      the type of the value.
 */
public record TypedAnswer<R>(long index, int memberId, R value)
{
}
