package io.ukehi.internal.node.cycle;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentTerminationException;
import org.agrona.concurrent.NanoClock;

/**
 * The duty cycle of a node without a thread of its own. One thread at a time runs it; a second one is refused.
 * <p>
 * The thread that invokes the node also runs its last cycle, since the state machine and the listeners belong to that
 * thread. If it does not invoke the node again, the thread that closes the node runs the last cycle.
 */
public final class InvokedCycle
{
    /** The duty cycle. */
    public interface Cycle extends Agent
    {
        @Override
        int doWork();

        /** Clears the thread's interrupt flag. Returns whether it was set since the last call. */
        boolean takeInterrupt();
    }

    /** How long close() waits for the thread that invokes the node. */
    static final long INVOKER_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(1);

    private final Cycle agent;
    private final NanoClock clock;
    private final AtomicReference<Thread> inside = new AtomicReference<>();
    private volatile Thread invoker;
    private volatile boolean isClosing;
    private volatile boolean isEndWanted;
    private volatile boolean isEnded;
    /** Time of the last invocation, while the node is being closed. */
    private volatile long invokedNs;

    public InvokedCycle(final Cycle agent, final NanoClock clock)
    {
        this.agent = agent;
        this.clock = clock;
    }

    /** Called by the thread that launches the node. */
    public void start()
    {
        agent.onStart();
    }

    /**
     * Runs one cycle.
     *
     * @return work done; 0 if there was none, or the node is closed.
     * @throws IllegalStateException if another thread runs a cycle, or a callback calls this.
     */
    public int invoke()
    {
        final Thread self = Thread.currentThread();
        final Thread other = inside.compareAndExchange(null, self);
        if (null != other)
        {
            return refuse(other);
        }
        try
        {
            if (invoker != self)
            {
                invoker = self;
            }
            if (isClosing)
            {
                invokedNs = clock.nanoTime();
            }
            return doCycle();
        }
        finally
        {
            inside.set(null);
        }
    }

    private int refuse(final Thread other)
    {
        if (Thread.currentThread() == other)
        {
            throw new IllegalStateException("a callback of the node must not invoke it: it runs within invoke()");
        }
        if (isClosing)
        {
            return 0;
        }
        throw new IllegalStateException("the thread " + other.getName() +
            " is invoking the node: let one thread do that, and call invoke() from no other");
    }

    /** Hides the thread's interrupt flag from the node, and restores it for the application. */
    private int doCycle()
    {
        boolean isInterrupted = Thread.interrupted();
        try
        {
            return isEnded ? 0 : doWork();
        }
        finally
        {
            isInterrupted |= agent.takeInterrupt();
            if (isInterrupted)
            {
                Thread.currentThread().interrupt();
            }
        }
    }

    private int doWork()
    {
        if (!isEndWanted)
        {
            try
            {
                return agent.doWork();
            }
            catch (final AgentTerminationException ignore)
            {
                // The agent has reported the reason.
            }
        }
        agent.onClose();
        isEnded = true;
        return 0;
    }

    /** Begins to close the node. From now on a thread that waits for the end may run the cycle. Idempotent. */
    public void beginClose()
    {
        if (!isClosing)
        {
            invokedNs = clock.nanoTime();
            isClosing = true;
        }
    }

    /** The next cycle is the last. */
    public void end()
    {
        isEndWanted = true;
    }

    public boolean isEnded()
    {
        return isEnded;
    }

    /**
     * Runs a cycle if this is the thread that invokes the node, or if that thread has ended or no longer invokes it.
     */
    public void standIn()
    {
        final Thread self = Thread.currentThread();
        final Thread last = invoker;
        if (!isEnded && null == inside.get() && (null == last || self == last || !last.isAlive() ||
            clock.nanoTime() - invokedNs > INVOKER_TIMEOUT_NS) && inside.compareAndSet(null, self))
        {
            try
            {
                doCycle();
            }
            finally
            {
                inside.set(null);
            }
        }
    }

    /** The thread that runs a cycle; null if there is none. */
    public Thread runner()
    {
        return inside.get();
    }

    /** Whether this thread was the last one to invoke the node. */
    public boolean isInvoker()
    {
        return Thread.currentThread() == invoker;
    }
}
