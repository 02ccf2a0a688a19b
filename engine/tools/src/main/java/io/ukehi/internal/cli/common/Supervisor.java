package io.ukehi.internal.cli.common;

import io.ukehi.internal.events.EventLine;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Reports to the supervisor that started the process, by systemd's protocol: once that the member is ready, and then
 * that its duty cycle still answers, if the supervisor wants to know. The JDK has no sockets of the kind that the
 * protocol needs, so systemd's own program sends the messages.
 */
public final class Supervisor
{
    private static final String PROGRAM = "systemd-notify";
    /** Messages for each interval in which the supervisor expects one. */
    private static final int SAFETY = 3;

    private final Consumer<String> messages;
    private final boolean isPresent;
    private final long intervalNs;
    private long reportedNs;
    private CompletableFuture<?> answer;

    /**
     * @param environment of the process: it says whether there is a supervisor, and what it expects.
     * @param messages    takes the messages.
     */
    public Supervisor(final Map<String, String> environment, final Consumer<String> messages)
    {
        this.messages = messages;
        isPresent = environment.containsKey("NOTIFY_SOCKET");
        final String interval = isPresent ? environment.getOrDefault("WATCHDOG_USEC", "0") : "0";
        intervalNs = TimeUnit.MICROSECONDS.toNanos(Long.parseLong(interval)) / SAFETY;
    }

    public void onReady()
    {
        reportedNs = System.nanoTime();
        if (isPresent)
        {
            messages.accept("READY=1");
        }
    }

    /** Whether the supervisor expects reports. */
    public boolean isWatching()
    {
        return intervalNs > 0;
    }

    /**
     * Called several times a second, if the supervisor {@link #isWatching() expects reports}.
     *
     * @param question asks the duty cycle anything.
     */
    public void report(final Supplier<CompletableFuture<?>> question)
    {
        if (0 == intervalNs || System.nanoTime() - reportedNs < intervalNs)
        {
            return;
        }
        answer = null == answer ? question.get() : answer;
        // A refusal also shows that the duty cycle runs.
        if (answer.isDone())
        {
            answer = null;
            reportedNs = System.nanoTime();
            messages.accept("WATCHDOG=1");
        }
    }

    /** Sends a message through the supervisor's own program. */
    public static void send(final String message)
    {
        try
        {
            new ProcessBuilder(PROGRAM, message).inheritIO().start();
        }
        catch (final IOException ex)
        {
            System.err.println(EventLine.of(EventLine.Level.WARN, "the supervisor gets no reports, because " + PROGRAM +
                " cannot be run: " + ex.getMessage()));
        }
    }
}
