package io.ukehi.replay;

import io.ukehi.internal.checks.ReplayChecks;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/**
 * Holds the steps of a replay back until a check has confirmed them, so that a wrong build gives a read model nothing.
 * A cluster appends a check about once a second. If none comes for much longer, the log has none, and steps pass.
 */
final class CheckedSteps implements Consumer<ObservedMachine.Step>
{
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);
    private static final long MAX_HELD_LENGTH = Runtime.getRuntime().maxMemory() / 4;
    /** What the objects around a command, a reply or a message take. */
    private static final int PART_LENGTH = 128;

    private final Consumer<ObservedMachine.Step> listener;
    private final ArrayDeque<ObservedMachine.Step> held = new ArrayDeque<>();
    private ReplayChecks checks;
    private long heldLength;
    private long passedIndex;
    private boolean isUnchecked;

    CheckedSteps(final Consumer<ObservedMachine.Step> listener)
    {
        this.listener = listener;
    }

    void follow(final ReplayChecks ofReplay)
    {
        checks = ofReplay;
    }

    @Override
    public void accept(final ObservedMachine.Step step)
    {
        releaseConfirmed();
        held.add(step);
        heldLength += lengthOf(step);
        isUnchecked |= !checks.hasDigest() || heldLength > MAX_HELD_LENGTH ||
            held.element().time().plus(MAX_WAIT).isBefore(step.time());
        if (isUnchecked)
        {
            releaseTo(step.index());
        }
    }

    /** The replay has ended at an index. Returns the index up to which the listener has all steps. */
    long end(final long lastIndex)
    {
        releaseConfirmed();

        return held.isEmpty() ? lastIndex : held.element().index() - 1;
    }

    private void releaseConfirmed()
    {
        if (passedIndex != checks.passedIndex())
        {
            passedIndex = checks.passedIndex();
            isUnchecked = false;
            releaseTo(passedIndex);
        }
    }

    private void releaseTo(final long index)
    {
        while (!held.isEmpty() && held.element().index() <= index)
        {
            heldLength -= lengthOf(held.element());
            listener.accept(held.remove());
        }
    }

    private static long lengthOf(final ObservedMachine.Step step)
    {
        long length = lengthOf(step.command()) + lengthOf(step.result());
        for (final ReplayStep.Message message : step.messages())
        {
            length += lengthOf(message.content());
        }

        return length;
    }

    private static long lengthOf(final Object part)
    {
        return PART_LENGTH + (part instanceof final byte[] bytes ? bytes.length : 0);
    }
}
