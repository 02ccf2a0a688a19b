package io.ukehi.internal.node.monitoring;

import io.ukehi.internal.node.NodeAccess;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * Reports a call that keeps the duty cycle busy for so long that other members assume this one has failed. A leader may
 * lose leadership over it, and nothing else would explain it. So the watch also reports an election that follows such a
 * call. Half an election timeout can be enough for that, because the last heartbeat was earlier than the call.
 * <p>
 * Another thread checks from time to time, so the check costs the duty cycle nothing, and it can report a call that is
 * still running. The values that it reads may be a moment old.
 */
public final class CommandWatch implements Agent
{
    private static final long LOOK_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(10);

    /** A call that runs for this time is reported before it has ended. */
    private static final long LASTING_NS = TimeUnit.SECONDS.toNanos(10);

    /** Time between two reports. Slow calls of the same kind in between are counted. */
    private static final long REPORT_INTERVAL_NS = TimeUnit.SECONDS.toNanos(10);

    /** An election has followed a call if the member hears of it within so many election timeouts after its end. */
    private static final int ELECTION_TIMEOUTS = 4;

    /** The progress of the duty cycle. */
    public interface Watched
    {
        /** Rises with each cycle. */
        long cycleCount();

        /** Index of the last applied entry. */
        long appliedIndex();

        /** Whether it still loads the snapshot or replays the log with which it has started. */
        boolean isRecovering();
    }

    private final String name;
    private final Watched watched;
    private final Supplier<CycleStack> stacks;
    private final LongSupplier terms;
    private final BooleanSupplier isVoter;
    private final long thresholdNs;
    private final NanoClock clock;
    private final ErrorHandler errors;
    private final Consumer<String> warnings;
    private long lookNs;
    private long cycle;
    private long index;
    private long sinceNs;
    /** The kind of the slow call, and the application's code that runs in it. The kind is null if there is none. */
    private CallKind kind;
    private String place;
    private long term;
    private boolean isTold;
    /** By the ordinal of a kind. */
    private final long[] reportNs = new long[CallKind.values().length];
    private final int[] untoldCounts = new int[reportNs.length];
    /** Describes the last slow call while an election may follow it; otherwise null. */
    private String suspect;
    private long suspectTerm;
    private long suspectNs;

    /**
     * @param name        the name of the member, for messages.
     * @param stacks      supplies what the duty cycle is doing.
     * @param terms       supplies the member's term.
     * @param thresholdNs the time that a call may take.
     * @param errors      gets the slow commands and timers.
     * @param warnings    gets the rest, which the error handlers of existing programs do not expect.
     */
    public CommandWatch(
        final String name,
        final Watched watched,
        final Supplier<CycleStack> stacks,
        final LongSupplier terms,
        final BooleanSupplier isVoter,
        final long thresholdNs,
        final NanoClock clock,
        final ErrorHandler errors,
        final Consumer<String> warnings)
    {
        this.name = name;
        this.watched = watched;
        this.stacks = stacks;
        this.terms = terms;
        this.isVoter = isVoter;
        this.thresholdNs = thresholdNs;
        this.clock = clock;
        this.errors = errors;
        this.warnings = warnings;
        this.lookNs = clock.nanoTime();
        this.sinceNs = lookNs;
        Arrays.fill(reportNs, lookNs - REPORT_INTERVAL_NS);
    }

    @Override
    public int doWork()
    {
        final long nowNs = clock.nanoTime();
        final long pauseNs = nowNs - lookNs;
        if (pauseNs < LOOK_INTERVAL_NS)
        {
            return 0;
        }
        lookNs = nowNs;
        final long cycleNow = watched.cycleCount();
        final long indexNow = watched.appliedIndex();
        if (cycleNow != cycle || indexNow != index)
        {
            onEnd(nowNs);
            cycle = cycleNow;
            index = indexNow;
            sinceNs = nowNs;
        }
        else if (pauseNs > thresholdNs)
        {
            // The whole process was paused.
            sinceNs += pauseNs;
        }
        else if (nowNs - sinceNs > thresholdNs / 2)
        {
            onLong(nowNs);
        }
        if (null != suspect)
        {
            lookForElection(nowNs);
        }
        return 0;
    }

    private void onLong(final long nowNs)
    {
        if (null == kind)
        {
            term = terms.getAsLong();
            final CycleStack stack = stacks.get();
            final CallKind found = stack.call();
            // A command that is slow here is slow on every member.
            if (null != found && (found.isOfEntry() || isAwaited()))
            {
                place = stack.place();
                kind = found;
            }
        }
        else if (!isTold && nowNs - sinceNs > LASTING_NS)
        {
            onLasting(nowNs);
        }
    }

    /** No other member waits for a learner, or for a member that starts. */
    private boolean isAwaited()
    {
        return !watched.isRecovering() && isVoter.getAsBoolean();
    }

    private void onLasting(final long nowNs)
    {
        isTold = kind == stacks.get().call();
        if (isTold)
        {
            report(describe("has taken " + TimeUnit.NANOSECONDS.toSeconds(nowNs - sinceNs) + " s so far"), nowNs);
        }
        else
        {
            // The call has stopped the node, so no further cycle has come.
            kind = null;
        }
    }

    private void onEnd(final long nowNs)
    {
        if (null == kind)
        {
            return;
        }
        final String call = describe("took " + TimeUnit.NANOSECONDS.toMillis(nowNs - sinceNs) + " ms");
        final boolean isSlow = nowNs - sinceNs > thresholdNs;
        if (isTold || isSlow && nowNs - reportNs[kind.ordinal()] >= REPORT_INTERVAL_NS)
        {
            report(call, nowNs);
        }
        else if (isSlow)
        {
            untoldCounts[kind.ordinal()]++;
        }
        // The first election of a cluster has no culprit.
        suspect = 0 == term || !isAwaited() ? null : call + ". " + kind.advice();
        suspectTerm = term;
        suspectNs = nowNs;
        kind = null;
        isTold = false;
    }

    private void lookForElection(final long nowNs)
    {
        final long termNow = terms.getAsLong();
        if (termNow > suspectTerm)
        {
            warnings.accept("the election for term " + termNow + " has followed a slow call: " + suspect);
        }
        if (termNow > suspectTerm || nowNs - suspectNs > ELECTION_TIMEOUTS * thresholdNs)
        {
            suspect = null;
        }
    }

    private String describe(final String duration)
    {
        return kind.subject + (kind.isOfEntry() ? " at index " + (index + 1) : "") + " " + duration +
            (CallKind.OTHER == kind ? " in the duty cycle of " : " in the state machine of ") + name +
            " (" + place + ")";
    }

    private void report(final String call, final long nowNs)
    {
        final int others = untoldCounts[kind.ordinal()];
        final String text =
            call + (0 == others ? "" : ", and " + others + " others before it were slow") + ". " + kind.advice();
        reportNs[kind.ordinal()] = nowNs;
        untoldCounts[kind.ordinal()] = 0;
        if (kind.isOfEntry())
        {
            errors.onError(NodeAccess.get().slowCommandException(text, index + 1));
        }
        else
        {
            warnings.accept(text);
        }
    }

    @Override
    public String roleName()
    {
        return "command-watch";
    }
}
