package io.ukehi.internal.statemachine;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.ukehi.internal.assertion.CoverageMark;
import io.ukehi.internal.assertion.Invariant;
import io.ukehi.internal.mirror.LogEvent;
import io.ukehi.internal.observe.EntryRules;
import java.nio.ByteBuffer;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Records the calls of the state machine that the log alone does not show, for subscribers that mirror it: which timers
 * an entry has fired, which sessions have begun or ended, and the other {@link LogEvent}s. All members record the same,
 * but the journal is no part of the replicated state. It is complete from an index on, and forgets the oldest events
 * when it is full. The note of a snapshot carries it over a restart.
 * <p>
 * The journal is a ring of blocks, so that a reader finds an index by a binary search:
 * <pre>
 *   block   | index of first event (8) | state machine version (4) and log rules (2) before it | used (2) | events |
 *   event   | kind and flags (1) | step of the index, if NEW_INDEX is set | step of the id, in zigzag |
 * </pre>
 * A step is the difference to the block's previous event, in groups of 7 bits with the lowest first. So a timer takes
 * two or three bytes if its id is near the one before, and at most eleven after the first of its entry.
 * <p>
 * Duty-cycle thread. Allocates only for a session with names, and when the ring doubles.
 */
public final class EventJournal
{
    /** The greatest length of the ring in bytes. */
    public static final int MAX_LENGTH = 4 * 1024 * 1024;

    /** Begins the journal in a note. No other part of a note begins with this number. */
    private static final long NOTE_MARK = -2;
    private static final int NOTE_HEAD_LENGTH = 2 * Long.BYTES + 2 * Integer.BYTES;

    private static final int BLOCK_LENGTH = 2048;
    private static final int VERSION_OFFSET = 8;
    private static final int RULES_OFFSET = 12;
    private static final int USED_OFFSET = 14;
    private static final int HEAD_LENGTH = 16;
    private static final int MAX_EVENT_LENGTH = 21;

    private static final int KIND_MASK = 31;
    private static final int AFTER_COMMAND = 32;
    private static final int NEW_INDEX = 64;

    private final NamedSessions names = new NamedSessions();
    private final UnsafeBuffer ring = new UnsafeBuffer(new byte[2 * BLOCK_LENGTH]);
    /** The numbers of the oldest block, and of the one after the newest. */
    private long firstBlock;
    private long endBlock;
    /** Of the newest event. */
    private long lastIndex;
    private long lastId;
    private int version;
    private int rules = EntryRules.OLD_LOG;
    private long completeFrom = 1;

    /** The state was replaced: nothing is known of entries before this one. */
    void reset(final long fromIndex, final int rulesVersion, final int logRules, final Sessions sessions)
    {
        firstBlock = endBlock;
        lastIndex = 0;
        version = rulesVersion;
        rules = logRules;
        completeFrom = fromIndex;
        names.reset(sessions);
    }

    /**
     * Records a call.
     *
     * @param isAfterCommand whether it follows the command of its entry, if that has one.
     */
    void add(final long index, final int kind, final long id, final boolean isAfterCommand)
    {
        Invariant.check(index >= lastIndex, "events follow the order of the log", index, lastIndex);
        if (firstBlock == endBlock || usedOf(endBlock - 1) > BLOCK_LENGTH - MAX_EVENT_LENGTH)
        {
            addBlock(index);
        }
        final int block = offsetOf(endBlock - 1);
        int at = block + usedOf(endBlock - 1);
        ring.putByte(at++, (byte)(kind | (isAfterCommand ? AFTER_COMMAND : 0) | (index > lastIndex ? NEW_INDEX : 0)));
        at = index > lastIndex ? putStep(at, index - lastIndex) : at;
        at = putStep(at, id - lastId << 1 ^ id - lastId >> 63);
        ring.putShort(block + USED_OFFSET, (short)(at - block), LITTLE_ENDIAN);
        lastIndex = index;
        lastId = id;
        version = LogEvent.RULES_VERSION == kind ? (int)id : version;
        rules = LogEvent.LOG_RULES == kind ? (int)id : rules;
    }

    private int putStep(final int offset, final long step)
    {
        int at = offset;
        long rest = step;
        for (; 0 != rest >>> 7; rest >>>= 7)
        {
            ring.putByte(at++, (byte)(rest | 0x80));
        }
        ring.putByte(at, (byte)rest);
        return at + 1;
    }

    private void addBlock(final long index)
    {
        if (length() == MAX_LENGTH)
        {
            // The next block may begin within an entry.
            forgetBefore(indexOf(firstBlock + 1) + 1);
        }
        else if (length() == ring.capacity())
        {
            final byte[] larger = new byte[2 * ring.capacity()];
            copyBlocks(endBlock, larger, 0);
            endBlock -= firstBlock;
            firstBlock = 0;
            ring.wrap(larger);
        }
        final int block = offsetOf(endBlock++);
        ring.putLong(block, index, LITTLE_ENDIAN);
        ring.putInt(block + VERSION_OFFSET, version, LITTLE_ENDIAN);
        ring.putShort(block + RULES_OFFSET, (short)rules, LITTLE_ENDIAN);
        ring.putShort(block + USED_OFFSET, (short)HEAD_LENGTH, LITTLE_ENDIAN);
        lastIndex = index;
        lastId = 0;
    }

    private void copyBlocks(final long toBlock, final byte[] target, final int offset)
    {
        for (long block = firstBlock; block < toBlock; block++)
        {
            ring.getBytes(offsetOf(block), target, offset + (int)(block - firstBlock) * BLOCK_LENGTH, BLOCK_LENGTH);
        }
    }

    private int length()
    {
        return (int)(endBlock - firstBlock) * BLOCK_LENGTH;
    }

    private int offsetOf(final long block)
    {
        return (int)(block * BLOCK_LENGTH) & ring.capacity() - 1;
    }

    private long indexOf(final long block)
    {
        return ring.getLong(offsetOf(block), LITTLE_ENDIAN);
    }

    private int usedOf(final long block)
    {
        return ring.getShort(offsetOf(block) + USED_OFFSET, LITTLE_ENDIAN);
    }

    /** The first block that begins with this entry or a later one; {@link #endBlock} if none does. */
    private long firstBlockFrom(final long index)
    {
        long low = firstBlock;
        long high = endBlock;
        while (low < high)
        {
            final long middle = low + high >>> 1;
            if (indexOf(middle) < index)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }
        return low;
    }

    void onOpened(final SessionState session)
    {
        names.add(session);
    }

    /** No entry after this one has a command of the session. */
    void onRemoved(final SessionState session, final long index)
    {
        names.onEnd(session.id(), index);
        while (names.isFull())
        {
            forgetBefore(names.oldestEndIndex() + 1);
        }
    }

    /** The encoded names of a session that had a command from {@link #completeFrom()} on; null if it has none. */
    public byte[] namesOf(final long sessionId)
    {
        return names.of(sessionId);
    }

    /** No subscriber can get the entries before this one any more. */
    public void forgetBefore(final long index)
    {
        completeFrom = Math.max(completeFrom, index);
        firstBlock = Math.max(firstBlock, firstBlockFrom(completeFrom) - 1);
        names.forgetBefore(completeFrom);
    }

    /** The first index from which on the journal has all events. */
    public long completeFrom()
    {
        return completeFrom;
    }

    /**
     * Writes what is known of the entries up to an index, between two other parts of a note:
     * <pre>
     *   | -2 (8) | first complete index (8) | length of the blocks (4) | length of the names (4) | blocks | names |
     * </pre>
     * The last block may also have later events.
     */
    public byte[] encode(final byte[] before, final long toIndex, final byte[] after)
    {
        final long toBlock = firstBlockFrom(toIndex + 1);
        final int blocksLength = (int)(toBlock - firstBlock) * BLOCK_LENGTH;
        final byte[] ofNames = names.encode(toIndex);
        final ByteBuffer note = ByteBuffer.allocate(
            before.length + NOTE_HEAD_LENGTH + blocksLength + ofNames.length + after.length).order(LITTLE_ENDIAN);
        note.put(before).putLong(NOTE_MARK).putLong(completeFrom).putInt(blocksLength).putInt(ofNames.length);
        copyBlocks(toBlock, note.array(), note.position());
        return note.position(note.position() + blocksLength).put(ofNames).put(after).array();
    }

    /**
     * Reads what was known of the entries up to an index, after a state that contains them was restored.
     *
     * @param note may be null. That of an earlier release does not begin with a journal.
     * @return the rest of the note.
     */
    public DirectBuffer decode(final DirectBuffer note, final long toIndex)
    {
        Invariant.check(0 == length() && completeFrom == toIndex + 1, "the state was just restored", toIndex);
        if (null == note || note.capacity() < NOTE_HEAD_LENGTH || NOTE_MARK != note.getLong(0, LITTLE_ENDIAN))
        {
            return note;
        }
        completeFrom = Math.min(completeFrom, note.getLong(Long.BYTES, LITTLE_ENDIAN));
        final int blocksLength = note.getInt(2 * Long.BYTES, LITTLE_ENDIAN);
        final int namesLength = note.getInt(2 * Long.BYTES + Integer.BYTES, LITTLE_ENDIAN);
        if (blocksLength > 0)
        {
            CoverageMark.EVENTS_KNOWN_AGAIN.hit();
            ring.wrap(new byte[Math.max(ring.capacity(), BitUtil.findNextPositivePowerOfTwo(blocksLength))]);
            ring.putBytes(0, note, NOTE_HEAD_LENGTH, blocksLength);
            firstBlock = 0;
            endBlock = blocksLength / BLOCK_LENGTH;
            cutAfter(toIndex);
        }
        final int end = NOTE_HEAD_LENGTH + blocksLength + namesLength;
        names.decode(note, end - namesLength, end);
        return new UnsafeBuffer(note, end, note.capacity() - end);
    }

    /** Removes later events from the last block, because the member applies their entries again. */
    private void cutAfter(final long toIndex)
    {
        final Cursor cursor = new Cursor();
        int used = HEAD_LENGTH;
        for (cursor.enter(endBlock - 1); cursor.index <= toIndex; cursor.next())
        {
            used = cursor.used;
            lastIndex = cursor.index;
            lastId = cursor.id;
        }
        ring.putShort(offsetOf(endBlock - 1) + USED_OFFSET, (short)used, LITTLE_ENDIAN);
    }

    /** Steps through the events. It must seek again after the journal has changed. */
    public final class Cursor
    {
        private long block;
        /** The bytes of the block up to the end of the present event. */
        private int used;
        /** {@link Long#MAX_VALUE} after the last event. */
        private long index = Long.MAX_VALUE;
        private long id;
        private int tag;
        private int rulesVersion;
        private int logRules;

        /** Moves to the first event of this entry or a later one. The index is not below {@link #completeFrom()}. */
        public void seek(final long fromIndex)
        {
            if (firstBlock == endBlock || fromIndex > lastIndex)
            {
                index = Long.MAX_VALUE;
                rulesVersion = version;
                logRules = rules;
                return;
            }
            enter(Math.max(firstBlock, firstBlockFrom(fromIndex) - 1));
            while (index < fromIndex)
            {
                next();
            }
        }

        /** Whether there is a present event, and it belongs to this entry. */
        public boolean isAt(final long entryIndex)
        {
            return index == entryIndex;
        }

        /** A {@link LogEvent}. */
        public int kind()
        {
            return tag & KIND_MASK;
        }

        public long id()
        {
            return id;
        }

        public boolean isAfterCommand()
        {
            return 0 != (tag & AFTER_COMMAND);
        }

        /** The state machine version after the events that the cursor has passed. */
        public int rulesVersion()
        {
            return rulesVersion;
        }

        /** As {@link #rulesVersion()}, for the {@link EntryRules} that entries may have. */
        public int logRules()
        {
            return logRules;
        }

        public void next()
        {
            rulesVersion = LogEvent.RULES_VERSION == kind() ? (int)id : rulesVersion;
            logRules = LogEvent.LOG_RULES == kind() ? (int)id : logRules;
            if (used < usedOf(block))
            {
                read();
            }
            else if (block + 1 < endBlock)
            {
                enter(block + 1);
            }
            else
            {
                index = Long.MAX_VALUE;
            }
        }

        private void enter(final long number)
        {
            block = number;
            used = HEAD_LENGTH;
            index = indexOf(block);
            id = 0;
            rulesVersion = ring.getInt(offsetOf(block) + VERSION_OFFSET, LITTLE_ENDIAN);
            logRules = ring.getShort(offsetOf(block) + RULES_OFFSET, LITTLE_ENDIAN);
            read();
        }

        private void read()
        {
            tag = ring.getByte(offsetOf(block) + used++);
            index += 0 == (tag & NEW_INDEX) ? 0 : readStep();
            final long zigzag = readStep();
            id += zigzag >>> 1 ^ -(zigzag & 1);
        }

        private long readStep()
        {
            long step = 0;
            for (int shift = 0; ; shift += 7)
            {
                final byte part = ring.getByte(offsetOf(block) + used++);
                step |= (part & 0x7FL) << shift;
                if (part >= 0)
                {
                    return step;
                }
            }
        }
    }
}
