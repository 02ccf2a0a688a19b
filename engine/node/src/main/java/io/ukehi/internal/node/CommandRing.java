package io.ukehi.internal.node;

import io.ukehi.codecs.entry.CommandEntryDecoder;
import org.agrona.BitUtil;

/** The ring buffer for the embedding program's commands: its length, and the codes with which it refuses one. */
public final class CommandRing
{
    public static final long BACK_PRESSURED = -2;
    public static final long CLOSED = -4;
    public static final long TOO_LARGE = -5;

    private CommandRing()
    {
    }

    /** Length of the ring in bytes. A message in it may have an eighth of that. */
    public static int ringLength(final int wanted, final int maxCommandLength)
    {
        final int least = 8 * (maxCommandLength + CommandEntryDecoder.BLOCK_LENGTH + BitUtil.CACHE_LINE_LENGTH);
        return BitUtil.findNextPositivePowerOfTwo(Math.max(wanted, least));
    }
}
