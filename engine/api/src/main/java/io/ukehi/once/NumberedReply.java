package io.ukehi.once;

/**
 * The result of a command that a named sender has numbered.
 *
 * @param number       the number that the sender gave the command.
 * @param index        the command's index in the log.
 * @param fencingToken the command's fencing token.
 * @param reply        the state machine's reply.
 */
public record NumberedReply(long number, long index, long fencingToken, byte[] reply)
{
}
