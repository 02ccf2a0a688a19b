package io.ukehi.table;

import io.ukehi.internal.assertion.SingleStart;

/**
 * Decides who may use the tables of a machine. The thread of the last callback may read them, and may change them
 * during a callback that every member makes. The checks find mistakes; they do not make the tables thread-safe.
 */
final class TableAccess
{
    final SingleStart starts = new SingleStart();
    private boolean isStopped;
    /** Null before the start, after the stop, and while the thread of the duty cycle is not known. */
    private Thread owner;
    private boolean isChanging;
    private long period;

    boolean isStarted()
    {
        return starts.isStarted();
    }

    boolean isRunning()
    {
        return isStarted() && !isStopped;
    }

    void start()
    {
        starts.start();
    }

    void stop()
    {
        isStopped = true;
        owner = null;
    }

    /** A callback begins or ends on this thread. */
    void nextPeriod()
    {
        // Only a running machine has an owner, so the usual callback needs neither the volatile read nor the store.
        if (Thread.currentThread() != owner)
        {
            if (!isRunning())
            {
                throw notRunning();
            }
            owner = Thread.currentThread();
        }
        period++;
    }

    /**
     * Lets any thread read until the next callback. The thread that launches a node may start the machine and begin to
     * load it, while another one runs the duty cycle and may begin with a callback that this class does not see.
     */
    void handOver()
    {
        owner = null;
    }

    /** A number that changes when a callback begins or ends. */
    long period()
    {
        return period;
    }

    /** A callback begins or ends that may change the state. */
    void changing(final boolean isAllowed)
    {
        nextPeriod();
        isChanging = isAllowed;
    }

    void checkReader()
    {
        if (Thread.currentThread() == owner)
        {
            return;
        }
        if (!isRunning())
        {
            throw notRunning();
        }
        if (null != owner)
        {
            throw new IllegalStateException(
                "only the thread that calls the state machine may use its tables: send a query from other threads");
        }
    }

    void checkWriter()
    {
        checkReader();
        if (!isChanging)
        {
            throw new IllegalStateException("only this member would make the change: change tables and use services " +
                "in apply and in the callbacks for timers, sessions and terms, not in a query or at another time");
        }
    }

    private IllegalStateException notRunning()
    {
        return new IllegalStateException(isStopped ?
            "the state machine has stopped, and the memory of its tables is freed: read them before the stop" :
            "the state machine has not started, so a constructor cannot use its tables: put the first rows with a " +
            "command, or in applyNewTerm if they are missing. Only a node or the test kit starts a machine, and a " +
            "wrapper must pass on onStart(Services), as ForwardingStateMachine does");
    }
}
