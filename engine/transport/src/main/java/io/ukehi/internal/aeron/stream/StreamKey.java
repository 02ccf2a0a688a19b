package io.ukehi.internal.aeron.stream;

/** Joins the two numbers that identify a stream of Aeron to one key, for maps that box nothing. */
public final class StreamKey
{
    private StreamKey()
    {
    }

    public static long of(final int sessionId, final int streamId)
    {
        return (long)sessionId << Integer.SIZE | streamId & 0xFFFF_FFFFL;
    }
}
