package io.ukehi.client;

/**
 * A command of {@link AsyncClient#submit} was committed and applied.
 *
 * @param index        of the command in the log.
 * @param fencingToken of the command.
 * @param reply        of the state machine; the receiver's own.
 */
public record CommandReply(long index, long fencingToken, byte[] reply)
{
}
