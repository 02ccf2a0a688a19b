package io.ukehi.typed;

import io.ukehi.once.Settlement;

/**
 * The outcome of a request key at a {@link TypedMachine}. It is as final as a {@link Settlement}.
 *
 * @param <R> the type of the replies.
 */
public sealed interface TypedSettlement<R>
{
    /**
     * A command with the key was applied.
     *
     * @param index        the command's index in the log.
     * @param fencingToken the command's fencing token.
     * @param value        what the state machine has returned.
     * @param <R>          the type of the value.
     */
    record Applied<R>(long index, long fencingToken, R value) implements TypedSettlement<R>
    {
    }

    /**
     * A command with the key has reached the state machine and was refused, so it has changed nothing.
     *
     * @param refusal what its caller has got.
     * @param <R>     the type of the replies.
     */
    record Declined<R>(Refused refusal) implements TypedSettlement<R>
    {
    }

    /**
     * No command with the key was applied, and none will be. See {@link Settlement.NeverApplied}.
     *
     * @param <R> the type of the replies.
     */
    record NeverApplied<R>() implements TypedSettlement<R>
    {
    }

    /**
     * The cluster cannot tell. See {@link Settlement.Forgotten}.
     *
     * @param <R> the type of the replies.
     */
    record Forgotten<R>() implements TypedSettlement<R>
    {
    }
}
