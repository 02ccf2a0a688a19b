package io.ukehi.internal.raft;

import static io.ukehi.internal.raft.InMemoryFrames.ALIGNMENT;
import static io.ukehi.internal.raft.InMemoryFrames.CRC_OFFSET;
import static io.ukehi.internal.raft.InMemoryFrames.HEADER_LENGTH;
import static io.ukehi.internal.raft.InMemoryFrames.INDEX_OFFSET;
import static io.ukehi.internal.raft.InMemoryFrames.PREVIOUS_CRC_OFFSET;
import static io.ukehi.internal.raft.InMemoryFrames.TERM_OFFSET;
import static io.ukehi.internal.raft.InMemoryFrames.TIME_OFFSET;
import static io.ukehi.internal.raft.InMemoryFrames.TOKEN_OFFSET;
import static io.ukehi.internal.raft.InMemoryFrames.TYPE_OFFSET;

import io.ukehi.internal.os.DirectBuffers;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.function.LongConsumer;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A log in memory that keeps every promise of {@link RaftLog} and no other: what was appended is durable only once a
 * flush has been handed over and completed, and a crash takes the rest.
 */
public final class InMemoryLog extends FaultyLog
{
    private final InMemoryFrames frames = new InMemoryFrames();
    private final ArrayDeque<Long> flushes = new ArrayDeque<>();
    private UnsafeBuffer buffer = new UnsafeBuffer(new byte[1024]);
    /** Where entry {@code i + 1} begins. */
    private int[] offsets = new int[16];
    private int end;
    private long firstIndex = 1;
    private long lastIndex;
    private long handedOverIndex;
    private long durableIndex;
    private long commitMark;
    private long durableCommitMark;
    private long truncationCount;
    private long changeCount;
    private int entriesPerSegment = UNLIMITED;
    private LongConsumer truncationListener = fromIndex -> {};

    /** Bounds a run that {@link #read} returns, as the end of a segment would. */
    public InMemoryLog entriesPerSegment(final int entries)
    {
        entriesPerSegment = entries;
        return this;
    }

    /** Called with the first index before entries are truncated. */
    public InMemoryLog truncationListener(final LongConsumer listener)
    {
        truncationListener = listener;
        return this;
    }

    /** All that was handed over is durable now. */
    public void completeFlush()
    {
        flushes.clear();
        complete(handedOverIndex);
    }

    /** The oldest flush that was handed over is complete; false if there is none. */
    public boolean completeOldestFlush()
    {
        if (flushes.isEmpty())
        {
            return false;
        }
        complete(flushes.poll());
        return true;
    }

    private void complete(final long index)
    {
        durableIndex = Math.max(durableIndex, index);
        durableCommitMark = commitMark;
    }

    /** How many times entries were truncated. */
    public long truncationCount()
    {
        return truncationCount;
    }

    /** The committed index that a restart would find, at most {@link #lastIndex()}. */
    public long commitMark()
    {
        return Math.min(commitMark, lastIndex);
    }

    /**
     * The machine loses power.
     *
     * @param keepIndex what is found afterwards: {@link #durableIndex()} to {@link #lastIndex()}.
     */
    public void crash(final long keepIndex)
    {
        if (keepIndex < durableIndex || keepIndex > lastIndex)
        {
            throw new IllegalArgumentException("a crash keeps what is durable: " + keepIndex);
        }
        callsUntilFailure = UNLIMITED;
        damaged.clear();
        damagedIndex = 0;
        truncateTo(keepIndex);
        flushes.clear();
        handedOverIndex = lastIndex;
        durableIndex = lastIndex;
        commitMark = durableCommitMark;
    }

    /**
     * Entries that were durable are gone: the disk was damaged, or called durable what it had not written.
     *
     * @param keepIndex the last one that is left: {@code firstIndex() - 1} to {@link #lastIndex()}.
     */
    public void lose(final long keepIndex)
    {
        if (keepIndex < firstIndex - 1 || keepIndex > lastIndex)
        {
            throw new IllegalArgumentException("not in the log: " + keepIndex);
        }
        truncateTo(keepIndex);
        handedOverIndex = lastIndex;
        durableIndex = lastIndex;
        commitMark = commitMark();
        durableCommitMark = commitMark;
    }

    @Override
    public boolean repairFrames(final EntryCursor entries)
    {
        final InMemoryCursor cursor = (InMemoryCursor)entries;
        int frame = cursor.frame();
        final int runEnd = cursor.offset() + cursor.length();
        for (long index = cursor.index(); frame < runEnd; index++)
        {
            final int length = cursor.buffer().getInt(frame);
            // The bytes that were there are the only ones that fit.
            if (index > lastIndex || digestAt(index) != cursor.buffer().getInt(frame + CRC_OFFSET))
            {
                return false;
            }
            damaged.remove(index);
            frame += BitUtil.align(length, ALIGNMENT);
        }
        damagedIndex = 0;
        return true;
    }

    /** Forgets committed entries, as after a snapshot; the term before the first one that is left stays known. */
    @Override
    public long purgeTo(final long newFirstIndex)
    {
        if (newFirstIndex < firstIndex || newFirstIndex > lastIndex + 1)
        {
            throw new IllegalArgumentException("not in the log: " + newFirstIndex);
        }
        firstIndex = newFirstIndex;
        commitMark = Math.max(commitMark, newFirstIndex - 1);
        durableCommitMark = Math.max(durableCommitMark, newFirstIndex - 1);
        changeCount++;
        return firstIndex;
    }

    @Override
    public int frameCrcAt(final long index)
    {
        return (int)digestAt(index);
    }

    @Override
    public void resetTo(
        final long index, final long term, final long token, final long timeNs, final int frameCrc)
    {
        touchDisk();
        truncationListener.accept(firstIndex);
        end = 0;
        lastIndex = index - 1;
        offsets = new int[(int)Math.max(index, offsets.length)];
        final int frame = claim(HEADER_LENGTH);
        buffer.putInt(frame, HEADER_LENGTH);
        buffer.putInt(frame + CRC_OFFSET, frameCrc);
        buffer.putLong(frame + INDEX_OFFSET, index);
        buffer.putLong(frame + TERM_OFFSET, term);
        buffer.putLong(frame + TOKEN_OFFSET, token);
        buffer.putLong(frame + TIME_OFFSET, timeNs);
        add(frame);
        firstIndex = index + 1;
        handedOverIndex = index;
        durableIndex = index;
        commitMark = index;
        durableCommitMark = index;
        flushes.clear();
        truncationCount++;
    }

    @Override
    public long firstIndex()
    {
        return firstIndex;
    }

    @Override
    public long lastIndex()
    {
        return lastIndex;
    }

    @Override
    public long lastTerm()
    {
        return lastLong(TERM_OFFSET);
    }

    @Override
    public long lastToken()
    {
        return lastLong(TOKEN_OFFSET);
    }

    @Override
    public long lastClusterTimeNs()
    {
        return lastLong(TIME_OFFSET);
    }

    private long lastLong(final int offset)
    {
        return 0 == lastIndex ? 0 : buffer.getLong(offsetOf(lastIndex) + offset);
    }

    @Override
    public long durableIndex()
    {
        return durableIndex;
    }

    @Override
    public long termAt(final long index)
    {
        if (0 == index && 1 == firstIndex)
        {
            return 0;
        }
        return index < Math.max(1, firstIndex - 1) || index > lastIndex ?
            UNKNOWN_TERM : buffer.getLong(offsetOf(index) + TERM_OFFSET);
    }

    /** Token of an entry. */
    public long tokenAt(final long index)
    {
        return buffer.getLong(offsetOf(index) + TOKEN_OFFSET);
    }

    /** Type of an entry. */
    public int typeAt(final long index)
    {
        return buffer.getInt(offsetOf(index) + TYPE_OFFSET);
    }

    /** Payload of an entry, as text. */
    public String payloadAt(final long index)
    {
        final int offset = offsetOf(index);
        return buffer.getStringWithoutLengthAscii(
            offset + HEADER_LENGTH, buffer.getInt(offset) - HEADER_LENGTH);
    }

    /** Stands for an entry and all entries before it. */
    public long digestAt(final long index)
    {
        return 0 == index ? 0 : buffer.getInt(offsetOf(index) + CRC_OFFSET);
    }

    private int offsetOf(final long index)
    {
        return offsets[(int)index - 1];
    }

    @Override
    public long append(final int type, final long term, final long token, final long timeNs, final PayloadRun run)
    {
        // Each entry gets a frame of its own here. The tests with a SegmentedLog have blocks.
        final long index = appendAlone(type, term, token, timeNs, run, 0);
        for (int i = 1; index > 0 && i < run.count(); i++)
        {
            if (appendAlone(type, term, token + i, timeNs, run, i) < 0)
            {
                run.limit(i);
            }
        }
        return index;
    }

    private long appendAlone(
        final int type, final long term, final long token, final long timeNs, final PayloadRun run, final int place)
    {
        final UnsafeBuffer payload = new UnsafeBuffer(new byte[run.headLength() + run.length(place)]);
        final long[] head = {run.senderId(), run.sequence() + place, run.firstUnanswered()};
        for (int word = 0; word < run.headLength() / Long.BYTES; word++)
        {
            payload.putLong(word * Long.BYTES, head[word]);
        }
        payload.putBytes(run.headLength(), run.buffer(), run.offset(place), run.length(place));
        return append(type, term, token, timeNs, payload, 0, payload.capacity());
    }

    /** Appends one entry. */
    public long append(
        final int type,
        final long term,
        final long token,
        final long clusterTimeNs,
        final DirectBuffer payload,
        final int offset,
        final int length)
    {
        if (term < lastTerm() || Long.compareUnsigned(token, lastToken()) < 0 || clusterTimeNs < lastClusterTimeNs())
        {
            throw new IllegalArgumentException("term, token and time never fall");
        }
        touchDisk();
        if (isFull)
        {
            return Refusal.STORAGE_FULL.code;
        }
        if (0 == room)
        {
            return Refusal.BACK_PRESSURED.code;
        }
        final int frame = claim(HEADER_LENGTH + length);
        buffer.putInt(frame, HEADER_LENGTH + length);
        buffer.putInt(frame + PREVIOUS_CRC_OFFSET, (int)digestAt(lastIndex));
        buffer.putInt(frame + TYPE_OFFSET, type);
        buffer.putLong(frame + INDEX_OFFSET, lastIndex + 1);
        buffer.putLong(frame + TERM_OFFSET, term);
        buffer.putLong(frame + TOKEN_OFFSET, token);
        buffer.putLong(frame + TIME_OFFSET, clusterTimeNs);
        buffer.putBytes(frame + HEADER_LENGTH, payload, offset, length);
        buffer.putInt(frame + CRC_OFFSET, frames.crc(buffer, frame, HEADER_LENGTH + length));
        add(frame);
        return lastIndex;
    }

    /** Makes room for a frame and zeroes its padding; it counts once it is {@link #add added}. */
    private int claim(final int frameLength)
    {
        final int aligned = BitUtil.align(frameLength, ALIGNMENT);
        if (end + aligned > buffer.capacity())
        {
            final byte[] grown = Arrays.copyOf(buffer.byteArray(), Math.max(2 * end, end + aligned));
            buffer = new UnsafeBuffer(grown);
        }
        buffer.setMemory(end, aligned, (byte)0);
        return end;
    }

    private void add(final int frame)
    {
        if (offsets.length == lastIndex)
        {
            offsets = Arrays.copyOf(offsets, 2 * offsets.length);
        }
        offsets[(int)lastIndex++] = frame;
        end = frame + BitUtil.align(buffer.getInt(frame), ALIGNMENT);
        room -= UNLIMITED == room ? 0 : 1;
        changeCount++;
    }

    @Override
    public EntryCursor newCursor()
    {
        return new InMemoryCursor(() -> changeCount);
    }

    @Override
    public boolean verify(final EntryCursor cursor, final DirectBuffer bytes, final int offset, final int length)
    {
        final int count = frames.count(bytes, offset, length);
        if (count >= 0)
        {
            ((InMemoryCursor)cursor).fill(bytes, offset, length, count, false);
        }
        return count >= 0;
    }

    /** The bytes of a run of entries. */
    public byte[] bytesOf(final long fromIndex, final long toIndex)
    {
        final EntryCursor cursor = newCursor();
        read(fromIndex, toIndex, Integer.MAX_VALUE, cursor);
        return DirectBuffers.copyOf(cursor.buffer(), cursor.offset(), cursor.length());
    }

    @Override
    public long appendFrames(final EntryCursor entries)
    {
        final InMemoryCursor cursor = (InMemoryCursor)entries;
        final DirectBuffer bytes = cursor.buffer();
        int frame = cursor.frame();
        touchDisk();
        if (isFull)
        {
            return Refusal.STORAGE_FULL.code;
        }
        final boolean isNext = 0 == lastIndex ?
            1 == bytes.getLong(frame + INDEX_OFFSET) && 0 == bytes.getInt(frame + PREVIOUS_CRC_OFFSET) :
            InMemoryFrames.follows(bytes, frame, buffer, offsetOf(lastIndex));
        if (!isNext)
        {
            return Refusal.NOT_CONTIGUOUS.code;
        }
        if (0 == room)
        {
            return Refusal.BACK_PRESSURED.code;
        }
        final int runEnd = cursor.offset() + cursor.length();
        while (frame < runEnd && room > 0)
        {
            final int frameLength = bytes.getInt(frame);
            final int to = claim(frameLength);
            buffer.putBytes(to, bytes, frame, frameLength);
            add(to);
            frame += BitUtil.align(frameLength, ALIGNMENT);
        }
        return lastIndex;
    }

    @Override
    public void truncateFrom(final long index)
    {
        if (index < firstIndex || index > lastIndex)
        {
            throw new IllegalArgumentException("not in the log: " + index);
        }
        touchDisk();
        truncationListener.accept(index);
        truncationCount++;
        truncateTo(index - 1);
        handedOverIndex = Math.min(handedOverIndex, lastIndex);
        durableIndex = Math.min(durableIndex, lastIndex);
        // A flush that was in progress completes for what is left of it, never for what comes to stand in its place.
        for (int i = flushes.size(); i > 0; i--)
        {
            flushes.add(Math.min(flushes.poll(), lastIndex));
        }
        touchDisk();
    }

    private void truncateTo(final long newLastIndex)
    {
        if (newLastIndex < lastIndex)
        {
            end = offsets[(int)newLastIndex];
            lastIndex = newLastIndex;
            changeCount++;
        }
    }

    @Override
    public int read(final long fromIndex, final long toIndex, final int maxBytes, final EntryCursor cursor)
    {
        if (fromIndex < firstIndex || fromIndex > lastIndex + 1)
        {
            throw new IllegalArgumentException("not in the log: " + fromIndex);
        }
        if (damaged.contains(fromIndex))
        {
            damagedIndex = fromIndex;
            ((InMemoryCursor)cursor).fill(buffer, 0, 0, 0, true);
            return Refusal.DAMAGED.code;
        }
        final long segmentEnd = fromIndex + entriesPerSegment - 1 - (fromIndex - 1) % entriesPerSegment;
        final long to = Math.min(segmentEnd, Math.min(toIndex, lastIndex));
        if (to < fromIndex)
        {
            ((InMemoryCursor)cursor).fill(buffer, 0, 0, 0, true);
            return 0;
        }
        final int offset = offsetOf(fromIndex);
        int length = frameEnd(fromIndex) - offset;
        int count = 1;
        while (fromIndex + count <= to && frameEnd(fromIndex + count) - offset <= maxBytes &&
            !damaged.contains(fromIndex + count))
        {
            length = frameEnd(fromIndex + count) - offset;
            count++;
        }
        ((InMemoryCursor)cursor).fill(buffer, offset, length, count, true);
        return length;
    }

    private int frameEnd(final long index)
    {
        return index == lastIndex ? end : offsetOf(index + 1);
    }

    @Override
    public void onCommit(final long commitIndex)
    {
        commitMark = commitIndex;
    }

    @Override
    public int flush()
    {
        if (handedOverIndex == lastIndex)
        {
            return 0;
        }
        touchDisk();
        handedOverIndex = lastIndex;
        flushes.add(lastIndex);
        if (!isFlushHeld)
        {
            completeFlush();
        }
        return 1;
    }

    /** This log is one segment. */
    @Override
    public long indexBefore(final long index, final long bytes)
    {
        return firstIndex;
    }
}
