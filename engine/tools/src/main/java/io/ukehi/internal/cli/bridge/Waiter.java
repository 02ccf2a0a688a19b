package io.ukehi.internal.cli.bridge;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.agrona.LangUtil;

/** Does all the waiting of a check, so that each wait has a limit, and the clients are served meanwhile. */
final class Waiter
{
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final Duration LAST_WAIT = Duration.ofSeconds(3);

    /** The check cannot go on. The findings say why. */
    static final class GivenUp extends RuntimeException
    {
        private static final long serialVersionUID = 1;
    }

    private final Observations observations;
    private final BooleanSupplier isStopAsked;
    private final Duration timeout;
    private final List<Runnable> duties = new ArrayList<>();

    Waiter(final Observations observations, final BooleanSupplier isStopAsked)
    {
        this.observations = observations;
        this.isStopAsked = isStopAsked;
        timeout = observations.settings.timeout();
    }

    /** Adds something to do in each round of each wait. */
    void addDuty(final Runnable duty)
    {
        duties.add(duty);
    }

    GivenUp giveUp(final String reason)
    {
        observations.findings.add(Verdict.INCOMPLETE, reason, null);
        return new GivenUp();
    }

    /** @param what completes "waited for". */
    void await(final String what, final BooleanSupplier condition)
    {
        await(what, condition, () -> 0);
    }

    /** Gives up when a value that moves towards the condition has stood still for the timeout. */
    void await(final String what, final BooleanSupplier condition, final LongSupplier progress)
    {
        if (!isMet(timeout, condition, progress))
        {
            // A call that hangs is the better explanation, and may be a little younger than this wait.
            final long nowNs = System.nanoTime();
            isMet(timeout.multipliedBy(2), () -> !observations.calls.isAnyOlderThan(nowNs), () -> 0);
            if (!condition.getAsBoolean())
            {
                throw giveUp("the check has waited " + timeout.toSeconds() + " s for " + what);
            }
        }
    }

    /** Returns false when the progress has stood still for a time. */
    boolean isMet(final Duration limit, final BooleanSupplier condition, final LongSupplier progress)
    {
        long sinceNs = System.nanoTime();
        long reached = progress.getAsLong();
        while (!condition.getAsBoolean())
        {
            serve();
            final long now = progress.getAsLong();
            if (now != reached)
            {
                reached = now;
                sinceNs = System.nanoTime();
            }
            else if (System.nanoTime() - sinceNs > limit.toNanos())
            {
                return false;
            }
            LockSupport.parkNanos(PAUSE_NS);
        }
        return true;
    }

    /** Gives up if the process is asked to end. */
    void checkStop()
    {
        if (isStopAsked.getAsBoolean())
        {
            throw giveUp("the process ends, because of a signal or because the service has called System.exit");
        }
    }

    /** Does one round of the duties. */
    void serve()
    {
        checkStop();
        if (observations.calls.reportHanging(timeout))
        {
            throw new GivenUp();
        }
        duties.forEach(Runnable::run);
    }

    /** Runs work on files on another thread. It takes as long as they need, so only a stop ends it early. */
    <T> T runUntilStopped(final Callable<T> task) throws IOException, InterruptedException
    {
        checkStop();
        final FutureTask<T> future = new FutureTask<>(task);
        final Thread thread = Thread.ofPlatform().name("ukehi-check-files").daemon().start(future);
        try
        {
            while (!thread.join(Duration.ofNanos(PAUSE_NS)))
            {
                checkStop();
            }
        }
        finally
        {
            // It must not write to the check's directory after that is removed.
            thread.interrupt();
            thread.join(LAST_WAIT);
        }
        if (Future.State.FAILED == future.state())
        {
            LangUtil.rethrowUnchecked(future.exceptionNow());
        }
        return future.resultNow();
    }

    /** Runs something that may block on another thread, and throws what it throws. */
    void run(final String what, final Runnable task)
    {
        final FutureTask<Void> future = new FutureTask<>(task, null);
        Thread.ofPlatform().name("ukehi-check-step").daemon().start(future);
        await(what, future::isDone);
        if (Future.State.FAILED == future.state())
        {
            LangUtil.rethrowUnchecked(future.exceptionNow());
        }
    }
}
