package io.ukehi.internal.report;

import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.ErrorHandler;

/** Counts errors and passes them to the error handler. Any thread; only {@link #deliver} throws. */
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
            add(throwable.getClass());
            pass(throwable);
        }
        catch (final OutOfMemoryError ignore)
        {
            // Only the count remains. The caller must not lose its own clean-up over a report.
        }
    }

    /**
     * As {@link #onError}, for a caller that tries again when the heap has room.
     *
     * @throws OutOfMemoryError if the report has lacked memory. The error is then not counted.
     */
    public void deliver(final Throwable throwable)
    {
        final AtomicLong ofKind = countOf(throwable.getClass());
        count.incrementAndGet();
        ofKind.incrementAndGet();
        try
        {
            pass(throwable);
        }
        catch (final OutOfMemoryError thrown)
        {
            count.decrementAndGet();
            ofKind.decrementAndGet();
            throw thrown;
        }
    }

    private void pass(final Throwable throwable)
    {
        final boolean isOutermost = callers.add(Thread.currentThread());
        try
        {
            next.onError(throwable);
        }
        catch (final OutOfMemoryError lack)
        {
            throw lack;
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
        countOf(type).incrementAndGet();
    }

    private AtomicLong countOf(final Class<?> type)
    {
        return kinds.computeIfAbsent(type, kind -> new AtomicLong());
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
