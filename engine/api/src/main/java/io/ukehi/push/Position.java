package io.ukehi.push;

import java.util.HexFormat;

/**
 * The position at which a reader resumes. A reader is a log subscriber, a subscription to a topic, or a watch. Store
 * {@link #toString()} together with the results that you have derived from the data, and give it back to the same kind
 * of reader.
 * <p>
 * A cluster that has gone on from a backup or from copies of its data directories uses indexes and numbers a second
 * time, for other commands. So a position names its history, and a reader is told if the cluster has another one.
 *
 * @param history names the cluster, and the commands by which it has come to the index; 0 if that is not known, which
 *                matches every history. Take it only from another position.
 * @param index   the index of the first log entry from which the reader still has something to receive; 0 if it is not
 *                known. If the number is 0 too, the position means "from now on".
 * @param number  the number of a topic's next message; 0 if the index alone determines the position. For a log
 *                subscriber it is 1 while a snapshot is incomplete, and above 10^18 between two calls of one entry.
 */
public record Position(long history, long index, long number)
{
    /** The first message of a topic, in any history. */
    public static final Position FIRST = new Position(0, 0, 1);

    /** @throws IllegalArgumentException if the index or the number is negative. */
    public Position
    {
        if (index < 0 || number < 0)
        {
            throw new IllegalArgumentException("index and number must be 0 or more: " + index + ", " + number);
        }
    }

    /** The position of a log index or a revision, in any history. The index 0 means "from now on". */
    public static Position ofIndex(final long index)
    {
        return new Position(0, index, 0);
    }

    /**
     * Parses what {@link #toString()} has written, or a plain index.
     *
     * @throws IllegalArgumentException if the text is neither.
     */
    public static Position parse(final String text)
    {
        final String[] parts = text.strip().split(":", -1);
        try
        {
            return 3 != parts.length ? ofIndex(Long.parseLong(text.strip())) :
                new Position(Long.parseUnsignedLong(parts[0], 16), Long.parseLong(parts[1]), Long.parseLong(parts[2]));
        }
        catch (final IllegalArgumentException ex)
        {
            throw new IllegalArgumentException(
                "\"" + text + "\" is neither a number of 0 or more nor a position such as 5f0c2a9e41d7b863:120:0", ex);
        }
    }

    /**
     * Returns {@code HISTORY:INDEX:NUMBER}, with the history in hexadecimal. The text has at most 56 characters, and
     * later versions of Ukehi will be able to parse it.
     */
    @Override
    public String toString()
    {
        return HexFormat.of().toHexDigits(history) + ':' + index + ':' + number;
    }
}
