package io.ukehi.tap;

import io.ukehi.client.UkehiClientException;

/**
 * Thrown if the members no longer have the commands that a subscriber wants, because a snapshot has replaced them.
 * Build the read model from the state ({@link LogListener#onSnapshot}), or begin at {@link #firstIndex()} if the
 * missing commands do not matter.
 * It is also thrown if all members have reported for 5 s that they have neither the commands nor a snapshot. For a
 * {@link MirrorListener} the commands count as gone with their events, and so does a snapshot from before those.
 */
public final class LogGoneException extends UkehiClientException
{
    private static final long serialVersionUID = 1L;

    private final long firstIndex;

    LogGoneException(final long wantedIndex, final long firstIndex, final String remedy)
    {
        super("the commands from index " + wantedIndex + " on are no longer in the log, which begins at " + firstIndex +
            ": " + remedy + ", or begin there");
        this.firstIndex = firstIndex;
    }

    /** Returns the index from which the member that was asked last has all commands. */
    public long firstIndex()
    {
        return firstIndex;
    }
}
