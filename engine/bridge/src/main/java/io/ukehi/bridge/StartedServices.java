package io.ukehi.bridge;

import io.aeron.cluster.client.ClusterException;
import io.aeron.cluster.service.ClusteredService;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;

/**
 * The service objects that bridges have started in this process. A service that starts twice adds the snapshot or the
 * log to the state that it has, and nothing would show that. Any thread may call this class.
 */
final class StartedServices
{
    /** A list, because a service's own equals and hashCode may depend on its state. */
    private static final List<WeakReference<ClusteredService>> STARTED = new ArrayList<>();

    private StartedServices()
    {
    }

    static synchronized void add(final ClusteredService service)
    {
        STARTED.removeIf(reference -> reference.refersTo(null));
        if (STARTED.stream().anyMatch(reference -> reference.refersTo(service)))
        {
            throw new ClusterException("the factory has returned a " + service.getClass().getName() + " that was " +
                "started before, and would have its state twice. Make a new service at each call, as " +
                "YourService::new does, or start a new process");
        }
        STARTED.add(new WeakReference<>(service));
    }
}
