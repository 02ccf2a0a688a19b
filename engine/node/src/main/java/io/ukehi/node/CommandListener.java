package io.ukehi.node;

import org.agrona.DirectBuffer;

/**
 * Receives the outcomes of the commands that were passed to {@link UkehiNode#offer}. The node calls it once for each
 * command, on the duty-cycle thread, so it must return quickly and must not block.
 */
@FunctionalInterface
public interface CommandListener
{
    /**
     * Called when a command has ended.
     *
     * @param correlationId the id that {@link UkehiNode#offer} returned for the command.
     * @param outcome       how the command ended.
     * @param index         the command's index in the log; 0 unless it was committed or has failed.
     * @param fencingToken  the command's fencing token; 0 unless it was committed.
     * @param reply         the buffer with the state machine's reply. The node reuses it, so it is valid only during
     *                      the call.
     * @param offset        the offset of the reply in bytes.
     * @param length        the length of the reply in bytes; 0 unless the command was committed.
     */
    void onCommand(
        long correlationId,
        CommandOutcome outcome,
        long index,
        long fencingToken,
        DirectBuffer reply,
        int offset,
        int length);
}
