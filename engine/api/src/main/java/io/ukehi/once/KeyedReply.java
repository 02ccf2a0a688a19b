package io.ukehi.once;

/**
 * The result of the one command that was applied under a {@link RequestKey}.
 *
 * @param index        that command's index in the log.
 * @param fencingToken that command's fencing token.
 * @param reply        the state machine's reply. The array belongs to the caller.
 * @param isRepeated   whether an earlier call had sent that command, so that this call has changed nothing.
 */
public record KeyedReply(long index, long fencingToken, byte[] reply, boolean isRepeated)
{
}
