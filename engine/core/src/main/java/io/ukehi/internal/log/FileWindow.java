package io.ukehi.internal.log;

import io.ukehi.internal.checksum.Crc32c;
import io.ukehi.internal.segment.EntryFrame;
import io.ukehi.internal.storage.StorageFile;
import java.nio.ByteBuffer;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Reads a long file from beginning to end through a buffer in the process's memory. Allocates at the first read, and
 * for a frame longer than all before. One thread.
 */
final class FileWindow
{
    private static final int LENGTH = 64 * 1024;

    /** The buffer with the bytes of the last {@link #seek}. */
    UnsafeBuffer buffer = new UnsafeBuffer(0, 0);
    private StorageFile file;
    private int length;
    private int from;
    private int to;

    /**
     * Begins to read a file, and forgets what was read before.
     *
     * @param fileLength expected length in bytes; missing bytes read as damaged.
     */
    void open(final StorageFile newFile, final int fileLength)
    {
        file = newFile;
        length = fileLength;
        from = 0;
        to = 0;
    }

    /**
     * Makes bytes of the file available, and reads more of it if necessary.
     *
     * @param position in the file.
     * @param bytes    wanted there, within the file.
     * @return their offset in {@link #buffer}, valid until the next call.
     */
    int seek(final int position, final int bytes)
    {
        if (position < from || position + bytes > to)
        {
            final int wanted = Math.min(length - position, Math.max(bytes, LENGTH));
            if (buffer.capacity() < wanted)
            {
                buffer = new UnsafeBuffer(ByteBuffer.allocateDirect(
                    Math.max(LENGTH, BitUtil.findNextPositivePowerOfTwo(wanted))));
            }
            file.read(position, buffer.byteBuffer().clear().limit(wanted));
            buffer.byteBuffer().clear();
            from = position;
            to = position + wanted;
        }
        return position - from;
    }

    /**
     * Reads the frame at a position.
     *
     * @param end of the frames in the file.
     * @return offset of the intact frame in {@link #buffer}; -1 if there is none.
     */
    int seekFrame(final Crc32c crc, final int position, final int end)
    {
        final int available = end - position;
        if (available < EntryFrame.HEADER_LENGTH)
        {
            return -1;
        }
        final int header = seek(position, EntryFrame.HEADER_LENGTH);
        final int frameLength = EntryFrame.length(buffer, header);
        if (frameLength < EntryFrame.HEADER_LENGTH || frameLength > available)
        {
            return -1;
        }
        final int whole = Math.min(available, BitUtil.align(frameLength, EntryFrame.ALIGNMENT));
        final int at = seek(position, whole);
        return EntryFrame.isIntact(crc, buffer, at, whole) ? at : -1;
    }
}
