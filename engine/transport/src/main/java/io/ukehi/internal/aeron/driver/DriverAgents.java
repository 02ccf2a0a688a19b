package io.ukehi.internal.aeron.driver;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.ukehi.internal.aeron.socket.ActiveStreams;
import io.ukehi.internal.aeron.socket.DriverSockets;
import io.ukehi.internal.aeron.socket.WholeCycles;
import io.ukehi.internal.aeron.version.AeronVersions;
import java.util.Objects;
import java.util.concurrent.ThreadFactory;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.CompositeAgent;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.NoOpIdleStrategy;
import org.agrona.concurrent.SystemEpochClock;

/**
 * Runs the sender, the receiver and the conductor of a media driver on one thread. Aeron's own modes for one thread
 * hide these agents. So the driver is launched as if each had a thread, and the factories of those threads keep the
 * agents and start nothing. Between two {@link WholeCycles}, the {@link ActiveStreams} stand in for the agents.
 */
final class DriverAgents implements Agent
{
    Agent sender;
    Agent conductor;
    private final DriverSockets sockets;
    private Agent receiver;
    private Agent cycle;
    private MediaDriver driver;
    /** Null if Aeron runs the executor. */
    private Agent executor;
    /** Null with Aeron 1.51. */
    private QueuedDriver queued;
    private NanoClock clock;
    private BooleanSupplier hasCommands;
    private boolean isInWholeCycle;

    /** Before the driver is launched. */
    DriverAgents(final MediaDriver.Context context, final DriverSockets sockets)
    {
        this.sockets = sockets;
        context.threadingMode(ThreadingMode.DEDICATED)
            .senderThreadFactory(keeping(agent -> sender = agent))
            .receiverThreadFactory(keeping(agent -> receiver = agent))
            .conductorThreadFactory(keeping(agent -> conductor = agent))
            .senderIdleStrategy(NoOpIdleStrategy.INSTANCE)
            .receiverIdleStrategy(NoOpIdleStrategy.INSTANCE)
            .conductorIdleStrategy(NoOpIdleStrategy.INSTANCE);
    }

    /** Returns a factory of threads that never start. */
    static ThreadFactory keeping(final Consumer<Agent> keeper)
    {
        return runner ->
        {
            keeper.accept(((AgentRunner)runner).agent());
            return new Thread()
            {
                @Override
                public void start()
                {
                    // The keeper runs the agent. The runner still closes it.
                }
            };
        };
    }

    /**
     * The agents of Aeron 1.51 call each other without queues if the mode says that they share a thread, which spares
     * them the troubles of a {@link QueuedDriver}. Aeron decides that right after it has made its counted error
     * handler. It then reads the clock, and only afterwards chooses the threads. So the clock changes the mode.
     */
    static void keepDirectCalls(final MediaDriver.Context context)
    {
        final EpochClock clock = Objects.requireNonNullElse(context.epochClock(), SystemEpochClock.INSTANCE);
        context.threadingMode(ThreadingMode.INVOKER).epochClock(() ->
        {
            if (null != context.countedErrorHandler())
            {
                context.threadingMode(ThreadingMode.DEDICATED).epochClock(clock);
            }
            return clock.time();
        });
    }

    /** @param queues null with Aeron 1.51. */
    void onLaunched(final MediaDriver launched, final QueuedDriver queues)
    {
        if (null == sender || null == receiver || null == conductor)
        {
            throw AeronVersions.unfit("a thread factory for each of the driver's sender, receiver and conductor", null);
        }
        driver = launched;
        queued = queues;
        if (null != queued)
        {
            sender = queued.resting(sender);
            executor = queued.executor();
        }
        sender = new Sending(sender);
        cycle = null == executor ?
            new CompositeAgent(sender, receiver, conductor) : new CompositeAgent(sender, receiver, executor, conductor);
    }

    /** @param areCommandsWaiting whether clients have sent commands that the conductor has not read. */
    void skipIdleStreams(final BooleanSupplier areCommandsWaiting)
    {
        hasCommands = () -> areCommandsWaiting.getAsBoolean() || null != queued && queued.hasCommands();
        clock = driver.context().nanoClock();
        sockets.activeStreams.onLaunched(driver.context(), conductor);
    }

    @Override
    public void onStart()
    {
        cycle.onStart();
    }

    @Override
    public int doWork() throws Exception
    {
        final int streamCount = sockets.activeStreams.streamCount();
        if (WholeCycles.areFew(streamCount))
        {
            return cycle.doWork();
        }
        if (hasCommands.getAsBoolean())
        {
            sockets.wholeCycles.onChange();
        }
        final long nowNs = clock.nanoTime();
        final long untilWholeNs = sockets.wholeCycles.untilNs(streamCount, nowNs);
        if (untilWholeNs > 0)
        {
            sockets.comeBackIn(untilWholeNs);
            return sender.doWork() + sockets.activeStreams.receive(nowNs);
        }
        isInWholeCycle = true;
        try
        {
            return cycle.doWork();
        }
        finally
        {
            isInWholeCycle = false;
        }
    }

    /** Closes the driver, which closes each agent once. No other thread may still run this agent. */
    @Override
    public void onClose()
    {
        if (null != executor)
        {
            executor.onClose();
        }
        driver.close();
    }

    @Override
    public String roleName()
    {
        return driver.aeronDirectoryName() + " " + cycle.roleName();
    }

    /** Aeron's sender, or the active streams in its place. Both leave packed datagrams behind. */
    private final class Sending implements Agent
    {
        private final Agent aerons;

        Sending(final Agent aerons)
        {
            this.aerons = aerons;
        }

        @Override
        public void onStart()
        {
            aerons.onStart();
        }

        @Override
        public int doWork() throws Exception
        {
            final int workCount = isInWholeCycle || WholeCycles.areFew(sockets.activeStreams.streamCount()) ?
                aerons.doWork() : sockets.activeStreams.send(clock.nanoTime());
            sockets.sendPacked();
            return workCount + sockets.activeStreams.readAnswers();
        }

        @Override
        public String roleName()
        {
            return aerons.roleName();
        }
    }
}
