package io.ukehi.internal.statemachine;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.ukehi.statemachine.SnapshotLoader;
import org.agrona.DirectBuffer;

/** Reads the records of a {@link PushSnapshot}. */
final class PushLoader implements SnapshotLoader
{
    private final Pushes pushes;

    PushLoader(final Pushes pushes)
    {
        this.pushes = pushes;
    }

    @Override
    public void onEnd()
    {
        pushes.onLoaded();
    }

    @Override
    public void onRecord(final DirectBuffer buffer, final int offset, final int length)
    {
        if (PushSnapshot.STREAMS == buffer.getInt(offset, LITTLE_ENDIAN))
        {
            pushes.restore(
                buffer.getInt(offset + Integer.BYTES, LITTLE_ENDIAN),
                buffer.getLong(offset + 2 * Integer.BYTES, LITTLE_ENDIAN));
            final int end = offset + length;
            for (int at = offset + PushSnapshot.STREAMS_HEADER_LENGTH; at < end; at += PushSnapshot.STREAM_LENGTH)
            {
                pushes.restore(
                    buffer.getInt(at, LITTLE_ENDIAN), buffer.getLong(at + Integer.BYTES, LITTLE_ENDIAN),
                    buffer.getLong(at + Integer.BYTES + Long.BYTES, LITTLE_ENDIAN));
            }
        }
        else
        {
            pushes.restore(buffer, offset, length);
        }
    }
}
