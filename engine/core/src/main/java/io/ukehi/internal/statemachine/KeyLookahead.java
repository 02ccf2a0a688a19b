package io.ukehi.internal.statemachine;

import io.ukehi.internal.raft.EntryCursor;
import io.ukehi.internal.raft.EntryType;

/**
 * Hashes the keys of the next committed entries, and reads their slots in the index all at once. Each of these reads
 * misses the CPU's cache. One after the other they would take longer than all else that a key costs, but the CPU runs
 * independent reads at the same time.
 */
final class KeyLookahead
{
    private static final int ENTRIES = 32;

    private final EntryCursor ahead;
    /** By the index of the entry, modulo their number. A committed entry never changes, so a hash stays right. */
    private final long[] indexes = new long[ENTRIES];
    private final long[] hashes = new long[ENTRIES];
    /** Keeps the compiler from removing the reads. */
    private long touched;

    /** @param ahead a cursor of its own. */
    KeyLookahead(final EntryCursor ahead)
    {
        this.ahead = ahead;
    }

    /** The hash of the key in the present entry, which lies at an offset of the entry's buffer. */
    long hashOf(final KeyTable table, final EntryCursor entry, final int offset, final int length)
    {
        final int slot = (int)entry.index() & ENTRIES - 1;
        if (indexes[slot] != entry.index() && EntryType.KEYED_COMMAND == entry.type() && ahead.continueFrom(entry))
        {
            lookAhead(table);
        }
        return indexes[slot] == entry.index() ? hashes[slot] : table.hashOf(entry.buffer(), offset, length);
    }

    private void lookAhead(final KeyTable table)
    {
        int slots = 0;
        for (int i = 0; i < ENTRIES && ahead.next(); i++)
        {
            final int keyEnd = EntryType.KEYED_COMMAND != ahead.type() ? CommandLayout.MALFORMED :
                CommandLayout.headLength(ahead.type(), ahead.buffer(), ahead.payloadOffset(), ahead.payloadLength());
            if (CommandLayout.MALFORMED != keyEnd)
            {
                final int slot = (int)ahead.index() & ENTRIES - 1;
                indexes[slot] = ahead.index();
                hashes[slot] = table.hashOf(ahead.buffer(), ahead.payloadOffset() + CommandLayout.KEY_OFFSET,
                    keyEnd - CommandLayout.KEY_OFFSET);
                slots |= 1 << slot;
            }
        }
        for (; 0 != slots; slots &= slots - 1)
        {
            touched += table.touch(hashes[Integer.numberOfTrailingZeros(slots)]);
        }
    }
}
