package io.ukehi.internal.client.calls;

import io.ukehi.internal.client.cycle.ClientCore;

/**
 * The rules of one call: when it asks again, and which exception ends it. Both clients use these classes.
 * {@link WaitingCalls} reuses one object of each, and {@link AsyncCalls} queues them. Only the thread that polls the
 * client advances a call. Times are in nanoseconds.
 */
abstract sealed class ClientCall permits CommandCall, ReadCall, NameCall
{
    /** Null before the start, and perhaps after the end. */
    ClientCore core;
    Explanations explain;
    long timeoutNs;
    long deadlineNs;
    private boolean isEnded;
    private RuntimeException failure;

    /** The program makes the call. */
    final void begin(final long nowNs, final long newTimeoutNs)
    {
        timeoutNs = newTimeoutNs;
        deadlineNs = nowNs + newTimeoutNs;
        isEnded = false;
        failure = null;
    }

    final long beganNs()
    {
        return deadlineNs - timeoutNs;
    }

    /** The client takes the call over. */
    void start(final ClientCore ofClient, final Explanations explanations)
    {
        core = ofClient;
        explain = explanations;
    }

    /**
     * Takes the call's next step, if one is due, without waiting.
     *
     * @param nowNs must be read after the call began. Otherwise an unlimited timeout would overflow.
     * @return whether the call has ended.
     */
    abstract boolean advance(long nowNs);

    final boolean isEnded()
    {
        return isEnded;
    }

    /** Why the call has ended without a result; null if it has one, or has not ended. */
    final RuntimeException failure()
    {
        return failure;
    }

    final void throwIfFailed()
    {
        if (null != failure)
        {
            throw failure;
        }
    }

    final boolean isOverdue(final long nowNs)
    {
        return nowNs - deadlineNs >= 0;
    }

    /** Ends the call, with a result if the failure is null. Returns true. */
    final boolean end(final RuntimeException newFailure)
    {
        isEnded = true;
        failure = newFailure;
        return true;
    }

    /** Ends the call, unless the failure is null. Returns whether it has. */
    final boolean failIfAny(final RuntimeException newFailure)
    {
        return null != newFailure && end(newFailure);
    }
}
