package io.ukehi.internal.report;

import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.ErrorHandler;

/** Counts errors and passes them to the error handler. Any thread; never throws. */
public final class ErrorLog implements ErrorHandler
{
    private final AtomicLong count = new AtomicLong();
    private final ConcurrentHashMap<Class<?>, AtomicLong> kinds = new ConcurrentHashMap<>();
    private final Set<Thread> callers = ConcurrentHashMap.newKeySet();
    private final ErrorHandler next;

    public ErrorLog(final ErrorHandler next)
    {
        this.next = next;
    }

    @Override
    public void onError(final Throwable throwable)
    {
        try
        {
            pass(throwable);
        }
        catch (final OutOfMemoryError ignore)
        {
            // Only the count remains. The caller must not lose its own clean-up over a report.
        }
    }

    private void pass(final Throwable throwable)
    {
        add(throwable.getClass());
        final boolean isOutermost = callers.add(Thread.currentThread());
        try
        {
            next.onError(throwable);
        }
        catch (final Throwable thrown)
        {
            // An exception of the error handler must not stop the node.
            if (thrown != throwable)
            {
                throwable.addSuppressed(thrown);
            }
        }
        finally
        {
            if (isOutermost)
            {
                callers.remove(Thread.currentThread());
            }
        }
    }

    /** Counts an error without passing it on, as for a repetition of a reported one. */
    public void add(final Class<? extends Throwable> type)
    {
        count.incrementAndGet();
        kinds.computeIfAbsent(type, kind -> new AtomicLong()).incrementAndGet();
    }

    public long count()
    {
        return count.get();
    }

    /** Numbers of errors by kind: {@code storage_full} for a StorageFullException. */
    public Map<String, Long> countByKind()
    {
        final Map<String, Long> counts = new TreeMap<>();
        kinds.forEach((type, number) -> counts.merge(nameOf(type), number.get(), Long::sum));
        return counts;
    }

    private static String nameOf(final Class<?> type)
    {
        final String name = type.getName();
        return name.substring(Math.max(name.lastIndexOf('.'), name.lastIndexOf('$')) + 1)
            .replaceAll("(?<=.)(Exception|Error)$", "").replaceAll("(?<=[a-z])(?=[A-Z])", "_")
            .toLowerCase(Locale.ROOT);
    }

    /** Threads that are running the application's error handler. */
    public Set<Thread> callers()
    {
        return callers;
    }
}
