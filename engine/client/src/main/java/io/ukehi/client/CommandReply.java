package io.ukehi.client;

/**
 * The result of a command of {@link AsyncClient#submit} that was committed and applied.
 *
 * @param index        the command's index in the log.
 * @param fencingToken the command's fencing token.
 * @param reply        the state machine's reply. The array belongs to the caller.
 */
public record CommandReply(long index, long fencingToken, byte[] reply)
{
}
