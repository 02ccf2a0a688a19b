package io.ukehi.internal.archive;

import io.ukehi.internal.archive.link.ArchiveFile;
import io.ukehi.internal.snapshot.BackupReader;
import io.ukehi.internal.snapshot.BackupSource;
import io.ukehi.internal.snapshot.SnapshotException;
import io.ukehi.internal.snapshot.SnapshotManifest;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Copies a member's snapshot into a draft, in short steps, and verifies it on the way. */
final class SnapshotCopy implements AutoCloseable
{
    private static final int STEP_LENGTH = 1024 * 1024;

    final ArchiveFile file;

    private final BackupSource source;
    private final BackupReader reader;
    private final ArchiveDirectory.Draft draft;
    private long position;
    private boolean isComplete;

    SnapshotCopy(final BackupSource source, final ArchiveDirectory directory, final String draftName)
        throws IOException
    {
        this.source = source;
        reader = new BackupReader(source);
        file = ArchiveFile.of(reader.manifest());
        draft = directory.draft(draftName);
    }

    /** Returns work done, which is 0 when the draft is complete. */
    int doWork() throws IOException
    {
        if (isComplete)
        {
            return 0;
        }
        if (0 == position)
        {
            final byte[] head = new byte[SnapshotManifest.FILE_LENGTH];
            reader.manifest().encode(new UnsafeBuffer(head), 0);
            write(head);
        }
        for (final long end = position + STEP_LENGTH; !isComplete && position < end;)
        {
            final DirectBuffer chunk = next();
            isComplete = null == chunk;
            write(isComplete ? new byte[0] : chunk.byteArray());
        }

        return 1;
    }

    private DirectBuffer next() throws IOException
    {
        try
        {
            return reader.next();
        }
        catch (final SnapshotException ex)
        {
            throw new IOException("the member's snapshot at index " + file.last() + " is damaged or gone", ex);
        }
    }

    private void write(final byte[] bytes) throws IOException
    {
        draft.write(position, ByteBuffer.wrap(bytes));
        position += bytes.length;
    }

    void publish(final History history) throws IOException
    {
        draft.publish(history.nameOf(file));
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(draft, source);
    }
}
