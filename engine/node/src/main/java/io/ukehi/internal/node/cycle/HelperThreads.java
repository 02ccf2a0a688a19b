package io.ukehi.internal.node.cycle;

import io.ukehi.internal.log.LogFlusher;
import io.ukehi.internal.node.monitoring.CommandWatch;
import io.ukehi.internal.node.monitoring.CounterValues;
import io.ukehi.internal.node.monitoring.HangWatch;
import io.ukehi.internal.node.monitoring.NodeEvents;
import io.ukehi.internal.node.resources.NodeStorage;
import io.ukehi.internal.thread.HelperIdle;
import io.ukehi.internal.thread.Sleeper;
import io.ukehi.internal.thread.ThreadGuard;
import io.ukehi.node.NodeCounters;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.CompositeAgent;

/**
 * The two threads that do a node's slow work: the log's flusher, and the writer of snapshots. The latter also reports a
 * callback that blocks. Both sleep longer while the node is idle.
 */
public final class HelperThreads implements AutoCloseable
{
    /** Interval in which the snapshots' thread checks for a slow call: several times in an election timeout. */
    private static final long WATCH_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(25);

    private final NodeStorage storage;
    private final CounterValues counters;
    private final NodeEvents events;
    private final Sleeper sleeper;
    private final HelperIdle flusherIdle;
    private final HelperIdle snapshotsIdle;
    private NodeAgent agent;
    private AgentRunner flusherRunner;
    private AgentRunner snapshotRunner;

    /** The storage must be open. The sleeper is the object on which the duty cycle sleeps. */
    public HelperThreads(
        final NodeStorage storage, final CounterValues counters, final NodeEvents events, final Sleeper sleeper)
    {
        this.counters = counters;
        this.storage = storage;
        this.events = events;
        this.sleeper = sleeper;
        final LogFlusher flusher = storage.log.flusher();
        flusherIdle = HelperIdle.ofFlusher(
            flusher.isBatching(), flusher::pauseNs, HelperIdle.MIN_SLEEP_NS,
            () -> sleepNs(HelperIdle.MAX_SLEEP_NS), flusher::isWaitedFor);
        snapshotsIdle = new HelperIdle(this::snapshotsSleepNs, () -> false, sleeper::wake);
    }

    public void start(
        final NodeAgent agent,
        final ErrorHandler onError,
        final BiFunction<String, AgentRunner, Thread> newThread,
        final HangWatch hangs,
        final CommandWatch commands)
    {
        this.agent = agent;
        final LogFlusher flusher = storage.log.flusher();
        flusher.waker(flusherIdle::wake);
        flusher.onProgress(sleeper::wake);
        flusherRunner = new AgentRunner(flusherIdle, onError, null, flusher);
        snapshotRunner = new AgentRunner(snapshotsIdle, onError, null,
            new CompositeAgent(storage.start.snapshots().worker(), new Watches(hangs, commands)));
        newThread.apply(agent.roleName() + "-flusher", flusherRunner).start();
        newThread.apply(agent.roleName() + "-snapshots", snapshotRunner).start();
    }

    /** The watches allocate for their reports, and the node can do without those while the heap is full. */
    private final class Watches implements Agent
    {
        private final ThreadGuard guard = ThreadGuard.ofDutyCycle(events.errors::deliver);
        private final Runnable[] looks;

        Watches(final HangWatch hangs, final CommandWatch commands)
        {
            looks = new Runnable[]{
                agent.member.replica::remindOfTime, hangs::doWork, commands::doWork,
                events::watchListeners, guard::keepReserve,
                () -> storage.keepSealed(counters.get(NodeCounters.Kind.COMMIT_INDEX))};
        }

        @Override
        public int doWork()
        {
            for (final Runnable look : looks)
            {
                guard.complete(look);
            }
            return 0;
        }

        @Override
        public String roleName()
        {
            return "watches";
        }
    }

    /** Ends the long sleep of both threads, because the node has something to do again. */
    public void rouse()
    {
        flusherIdle.rouse();
        snapshotsIdle.rouse();
    }

    /** A resting node may call the state machine too, for example for its digest. */
    private long snapshotsSleepNs()
    {
        return sleeper.isAsleep() ? sleepNs(WATCH_INTERVAL_NS) : WATCH_INTERVAL_NS;
    }

    private long sleepNs(final long busyNs)
    {
        return agent.isResting() ? HelperIdle.LONG_SLEEP_NS : busyNs;
    }

    /** Waits until both threads have ended. */
    @Override
    public void close()
    {
        CloseHelper.closeAll(events.errors, () -> HelperIdle.end(snapshotRunner), () -> HelperIdle.end(flusherRunner));
    }
}
