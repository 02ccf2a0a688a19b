package io.ukehi.typed;

/**
 * The result of a command that a {@link TypedMachine} has applied.
 *
 * @param index        the command's index in the log.
 * @param fencingToken the command's fencing token.
 * @param value        what the state machine has returned.
 * @param isRepeated   whether an earlier call with the same request key had sent the command.
 * @param <R>          the type of the value.
 */
public record TypedReply<R>(long index, long fencingToken, R value, boolean isRepeated)
{
}
