package io.ukehi.once;

/**
 * The final outcome of a {@link RequestKey}. While the cluster keeps the key, an applied command stays applied and a
 * barred key stays barred. {@link Forgotten} only says that the cluster cannot prove the outcome for this call. So once
 * a call without a time has got that answer, later calls may get {@link NeverApplied} and then {@link Forgotten} again,
 * which does not take the earlier answer back. With security, a settlement says nothing about the same key of a client
 * with another name in its certificate.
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

    /**
     * No command with the key was applied, or that command has failed. The key is now barred, so the cluster refuses a
     * copy that is in flight.
     */
    record NeverApplied() implements Settlement
    {
    }

    /**
     * The cluster cannot tell. The key may have been first sent before an applied key that the cluster has forgotten,
     * or before a restore or a take-over that may have lost its command. The key is now barred too. A caller that has
     * given no time may ask again with one.
     * <p>
     * The cluster compares the caller's time of the first attempt with its own time, and allows for clocks that differ
     * by 30 s, or by a quarter of the retention if that is less. If cluster time is further behind the caller's clock,
     * and the request to settle is also delayed by more than that, a forgotten key can be reported as
     * {@link NeverApplied}.
     */
    record Forgotten() implements Settlement
    {
    }
}
