package io.ukehi.node;

/**
 * How a command submitted with {@link UkehiNode#submit} ended.
 *
 * @param outcome      how the command ended.
 * @param index        the command's index in the log; 0 unless it was committed or has failed.
 * @param fencingToken the command's fencing token; 0 unless it was committed.
 * @param reply        the state machine's reply; empty unless the command was committed.
 */
public record CommandResult(CommandOutcome outcome, long index, long fencingToken, byte[] reply)
{
    /** Whether the command was committed and applied. */
    public boolean isCommitted()
    {
        return CommandOutcome.COMMITTED == outcome;
    }
}
