package io.ukehi.kv;

import io.ukehi.push.OtherHistoryException;
import io.ukehi.push.Position;

/**
 * Receives the changes of watched keys, in order and each once: see {@link KvClient#watch}. If a method throws, the
 * client's call throws the same at its end, and the change counts as received. If a method asks the store through the
 * same client, that call throws an {@link IllegalStateException}.
 */
public interface KvWatchListener
{
    /** A key has a new value. Its version is the revision of the change. */
    void onPut(KvEntry entry);

    /** A key and its value were removed, by a command or because they had expired. */
    void onDelete(byte[] key, long revision);

    /**
     * The cluster no longer has all changes since this revision, or began to keep them later. Read the present state;
     * the changes from then on follow. Throws a {@link KvException} if not overridden.
     *
     * @param revision of the last change that was received; or the one before the first that was wanted.
     */
    default void onMissed(final long revision)
    {
        throw new KvException(KvStatus.NOT_FOUND, "the cluster no longer has all changes after revision " + revision +
            ": read the present state, and watch from there");
    }

    /**
     * The position is not in the cluster's history: the cluster was restored from a backup, or is another one.
     * This is the last call, and the watch is closed. Read the present state, and watch from there.
     * Throws an {@link OtherHistoryException} if not overridden.
     *
     * @param key that was watched, or the prefix.
     */
    default void onOtherHistory(final byte[] key, final Position position)
    {
        throw new OtherHistoryException(position);
    }
}
