package io.ukehi.internal.node.embedding;

import io.ukehi.internal.bounded.SendPace;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;

/**
 * Decides when a leader leaves the embedding program's commands in their ring, so that more of them share a block. It
 * follows the {@link SendPace} of a client, with a round trip from the append to the reply. Duty-cycle thread.
 */
public final class EmbeddedPace
{
    /** In place of a term. Another member refuses each command, which needs no wait. */
    public static final long NOT_LEADING = -1;

    private final SendPace pace = new SendPace();
    private final IntSupplier queuedLength;
    private final BooleanSupplier isUrgent;
    private long term = NOT_LEADING;
    /** The last of the program's commands that the log has got in this term. */
    private long appendedIndex;
    private boolean isHolding;

    /**
     * @param queuedLength the bytes of the commands in the ring.
     * @param isUrgent     whether they must not wait, because something would overtake them, or the next cycle may be
     *                     late.
     */
    public EmbeddedPace(final IntSupplier queuedLength, final BooleanSupplier isUrgent)
    {
        this.queuedLength = queuedLength;
        this.isUrgent = isUrgent;
    }

    /** Once in each cycle. Returns whether the cycle must leave the commands to a later one. */
    public boolean holds(final long leadingTerm, final long appliedIndex, final long nowNs)
    {
        if (leadingTerm != term)
        {
            term = leadingTerm;
            appendedIndex = 0;
            pace.reset();
        }
        pace.onPoll(appliedIndex + 1, nowNs);
        // The program's threads keep writing the ring's length, so reading it is the last resort.
        final int length = appliedIndex < appendedIndex && pace.waitNs(0, nowNs) > 0 ? queuedLength.getAsInt() : 0;
        isHolding = length > 0 && pace.waitNs(length, nowNs) > 0 && !isUrgent.getAsBoolean();
        return isHolding;
    }

    /** The cycle has appended the program's commands up to this index. */
    public void onAppended(final long index, final long nowNs)
    {
        appendedIndex = index;
        pace.onSent(index, nowNs);
    }

    /** Whether the last cycle has held commands. Nothing wakes the node when they are due. */
    public boolean isHolding()
    {
        return isHolding;
    }
}
