package io.ukehi.push;

import java.util.HexFormat;

/**
 * Where a reader continues: a subscriber of the log, a subscription to a topic, or a watch. Store {@link #toString()}
 * together with what you have made of the data, and give it back to the same kind of reader.
 * <p>
 * A cluster that was restored from a backup uses indexes and numbers a second time, for other commands. So a position
 * names its history, and a reader is told if the cluster has another one.
 *
 * @param history identity of the cluster; 0 if it is not known, which fits every cluster.
 * @param index   of the first entry of the log from which something is still to come; 0 if it is not known.
 * @param number  of a topic's next message; 0 if the index decides. For the log: 1 while a snapshot is incomplete.
 */
public record Position(long history, long index, long number)
{
    /** @throws IllegalArgumentException if the index or the number is negative. */
    public Position
    {
        if (index < 0 || number < 0)
        {
            throw new IllegalArgumentException("an index and a number are 0 or more: " + index + ", " + number);
        }
    }

    /** An index or a revision in any history; 0 for whatever comes next. */
    public static Position ofIndex(final long index)
    {
        return new Position(0, index, 0);
    }

    /**
     * Reads what {@link #toString()} has written, or a plain index.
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

    /** {@code HISTORY:INDEX:NUMBER}, the first in hexadecimal; at most 56 characters. Later versions will read it. */
    @Override
    public String toString()
    {
        return HexFormat.of().toHexDigits(history) + ':' + index + ':' + number;
    }
}
