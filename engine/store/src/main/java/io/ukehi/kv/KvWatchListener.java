package io.ukehi.kv;

import io.ukehi.push.OtherHistoryException;
import io.ukehi.push.Position;

/**
 * Receives the changes of watched keys, in order and exactly once: see {@link KvClient#watch}. If a method throws, the
 * client's call that delivered the change throws the same exception at its end, and a later call repeats the change.
 * If a method asks the store through the same client, that call throws an {@link IllegalStateException}.
 */
public interface KvWatchListener
{
    /** Called when a key has a new value. The entry's version is the revision of the change. */
    void onPut(KvEntry entry);

    /** Called when a key and its value were removed, by a command or because they had expired. */
    void onDelete(byte[] key, long revision);

    /**
     * Called if the cluster no longer has all changes after this revision, or began to keep them only later. Read the
     * current state; the watch continues with the changes from then on. The default implementation throws a
     * {@link KvException}.
     *
     * @param revision the revision of the last change that was received, or the one before the first that was wanted.
     */
    default void onMissed(final long revision)
    {
        throw new KvException(KvStatus.NOT_FOUND, "the cluster no longer has all changes after revision " + revision +
            ": read the present state, and watch from there");
    }

    /**
     * Called if the position is not in the cluster's history: the cluster was restored from a backup, or is another
     * one. This is the last call, and the watch is closed. Read the present state, and watch from there. The default
     * implementation throws an {@link OtherHistoryException}.
     *
     * @param key the key that was watched, or the prefix.
     */
    default void onOtherHistory(final byte[] key, final Position position)
    {
        throw new OtherHistoryException(position);
    }
}
