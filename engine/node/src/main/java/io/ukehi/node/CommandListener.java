package io.ukehi.node;

import org.agrona.DirectBuffer;

/**
 * Called once for each command of {@link UkehiNode#offer} that has ended, on the duty-cycle thread. It must return
 * quickly and must not block.
 */
@FunctionalInterface
public interface CommandListener
{
    /**
     * @param correlationId as returned by offer.
     * @param outcome       how it ended.
     * @param index         in the log, 0 unless committed.
     * @param fencingToken  of the command, 0 unless committed.
     * @param reply         of the state machine; reused, valid during the call.
     * @param offset        of the reply in bytes.
     * @param length        of the reply in bytes, 0 unless committed.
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
