package io.ukehi.internal.http;

import com.sun.net.httpserver.HttpServer;
import io.ukehi.internal.thread.ThreadGuard;
import java.util.concurrent.CompletableFuture;
import org.agrona.ErrorHandler;

/**
 * Keeps the dispatcher of the JDK's server running. An {@link Error} ends that thread, and it allocates each second
 * even without requests. So after a moment of full heap the server would never answer again. The server makes the
 * thread itself, and only the thread's group can learn of its end.
 */
final class DispatcherGroup extends ThreadGroup
{
    private final ThreadGuard guard;
    private final Runnable dispatch = () -> Thread.currentThread().run();

    DispatcherGroup(final String name, final ErrorHandler errors)
    {
        super(name);
        guard = new ThreadGuard(errors);
    }

    /** The dispatcher takes its group from the starting thread, and is a daemon if that is one. */
    void start(final HttpServer server)
    {
        CompletableFuture.runAsync(server::start, task -> Thread.ofPlatform().group(this).daemon().start(task)).join();
    }

    /** The JVM calls this on the dispatcher's thread, which can still enter its loop again. */
    @Override
    public void uncaughtException(final Thread thread, final Throwable thrown)
    {
        guard.report(thrown);
        guard.keepRunning(dispatch);
    }
}
