package io.ukehi.internal.events;

import java.io.PrintStream;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.NanoClock;

/**
 * Prints errors for an operator, one line each. An error that repeats is printed again after ten seconds, then after
 * twice as long each time, with the number of repetitions. Any thread.
 */
public final class ErrorPrinter implements ErrorHandler
{
    private static final long FIRST_PAUSE_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long LONGEST_PAUSE_NS = TimeUnit.HOURS.toNanos(1);
    /** Greatest number of different errors. After that, all counts start again. */
    private static final int MAX_KINDS = 256;

    /** @param count since it was printed last. */
    private record Repeats(long printedNs, long pauseNs, long count)
    {
    }

    private final ConcurrentHashMap<String, Repeats> kinds = new ConcurrentHashMap<>();
    private final BiConsumer<String, Throwable> output;
    private final NanoClock clock;
    private volatile String prefix = "";

    /** @param output called for each line, because a program may replace its standard error. */
    public ErrorPrinter(final Supplier<PrintStream> output, final NanoClock clock)
    {
        this((text, error) -> output.get().println(EventLine.of(EventLine.Level.ERROR, text)), clock);
    }

    /** @param output gets the text of each line, without time and level, and its error. */
    public ErrorPrinter(final BiConsumer<String, Throwable> output, final NanoClock clock)
    {
        this.output = output;
        this.clock = clock;
    }

    /** Begins each text with these words, so that it says which of several nodes in a process it is about. */
    public void prefix(final String words)
    {
        prefix = words;
    }

    @Override
    public void onError(final Throwable error)
    {
        final String text = prefix + EventLine.describe(error);
        final long nowNs = clock.nanoTime();
        if (kinds.size() >= MAX_KINDS)
        {
            kinds.clear();
        }
        final long[] before = {0};
        // Indexes, lengths and times differ between repetitions.
        final String key = text.replaceAll("[0-9]+", "0");
        final Repeats repeats = kinds.compute(key, (kind, last) ->
        {
            if (null == last)
            {
                return new Repeats(nowNs, FIRST_PAUSE_NS, 0);
            }
            if (nowNs - last.printedNs < last.pauseNs)
            {
                return new Repeats(last.printedNs, last.pauseNs, last.count + 1);
            }
            before[0] = last.count + 1;
            return new Repeats(nowNs, Math.min(2 * last.pauseNs, LONGEST_PAUSE_NS), 0);
        });
        if (0 != repeats.count)
        {
            return;
        }
        try
        {
            output.accept(text + (before[0] > 1 ? " (" + before[0] + " times since it was printed last)" : ""), error);
        }
        catch (final OutOfMemoryError lack)
        {
            // Another attempt must not count as a repetition.
            kinds.remove(key);
            throw lack;
        }
    }
}
