package io.ukehi.once;

/**
 * The final outcome of a {@link RequestKey}. It does not change while the cluster keeps the key. With security, it says
 * nothing about the same key of a client with another name in its certificate.
 */
public sealed interface Settlement
{
    /**
     * A command with the key was applied.
     *
     * @param index        the command's index in the log.
     * @param fencingToken the command's fencing token.
     * @param reply        the state machine's reply. The array belongs to the caller.
     */
    record Applied(long index, long fencingToken, byte[] reply) implements Settlement
    {
    }

    /** No command with the key was applied. The key is now barred, so the cluster refuses a copy that is in flight. */
    record NeverApplied() implements Settlement
    {
    }

    /**
     * The cluster cannot tell. The key was first sent before the oldest key that the cluster still has, or before a
     * restore or a take-over that may have lost its command. The key is now barred too.
     */
    record Forgotten() implements Settlement
    {
    }
}
