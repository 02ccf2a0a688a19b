package io.ukehi.tap;

import io.ukehi.push.OtherHistoryException;
import io.ukehi.push.Position;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.SnapshotLoader;
import org.agrona.DirectBuffer;

/** Receives what a {@link LogSubscriber} delivers. Called by {@link LogSubscriber#poll} only. */
public interface LogListener
{
    /**
     * A command that the cluster has applied. If this throws, {@code poll} throws the same, and the next one begins
     * with this command again.
     *
     * @param header of the command, as the state machine saw it. Reused for every command: read what you need.
     * @param buffer with the command's bytes, valid during the call, not to be stored into.
     * @param offset of the command in bytes.
     * @param length of the command in bytes.
     */
    void onCommand(CommandHeader header, DirectBuffer buffer, int offset, int length);

    /**
     * The members no longer have all commands from the wanted index on, because a snapshot has replaced them. The
     * subscriber can deliver the state of the newest snapshot instead, and then continues behind it.
     * <p>
     * The loader gets the records that the state machine has written ({@link io.ukehi.statemachine.SnapshotTask}), and
     * {@code onEnd} after the last one. Forget everything from before when this is called: it is called again if a
     * member fails on the way.
     *
     * @param wantedIndex   from which on commands were wanted.
     * @param snapshotIndex last command that the state contains.
     * @return receives the state; null, the default, if the listener cannot use it. Then {@code poll} throws a {@link
     *         LogGoneException}.
     */
    default SnapshotLoader onSnapshot(final long wantedIndex, final long snapshotIndex)
    {
        return null;
    }

    /**
     * The position is not in the cluster's history: the cluster was restored from a backup, or is another one.
     * Discard what you have received. When this returns, the subscriber begins with index 1 of the new history, which
     * leads to {@link #onSnapshot} after a restore. If this throws, the position stays, and the call comes again.
     * Throws an {@link OtherHistoryException} if not overridden.
     */
    default void onOtherHistory(final Position position)
    {
        throw new OtherHistoryException(position);
    }
}
