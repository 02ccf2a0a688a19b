package io.ukehi.internal.thread;

import java.util.function.LongToIntFunction;

/**
 * A step of a duty cycle that the JVM compiles by itself, and not as a part of its caller.
 * <p>
 * The JVM's optimizing compiler inlines a whole duty cycle into one method, which takes it up to a second. It begins
 * again whenever a branch is taken for the first time, as after an election, and meanwhile all other hot methods wait
 * in its queue and run slowly. All steps share the one call in {@link #run}. The compiler does not inline a call that
 * has three or more frequent targets. It costs a few nanoseconds, so use this for work per cycle or per message.
 * <p>
 * A JVM option against inlining would do the same. But it would not reach programs that embed a node, or would also
 * slow down their state machines.
 */
public final class CompiledApart
{
    private final LongToIntFunction step;

    /** @param step takes the monotonic time in nanoseconds, which it may ignore, and returns the work done. */
    public CompiledApart(final LongToIntFunction step)
    {
        this.step = step;
    }

    public int run(final long nowNs)
    {
        return step.applyAsInt(nowNs);
    }

    /** For a step that ignores the time. */
    public int run()
    {
        return run(0);
    }
}
