package io.ukehi.internal.cli.bridge;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;

/** Makes all calls of the user's code, reports their exceptions, and knows which of them have not returned. */
final class ServiceCalls
{
    private record Running(String name, Object caller, long sinceNs)
    {
    }

    /** Where something was thrown, on whichever member. */
    record Failure(String call, String type, String line)
    {
    }

    private final Findings findings;
    private final Map<Failure, Boolean> isOnlyAfterRestore = new ConcurrentHashMap<>();
    private final Map<Thread, Running> running = new ConcurrentHashMap<>();
    private final Set<Throwable> reported = Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));
    private volatile boolean isAbandoned;

    ServiceCalls(final Findings findings)
    {
        this.findings = findings;
    }

    /**
     * Any thread. Throws what the call throws.
     *
     * @param caller names the member in a report.
     */
    void call(final String name, final Object caller, final ClassLoader classes, final Runnable call)
    {
        final Thread thread = Thread.currentThread();
        final ClassLoader before = thread.getContextClassLoader();
        // The cluster's idle strategy calls doBackgroundWork from within another callback.
        final boolean isOutermost = null == running.putIfAbsent(thread, new Running(name, caller, System.nanoTime()));
        thread.setContextClassLoader(classes);
        try
        {
            call.run();
        }
        catch (final Throwable thrown)
        {
            report("onTakeSnapshot".equals(name) ? Verdict.SNAPSHOT_FAILS : Verdict.EXCEPTION,
                name + " on " + caller + " throws ", thrown);
            onFailure(name, caller, thrown);
            throw thrown;
        }
        finally
        {
            thread.setContextClassLoader(before);
            if (isOutermost)
            {
                running.remove(thread);
            }
        }
    }

    /** The thread that has called {@code System.exit}. */
    void onExit(final ExitTrap.Exit exit)
    {
        final Running call = running.get(Thread.currentThread());
        report(Verdict.EXITS, (null == call ? "the thread " + Thread.currentThread().getName() :
            call.name + " on " + call.caller) + " calls ", exit);
        if (null != call)
        {
            onFailure(call.name, call.caller, exit);
        }
    }

    /** Notes who has failed. Only events are compared, so nothing else would tie this failure to the restore. */
    void onFailure(final String name, final Object caller, final Throwable thrown)
    {
        if (!isAbandoned)
        {
            isOnlyAfterRestore.merge(
                new Failure(name, thrown.getClass().getName(), SourceLines.of(thrown.getStackTrace())),
                caller instanceof Start start && start.isRestored, Boolean::logicalAnd);
        }
    }

    /** The failures that no start without a restore has had. */
    List<Failure> failuresOnlyAfterRestore()
    {
        return isOnlyAfterRestore.entrySet().stream().filter(Map.Entry::getValue).map(Map.Entry::getKey).toList();
    }

    /** Returns false if this exception or its cause was reported before, as it is when it reaches an error handler. */
    boolean report(final Verdict verdict, final String prefix, final Throwable thrown)
    {
        if (isAbandoned || reported.contains(thrown.getCause()) || !reported.add(thrown))
        {
            return false;
        }
        String line = SourceLines.of(thrown.getStackTrace());
        if (thrown instanceof ExitTrap.Exit)
        {
            findings.add(Verdict.EXITS, String.valueOf(line), prefix + thrown.getMessage(), line);
            return true;
        }
        final Throwable cause = thrown.getCause();
        if (null != cause)
        {
            line = Optional.ofNullable(SourceLines.of(cause.getStackTrace())).orElse(line);
        }
        findings.add(verdict, thrown.getClass().getName() + line,
            prefix + thrown + (null == cause ? "" : ", caused by " + cause) + advice(thrown), line);
        return true;
    }

    private static String advice(final Throwable thrown)
    {
        return switch (thrown)
        {
            case UnsatisfiedLinkError ignore -> ". A process loads a native library once: name its package in --share";
            case NoClassDefFoundError ignore -> ". If a library is missing, name it in UKEHI_CLASSPATH";
            case NullPointerException ex when String.valueOf(ex.getMessage()).contains("Container$Context.") ->
                ". Only Aeron's container fills that part of the context";
            case IllegalArgumentException ex when String.valueOf(ex.getMessage()).contains("maxMessageLength") ->
                ", and give the check that value as --max-message-length";
            default -> "";
        };
    }

    /** Reports the calls that have run for longer than a time, and returns whether there are any. */
    boolean reportHanging(final Duration limit)
    {
        running.forEach((thread, call) ->
        {
            final Duration age = Duration.ofNanos(System.nanoTime() - call.sinceNs);
            if (age.compareTo(limit) > 0)
            {
                findings.add(Verdict.HANGS, call.name + " on " + call.caller + " has not returned for " +
                    age.toSeconds() + " s", SourceLines.of(thread.getStackTrace()));
            }
        });
        return findings.has(Verdict.HANGS);
    }

    boolean isAnyOlderThan(final long timeNs)
    {
        return running.values().stream().anyMatch(call -> call.sinceNs - timeNs < 0);
    }

    /** Interrupts the calls that run. What is thrown from now on is not the service's fault. */
    void abandon()
    {
        isAbandoned = true;
        running.keySet().forEach(Thread::interrupt);
    }
}
