package io.ukehi.internal.node.monitoring;

import io.ukehi.internal.replica.Replica;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * What the duty cycle, or the thread of a listener, was doing at one moment.
 *
 * @param frames     of the cycle, the innermost first; empty if no thread ran it.
 * @param isRunnable whether the JVM showed the thread as running. It does so for one that waits for a socket, too.
 */
public record CycleStack(List<StackTraceElement> frames, boolean isRunnable)
{
    private static final Pattern OF_OTHERS =
        Pattern.compile("(java|javax|jdk|sun|io\\.ukehi|io\\.aeron|org\\.agrona)\\..*");
    /** The innermost frames of a running thread that spins, or waits for the network or for a file's lock. */
    private static final Pattern WAITING = Pattern.compile(
        "(java\\.lang\\.Thread|sun\\.nio\\.ch\\.(Net|SocketDispatcher|DatagramChannelImpl|W?EPoll|KQueue))\\.\\w+|" +
        "sun\\.nio\\.ch\\.\\w*FileDispatcherImpl\\.lock0");
    private static final String SNAPSHOTS = "io.ukehi.internal.replica.ReplicaSnapshots";

    /**
     * Initializes this class, and the classes of the JDK that it uses. A class that is first initialized while the heap
     * is full stays unusable, also for the program.
     */
    static void prepare()
    {
        final CycleStack stack = new CycleStack(whole(Thread.currentThread()).frames.stream().limit(1).toList(), true);
        stack.hasMovedSince(stack);
        stack.call();
        stack.place();
    }

    /** The frames within the agent's class. The thread is the one that runs the cycle, or null if there is none. */
    public static CycleStack of(final Thread thread, final Class<?> agent)
    {
        final List<StackTraceElement> all = null == thread ? List.of() : List.of(thread.getStackTrace());
        // The frames of a program that invokes the node are no part of the cycle.
        int end = all.size();
        while (end > 0 && !agent.getName().equals(all.get(end - 1).getClassName()))
        {
            end--;
        }
        return new CycleStack(all.subList(0, end), null != thread && Thread.State.RUNNABLE == thread.getState());
    }

    /** All frames of a thread that runs no duty cycle. */
    static CycleStack whole(final Thread thread)
    {
        return new CycleStack(List.of(thread.getStackTrace()), Thread.State.RUNNABLE == thread.getState());
    }

    /** Whether the thread computes, or has come to another place since an earlier moment. */
    boolean hasMovedSince(final CycleStack earlier)
    {
        return !frames.equals(earlier.frames) ||
            isRunnable && !frames.isEmpty() &&
            !WAITING.matcher(frames.getFirst().getClassName() + "." + frames.getFirst().getMethodName()).matches();
    }

    /** The kind of call in which the application's code runs; null if only the engine is at work. */
    CallKind call()
    {
        return frames.stream().skip(1).map(CallKind::madeBy).filter(Objects::nonNull).findFirst()
            .orElse(ofApplication().isEmpty() ? null : CallKind.OTHER);
    }

    private List<StackTraceElement> ofApplication()
    {
        return frames.stream().filter(frame -> !OF_OTHERS.matcher(frame.getClassName()).matches()).toList();
    }

    /** Whether it applies entries, or does background work, which includes the start of a bridged service. */
    boolean isAtState()
    {
        return frames.stream().anyMatch(frame -> Replica.class.getName().equals(frame.getClassName()) &&
            Set.of("apply", "doBackgroundWork").contains(frame.getMethodName()));
    }

    /** Whether it takes or loads a snapshot. */
    boolean isInSnapshot()
    {
        return frames.stream().anyMatch(frame -> SNAPSHOTS.equals(frame.getClassName()));
    }

    /** Whether it loads a snapshot. */
    boolean isLoading()
    {
        return frames.stream().anyMatch(frame -> SNAPSHOTS.equals(frame.getClassName()) &&
            Set.of("beginLoad", "doLoad").contains(frame.getMethodName()));
    }

    /**
     * The innermost place in the application's code. That may be a library, so the place at which Ukehi has called the
     * application follows. Without code of the application, it is the state machine's method or the innermost frame.
     */
    String place()
    {
        if (frames.isEmpty())
        {
            return "outside its duty cycle";
        }
        final List<StackTraceElement> own = ofApplication();
        if (!own.isEmpty())
        {
            return "at " + own.getFirst() + (1 == own.size() ? "" : ", called from " + own.getLast());
        }
        return "at " + frames.get(IntStream.range(1, frames.size())
            .filter(i -> null != CallKind.madeBy(frames.get(i))).findFirst().orElse(1) - 1);
    }
}
