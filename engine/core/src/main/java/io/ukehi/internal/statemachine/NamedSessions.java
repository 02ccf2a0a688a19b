package io.ukehi.internal.statemachine;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.ukehi.internal.mirror.SessionNames;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * The part of the {@link EventJournal} that keeps the {@link SessionNames}. A mirror may read a command long after its
 * session has ended or lost its name, and after the log has dropped the entry that opened it. Duty-cycle thread.
 */
final class NamedSessions
{
    /** The heap for the sessions that have ended, and what each takes beside its names. */
    static final int MAX_ENDED_LENGTH = 1024 * 1024;
    private static final int OVERHEAD = 112;

    private static final int HEAD_LENGTH = 2 * Long.BYTES + Integer.BYTES;
    private static final long OPEN = Long.MAX_VALUE;

    /** @param endIndex the entry at which the session has ended, or {@link #OPEN}. */
    private record Named(long sessionId, long endIndex, byte[] names)
    {
    }

    private final Long2ObjectHashMap<Named> byId = new Long2ObjectHashMap<>();
    /** In the order of their ends. */
    private final ArrayDeque<Named> ended = new ArrayDeque<>();
    private int endedLength;

    void reset(final Sessions sessions)
    {
        byId.clear();
        ended.clear();
        endedLength = 0;
        for (int i = 0; i < sessions.count(); i++)
        {
            add(sessions.at(i));
        }
    }

    void add(final SessionState session)
    {
        if (null != session.sender || null != session.owner)
        {
            put(new Named(session.id(), OPEN, new SessionNames(session.senderName(), session.owner).encode()));
        }
    }

    void onEnd(final long sessionId, final long index)
    {
        final byte[] names = of(sessionId);
        if (null != names)
        {
            put(new Named(sessionId, index, names));
        }
    }

    private void put(final Named named)
    {
        byId.put(named.sessionId, named);
        if (OPEN != named.endIndex)
        {
            ended.add(named);
            endedLength += OVERHEAD + named.names.length;
        }
    }

    byte[] of(final long sessionId)
    {
        final Named named = byId.get(sessionId);
        return null == named ? null : named.names;
    }

    boolean isFull()
    {
        return endedLength > MAX_ENDED_LENGTH;
    }

    long oldestEndIndex()
    {
        return ended.element().endIndex;
    }

    void forgetBefore(final long index)
    {
        while (!ended.isEmpty() && oldestEndIndex() < index)
        {
            endedLength -= OVERHEAD + byId.remove(ended.remove().sessionId).names.length;
        }
    }

    /** For each session that had begun at an index: its id (8), its end by then (8), and its names after a length. */
    byte[] encode(final long toIndex)
    {
        final List<Named> begun = byId.values().stream().filter(named -> named.sessionId <= toIndex)
            .sorted(Comparator.comparingLong(Named::endIndex).thenComparingLong(Named::sessionId)).toList();
        final ByteBuffer bytes = ByteBuffer.allocate(
            begun.stream().mapToInt(named -> HEAD_LENGTH + named.names.length).sum()).order(LITTLE_ENDIAN);
        for (final Named named : begun)
        {
            bytes.putLong(named.sessionId).putLong(named.endIndex > toIndex ? OPEN : named.endIndex)
                .putInt(named.names.length).put(named.names);
        }
        return bytes.array();
    }

    void decode(final DirectBuffer note, final int offset, final int end)
    {
        for (int at = offset; at < end;)
        {
            final byte[] names = new byte[note.getInt(at + 2 * Long.BYTES, LITTLE_ENDIAN)];
            note.getBytes(at + HEAD_LENGTH, names);
            put(new Named(note.getLong(at, LITTLE_ENDIAN), note.getLong(at + Long.BYTES, LITTLE_ENDIAN), names));
            at += HEAD_LENGTH + names.length;
        }
    }
}
