package io.ukehi.internal.statemachine;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import org.agrona.DirectBuffer;

/** Reads the fields of a stored table of sessions, and never beyond its end. */
final class SessionReader
{
    private final DirectBuffer buffer;
    private final int end;
    private int at;

    SessionReader(final DirectBuffer buffer, final int offset, final int length)
    {
        this.buffer = buffer;
        this.at = offset;
        this.end = offset + length;
    }

    DirectBuffer buffer()
    {
        return buffer;
    }

    boolean hasNext()
    {
        return at < end;
    }

    int remaining()
    {
        return end - at;
    }

    /** Skips the next 8 bytes if they are 0. Returns whether it has. */
    boolean skipZero()
    {
        final boolean isZero = remaining() >= Long.BYTES && 0 == buffer.getLong(at);
        at += isZero ? Long.BYTES : 0;
        return isZero;
    }

    long nextLong()
    {
        return buffer.getLong(skip(Long.BYTES), LITTLE_ENDIAN);
    }

    int nextInt()
    {
        return buffer.getInt(skip(Integer.BYTES), LITTLE_ENDIAN);
    }

    /** Skips bytes; returns their offset. */
    int skip(final int length)
    {
        check(length >= 0 && length <= end - at, "length", length);
        final int from = at;
        at += length;
        return from;
    }

    void check(final boolean isGood, final String what, final long value)
    {
        if (!isGood)
        {
            throw new IllegalArgumentException("no table of sessions: " + what + " " + value + " at byte " + at);
        }
    }
}
