package io.ukehi.internal.aeron.driver;

import static io.ukehi.internal.aeron.version.AeronInternals.use;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.aeron.logbuffer.FrameDescriptor;
import io.ukehi.internal.aeron.socket.DriverSockets;
import io.ukehi.internal.aeron.version.AeronPart;
import io.ukehi.internal.aeron.version.AeronVersions;
import io.ukehi.internal.thread.HelperIdle;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.locks.LockSupport;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.OneToOneConcurrentArrayQueue;
import org.agrona.concurrent.status.AtomicCounter;
import org.agrona.concurrent.status.CountersReader;

/**
 * Makes a media driver of Aeron 1.52 or later fit for a duty cycle. The parts of such a driver pass commands through
 * queues, even if they share one thread.
 * <ul>
 *   <li>Its resource agent, which looks up names and makes files, polls for tasks. This class gives the agent a thread
 *   that sleeps until there is one, like the executor of Aeron 1.51.</li>
 *   <li>Its conductor waits for room in a queue that only the same thread can empty. It would wait for ever when a
 *   thousand streams end at once. This class makes the queues long enough for all streams.</li>
 *   <li>The sender of 1.52.0 and 1.52.1 reports work in each cycle, so no thread would ever sleep.</li>
 * </ul>
 */
public final class QueuedDriver
{
    private final MediaDriver.Context context;
    private final OneToOneConcurrentArrayQueue<Runnable> tasks;
    private final Queue<Runnable> senderQueue;
    private final Queue<Runnable> receiverQueue;
    private final Queue<Runnable> conductorQueue;
    private final HelperIdle idle;
    private final Thread thread;
    private Agent resources;
    private volatile boolean isClosing;

    /** Before the driver is launched. */
    QueuedDriver(final MediaDriver.Context context, final DriverSockets sockets, final ThreadFactory executors)
    {
        this.context = context;
        // A stream has more counters than it causes commands for one queue when it ends.
        final int capacity = context.counterValuesBufferLength() / CountersReader.COUNTER_LENGTH;
        tasks = new OneToOneConcurrentArrayQueue<>(capacity);
        if (AeronPart.Use.RESOURCES.isPossible())
        {
            use(AeronPart.RESOURCE_QUEUE, context, tasks);
            use(AeronPart.RESOURCE_THREADS, context, DriverAgents.keeping(agent -> resources = agent));
        }
        senderQueue = new OneToOneConcurrentArrayQueue<>(capacity);
        receiverQueue = new OneToOneConcurrentArrayQueue<>(capacity);
        conductorQueue = sockets.conductorQueue;
        use(AeronPart.SENDER_QUEUE, context, senderQueue);
        use(AeronPart.RECEIVER_QUEUE, context, receiverQueue);
        use(AeronPart.CONDUCTOR_QUEUE, context, conductorQueue);
        idle = new HelperIdle(() -> HelperIdle.LONG_SLEEP_NS, () -> isClosing || !tasks.isEmpty(), sockets::wake);
        thread = executors.newThread(this::runResources);
        thread.setName("aeron-executor");
    }

    /** After the launch: returns an agent that starts, wakes and ends the second thread; null if Aeron runs its own. */
    Agent executor()
    {
        return null == resources ? null : new ResourceWaker();
    }

    /** Whether the driver's parts have commands for each other. Each takes at most one in a cycle. */
    boolean hasCommands()
    {
        return !senderQueue.isEmpty() || !receiverQueue.isEmpty() || !conductorQueue.isEmpty();
    }

    /** After the launch: returns a sender that reports only real work. */
    Agent resting(final Agent sender)
    {
        return !List.of("1.52.0", "1.52.1").contains(AeronVersions.driverVersion()) ? sender :
            new RestingSender(sender, context.systemCounters().get(SystemCounterDescriptor.STATUS_MESSAGES_RECEIVED));
    }

    private void runResources()
    {
        while (!isClosing || !tasks.isEmpty())
        {
            try
            {
                // With the flag set, the thread could neither sleep nor map a file.
                Thread.interrupted();
                idle.idle(resources.doWork());
            }
            catch (final Exception ex)
            {
                context.countedErrorHandler().onError(ex);
            }
        }
    }

    /** Takes the place of the resource agent on the driver's thread. */
    private final class ResourceWaker implements Agent
    {
        @Override
        public void onStart()
        {
            resources.onStart();
            thread.start();
        }

        @Override
        public int doWork()
        {
            if (!tasks.isEmpty())
            {
                idle.wake();
            }
            return 0;
        }

        /** The conductor unmaps the driver's counters next, so the other thread must have ended. */
        @Override
        public void onClose()
        {
            isClosing = true;
            while (thread.isAlive())
            {
                idle.wake();
                LockSupport.parkNanos(HelperIdle.MIN_SLEEP_NS);
            }
        }

        @Override
        public String roleName()
        {
            return resources.roleName();
        }
    }

    /** Does not count a look at the sockets as work, but counts the status messages that it has found. */
    private record RestingSender(Agent sender, AtomicCounter statusMessages) implements Agent
    {
        @Override
        public void onStart()
        {
            sender.onStart();
        }

        @Override
        public int doWork() throws Exception
        {
            final long before = statusMessages.get();
            final int work = sender.doWork();
            // The bytes that were sent are whole frames.
            return work - Math.min(1, work % FrameDescriptor.FRAME_ALIGNMENT) + (int)(statusMessages.get() - before);
        }

        @Override
        public String roleName()
        {
            return sender.roleName();
        }
    }
}
