package io.ukehi.spring;

import io.ukehi.node.NodeListener;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ApplicationListener;

/** Makes the program's liveness fail when its node has failed, because only a restart brings the node back. */
final class LivenessReporter implements NodeListener, ApplicationListener<ApplicationReadyEvent>
{
    private final ApplicationEventPublisher publisher;
    private volatile Throwable failure;

    LivenessReporter(final ApplicationEventPublisher publisher)
    {
        this.publisher = publisher;
    }

    @Override
    public void onFailure(final Throwable cause)
    {
        failure = cause;
        AvailabilityChangeEvent.publish(publisher, cause, LivenessState.BROKEN);
    }

    /** Spring Boot declares a started program live, also if the node has failed before, as in the replay of its log. */
    @Override
    public void onApplicationEvent(final ApplicationReadyEvent event)
    {
        if (null != failure)
        {
            onFailure(failure);
        }
    }
}
