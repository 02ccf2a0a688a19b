package io.ukehi.bridge;

import io.aeron.cluster.client.ClusterException;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.exceptions.AeronException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.agrona.LangUtil;
import org.agrona.concurrent.AgentTerminationException;

/** Takes a service's exceptions and the bridge's warnings to the program, as Aeron's container does. */
final class ServiceErrors
{
    private static final long HOOK_WAIT_MS = 1000;

    /** A place in the service's context that only Aeron's container fills, as a NullPointerException names it. */
    private static final Pattern MISSING =
        Pattern.compile("ClusteredServiceContainer\\$Context\\.(\\w+)\\(\\)\" is null");

    private final ClusteredServiceContainer.Context context;
    private final BridgeDriver driver;
    private boolean hasRunHook;

    ServiceErrors(final ClusteredServiceContainer.Context context, final BridgeDriver driver)
    {
        this.context = context;
        this.driver = driver;
    }

    /** Whether this stops the node: the service asks for that, or cannot go on. */
    static boolean isFatal(final Throwable error)
    {
        return error instanceof Error || error instanceof AgentTerminationException;
    }

    /** Reports an exception of the service, or throws it again if it {@link #isFatal is fatal}. */
    void onError(final Throwable error)
    {
        if (error instanceof AgentTerminationException)
        {
            runTerminationHook();
        }
        if (isFatal(error))
        {
            LangUtil.rethrowUnchecked(error);
        }
        // What a service does without its driver must not become a part of its state.
        driver.check();
        context.countedErrorHandler().onError(explained(error));
    }

    void warn(final String text)
    {
        context.errorHandler().onError(new ClusterException(text, AeronException.Category.WARN));
    }

    /**
     * Tells the program once that the service ends although nobody has closed the node. The hook has a thread of its
     * own, because it may close the node or exit, and both wait for the node's thread.
     */
    void runTerminationHook()
    {
        if (!hasRunHook)
        {
            hasRunHook = true;
            try
            {
                Thread.ofPlatform().name("ukehi-termination-hook").start(context.terminationHook()).join(HOOK_WAIT_MS);
            }
            catch (final InterruptedException ignore)
            {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Aeron's context is a final class, so the bridge cannot refuse the call that asks for what it lacks. */
    static Throwable explained(final Throwable error)
    {
        final Matcher missing = MISSING.matcher(String.valueOf(error.getMessage()));
        return !(error instanceof NullPointerException) || !missing.find() ? error :
            new ClusterException("the service uses context()." + missing.group(1) + "() at " +
            Stream.of(error.getStackTrace()).findFirst().map(String::valueOf).orElse("some place") + ", which only " +
            "Aeron's container provides: set it in the context that you give to the ServiceBridge", error);
    }
}
