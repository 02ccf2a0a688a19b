package io.ukehi.spring;

import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ApplicationListener;

/**
 * Makes the program's liveness fail while its node hangs. A node that hangs tells its listeners nothing, so a thread
 * asks it. Spring destroys this bean before the node.
 */
final class HangReporter implements DisposableBean, ApplicationListener<AvailabilityChangeEvent<LivenessState>>
{
    private final BooleanSupplier isDead;
    private final ApplicationEventPublisher publisher;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(
        Thread.ofPlatform().name("ukehi-spring-liveness").daemon().factory());
    private boolean hasReported;
    /** Whether another part of the program has declared it broken. That stays when the hang ends. */
    private volatile boolean isBrokenElsewhere;

    HangReporter(final BooleanSupplier isDead, final ApplicationEventPublisher publisher, final Duration interval)
    {
        this.isDead = isDead;
        this.publisher = publisher;
        thread.scheduleWithFixedDelay(this::tryToLook, interval.toNanos(), interval.toNanos(), TimeUnit.NANOSECONDS);
    }

    private void tryToLook()
    {
        try
        {
            look();
        }
        catch (final OutOfMemoryError ignore)
        {
            // The executor would never run this task again, and the next look may find room.
        }
    }

    /** It repeats its report, because Spring Boot declares a program live when that has started. */
    private void look()
    {
        final boolean isBroken = isDead.getAsBoolean();
        if ((isBroken || hasReported && !isBrokenElsewhere) && !thread.isShutdown())
        {
            AvailabilityChangeEvent.publish(publisher, this, isBroken ? LivenessState.BROKEN : LivenessState.CORRECT);
        }
        hasReported = isBroken;
    }

    @Override
    public void onApplicationEvent(final AvailabilityChangeEvent<LivenessState> event)
    {
        if (this != event.getSource())
        {
            isBrokenElsewhere = LivenessState.BROKEN == event.getState();
        }
    }

    @Override
    public void destroy()
    {
        thread.shutdownNow();
    }
}
