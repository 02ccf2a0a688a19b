package io.ukehi.benchmarks;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.zip.CRC32C;

/**
 * A checksum of what the snapshots of two releases must have in common: all records but the last. That record may have
 * a schema, and the manifest names the release's peer protocol. This class reads the files as {@code formats.md}
 * describes them, because the readers of the engine differ between releases.
 */
final class SnapshotChecksum
{
    private static final int CHUNK_HEADER_LENGTH = 32;
    private static final int LAST_KIND = 3;

    private final int chunkLength;
    private final CRC32C checksum = new CRC32C();
    /** The length and the kind of a record, which may lie in two chunks. */
    private final ByteBuffer header = ByteBuffer.allocate(2 * Integer.BYTES).order(LITTLE_ENDIAN);
    /** The bytes that remain of the present record. */
    private int left;

    SnapshotChecksum(final int chunkLength)
    {
        this.chunkLength = chunkLength;
    }

    /** Adds the snapshot at an index; nothing if that is 0. */
    void add(final MemoryStorage files, final long index)
    {
        final String prefix = String.format(Locale.ROOT, "snapshot-%019d-", index);
        for (final String name : files.list())
        {
            if (name.startsWith(prefix) && name.contains(".part-") &&
                addPart(files.open(name, null).buffer().byteBuffer().duplicate().clear().order(LITTLE_ENDIAN)))
            {
                return;
            }
        }
        if (0 != index)
        {
            throw new IllegalStateException("the snapshot at index " + index + " lacks its last record");
        }
    }

    /** Returns whether the last record has begun. */
    private boolean addPart(final ByteBuffer part)
    {
        for (int at = 0; at < part.capacity(); at += chunkLength)
        {
            if (addPayload(part.slice(at + CHUNK_HEADER_LENGTH, part.getInt(at + Integer.BYTES))))
            {
                return true;
            }
        }
        return false;
    }

    private boolean addPayload(final ByteBuffer payload)
    {
        while (payload.hasRemaining())
        {
            if (left > 0)
            {
                final int length = Math.min(left, payload.remaining());
                checksum.update(payload.slice(payload.position(), length));
                payload.position(payload.position() + length);
                left -= length;
            }
            else if (!header.put(payload.get()).hasRemaining())
            {
                header.clear();
                if (LAST_KIND == header.getInt(Integer.BYTES))
                {
                    return true;
                }
                checksum.update(header.array());
                left = header.getInt(0);
            }
        }
        return false;
    }

    long value()
    {
        return checksum.getValue();
    }
}
