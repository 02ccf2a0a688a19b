package io.ukehi.internal.client.calls;

import io.ukehi.internal.settings.LimitCauses;

/** What runs an {@code AsyncClient}: its {@link ClientThreads}, or a simulator. Any thread may call these methods. */
public interface Runner
{
    /** There is a new call, or the client is closed. */
    void wake();

    /** Closes the client, whose media driver has stopped. Its calls end at once, with this cause. */
    void abort(Throwable cause);

    /** Whether the caller runs the client or its callbacks. */
    boolean isOwnThread();

    /** Makes a subscription, and sees to it that its events are delivered. */
    MessageQueue startSubscription();

    /** What sets the cluster's limits, as far as the client knows. */
    default LimitCauses limitCauses()
    {
        return LimitCauses.UNKNOWN;
    }

    boolean hasEnded();

    void awaitEnd() throws InterruptedException;
}
