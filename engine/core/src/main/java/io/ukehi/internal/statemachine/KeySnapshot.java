package io.ukehi.internal.statemachine;

import io.ukehi.internal.assertion.CoverageMark;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.statemachine.SnapshotTask;
import io.ukehi.statemachine.SnapshotWriter;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * The records of request keys in a snapshot. The first has the time of the newest forgotten key and that of the last
 * loss of entries, as little-endian int64. The time that has not counted follows, unless it is 0 as in release 0.4.0.
 * The other records are the bytes of the {@link KeyTable}, in pieces of 16 KiB.
 */
final class KeySnapshot
{
    private static final int HEAD_LENGTH = 2 * Long.BYTES;
    private static final int PIECE_LENGTH = 16 * 1024;

    private KeySnapshot()
    {
    }

    /** Records never change, so freezing only keeps the table from freeing those that are not written yet. */
    static final class Frozen implements SnapshotTask
    {
        private final KeyTable table;
        private final UnsafeBuffer piece = new UnsafeBuffer(new byte[PIECE_LENGTH]);
        private final long end;
        private long position;
        /** Bytes of the piece that wait for the writer. */
        private int length;

        Frozen(final Keys keys)
        {
            table = keys.table();
            position = table.oldest();
            end = table.bytes.end();
            table.bytes.hold();
            piece.putLong(0, keys.forgottenNs, LITTLE_ENDIAN);
            piece.putLong(Long.BYTES, keys.lostNs, LITTLE_ENDIAN);
            piece.putLong(HEAD_LENGTH, keys.skippedNs, LITTLE_ENDIAN);
            length = HEAD_LENGTH + (0 == keys.skippedNs ? 0 : Long.BYTES);
        }

        @Override
        public boolean doWork(final SnapshotWriter writer)
        {
            while (length > 0 && writer.write(piece, 0, length))
            {
                length = (int)Math.min(PIECE_LENGTH, end - position);
                table.bytes.takeHeld(position, piece, length);
                position += length;
            }
            return 0 == length;
        }

        @Override
        public void close()
        {
            table.bytes.letGoBefore(Long.MAX_VALUE);
        }
    }

    static final class Loader implements SnapshotLoader
    {
        private final Keys keys;
        private final int maxReplyLength;
        private boolean hasHead;

        Loader(final Keys keys, final int maxReplyLength)
        {
            this.keys = keys;
            this.maxReplyLength = maxReplyLength;
        }

        @Override
        public void onRecord(final DirectBuffer buffer, final int offset, final int length)
        {
            if (hasHead)
            {
                CoverageMark.KEYS_LOADED.hit();
                keys.table().load(buffer, offset, length, maxReplyLength);
                return;
            }
            if (HEAD_LENGTH != length && HEAD_LENGTH + Long.BYTES != length)
            {
                throw new IllegalArgumentException("no table of request keys: its head has " + length + " bytes");
            }
            hasHead = true;
            keys.forgottenNs = buffer.getLong(offset, LITTLE_ENDIAN);
            keys.lostNs = buffer.getLong(offset + Long.BYTES, LITTLE_ENDIAN);
            keys.skippedNs = HEAD_LENGTH == length ? 0 : buffer.getLong(offset + HEAD_LENGTH, LITTLE_ENDIAN);
        }
    }
}
