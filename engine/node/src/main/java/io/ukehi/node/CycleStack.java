package io.ukehi.node;

import io.ukehi.internal.replica.Replica;
import io.ukehi.internal.statemachine.CommandApplier;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * What the duty cycle was doing at one moment.
 *
 * @param frames of the cycle, the innermost first; empty if no thread ran it.
 */
record CycleStack(List<StackTraceElement> frames)
{
    private static final Pattern OF_OTHERS =
        Pattern.compile("(java|javax|jdk|sun|io\\.ukehi|io\\.aeron|org\\.agrona)\\..*");
    private static final String SNAPSHOTS = "io.ukehi.internal.replica.ReplicaSnapshots";

    /** @param thread that runs the cycle; null if there is none. */
    static CycleStack of(final Thread thread)
    {
        final List<StackTraceElement> all = null == thread ? List.of() : List.of(thread.getStackTrace());
        // The frames of a program that invokes the node are no part of the cycle.
        int end = all.size();
        while (end > 0 && !NodeAgent.class.getName().equals(all.get(end - 1).getClassName()))
        {
            end--;
        }
        return new CycleStack(all.subList(0, end));
    }

    /** Whether the state machine applies a command or a timer. */
    boolean isInCommand()
    {
        return frames.stream().skip(1).anyMatch(CommandApplier::isCommand);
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
        final List<StackTraceElement> own =
            frames.stream().filter(frame -> !OF_OTHERS.matcher(frame.getClassName()).matches()).toList();
        if (!own.isEmpty())
        {
            return "at " + own.getFirst() + (1 == own.size() ? "" : ", called from " + own.getLast());
        }
        return "at " + frames.get(IntStream.range(1, frames.size())
            .filter(i -> CommandApplier.isCommand(frames.get(i))).findFirst().orElse(1) - 1);
    }
}
