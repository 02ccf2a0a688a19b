package io.ukehi.tap;

import io.ukehi.push.OtherHistoryException;
import io.ukehi.push.Position;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.SnapshotLoader;
import org.agrona.DirectBuffer;

/** Receives what a {@link LogSubscriber} delivers. Only {@link LogSubscriber#poll} calls its methods. */
public interface LogListener
{
    /**
     * Called for each command that the cluster has applied. If this method throws, {@code poll} throws the same
     * exception, and the next poll begins with this command again.
     *
     * @param header the command's header, as the state machine saw it. The object is reused for every command, so copy
     *               the values that you need.
     * @param buffer holds the command's bytes. It is valid only during the call; do not write to it.
     * @param offset the offset of the command in the buffer.
     * @param length the length of the command in bytes.
     */
    void onCommand(CommandHeader header, DirectBuffer buffer, int offset, int length);

    /**
     * Called if the members no longer have all commands from the wanted index on, because a snapshot has replaced them.
     * The subscriber can deliver the state of the newest snapshot instead, and then continues after that snapshot.
     * <p>
     * The loader gets the records that the state machine has written ({@link io.ukehi.statemachine.SnapshotTask}), and
     * {@code onEnd} after the last one. Discard everything that you have received when this method is called: it is
     * called again if a member fails during the transfer.
     *
     * @param wantedIndex   the index of the first command that the subscriber wanted.
     * @param snapshotIndex the index of the last command that the state contains.
     * @return the loader that receives the state; null, the default, if the listener cannot use a snapshot. Then
     *         {@code poll} throws a {@link LogGoneException}.
     */
    default SnapshotLoader onSnapshot(final long wantedIndex, final long snapshotIndex)
    {
        return null;
    }

    /**
     * Called if the position is not in the cluster's history: the cluster was restored from a backup, or is another
     * one. Discard what you have received. When this method returns, the subscriber begins with index 1 of the new
     * history, which leads to {@link #onSnapshot} after a restore. If this method throws, the position stays, and the
     * method is called again. The default implementation throws an {@link OtherHistoryException}.
     */
    default void onOtherHistory(final Position position)
    {
        throw new OtherHistoryException(position);
    }
}
