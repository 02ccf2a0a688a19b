package io.ukehi.internal.cli;

import io.ukehi.internal.events.EventLine;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Prints a relay's events on a thread of its own, so that a full pipe does not stop the relay. Any thread. */
final class RelayLog implements Consumer<String>, AutoCloseable
{
    /** Beyond this many waiting events, the oldest are dropped. */
    static final int CAPACITY = 256;
    private static final long CLOSE_TIMEOUT_SECONDS = 2;

    private final Consumer<String> output;
    private final ThreadPoolExecutor printer = new ThreadPoolExecutor(
        1, 1, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(CAPACITY),
        Thread.ofPlatform().name("ukehi-relay-logger").daemon().factory(),
        new ThreadPoolExecutor.DiscardOldestPolicy());

    RelayLog(final Consumer<String> output)
    {
        this.output = output;
    }

    @Override
    public void accept(final String text)
    {
        printer.execute(() -> text.lines().forEach(line -> output.accept(EventLine.printable("ukehi relay: " + line))));
    }

    @Override
    public void close()
    {
        printer.shutdown();
        try
        {
            printer.awaitTermination(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        }
        catch (final InterruptedException ignore)
        {
            Thread.currentThread().interrupt();
        }
    }
}
