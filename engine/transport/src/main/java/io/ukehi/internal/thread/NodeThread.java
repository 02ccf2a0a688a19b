package io.ukehi.internal.thread;

/**
 * A thread that belongs to a node. It ignores interrupts: only the node ends it, and Aeron's client closes itself when
 * it finds the interrupt flag set.
 */
public final class NodeThread extends Thread
{
    public NodeThread(final Runnable runnable, final String name)
    {
        super(runnable, name);
        setDaemon(true);
    }

    @Override
    public void interrupt()
    {
        // Neither a callback nor the application may stop a node by an interrupt.
    }

    /** Interrupts the thread, for a callback that waits while the node is being closed. */
    public void rouse()
    {
        super.interrupt();
    }
}
